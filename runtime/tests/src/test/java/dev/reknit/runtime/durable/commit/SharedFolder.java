package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;

/** The files with a given prefix in a folder that several stores use at the same time. */
record SharedFolder(Folder folder, String beginning) implements Folder {
    @Override
    public DataFile create(String name) throws IOException {
        return folder.create(beginning + name);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return folder.open(beginning + name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        folder.rename(beginning + from, beginning + to);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(beginning + name);
    }

    @Override
    public List<String> list() throws IOException {
        return folder.list().stream()
                .filter(each -> each.startsWith(beginning))
                .map(each -> each.substring(beginning.length()))
                .toList();
    }

    @Override
    public void sync() throws IOException {
        folder.sync();
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return folder + ", " + beginning;
    }
}
