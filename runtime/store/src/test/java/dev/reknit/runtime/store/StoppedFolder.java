package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;

/** A folder in which nothing can be done any more once all files in it were to be made safe. */
record StoppedFolder(Folder folder) implements Folder {
    @Override
    public DataFile create(String name) throws IOException {
        return folder.create(name);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return folder.open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        folder.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public List<String> list() throws IOException {
        return folder.list();
    }

    @Override
    public void sync() throws IOException {
        throw new IOException("the process was stopped");
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }
}
