package dev.reknit.cli;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;

/** Passes every call on to another folder. */
abstract class ForwardingFolder implements Folder {
    private final Folder folder;

    ForwardingFolder(Folder folder) {
        this.folder = folder;
    }

    /** Returns a folder whose closing leaves another one open and locked. */
    static Folder borrow(Folder folder) {
        return new ForwardingFolder(folder) {
            @Override
            public void close() {}
        };
    }

    @Override
    public DataFile open(String name) throws IOException {
        return folder.open(name);
    }

    @Override
    public DataFile create(String name) throws IOException {
        return folder.create(name);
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
        folder.sync();
    }

    @Override
    public void close() throws IOException {
        folder.close();
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
