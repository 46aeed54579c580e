package dev.reknit.runtime.store.internal;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;

/** Forwards every call to another folder. Subclasses override the calls that they change. */
public abstract class ForwardingFolder implements Folder {
    private final Folder folder;

    protected ForwardingFolder(Folder folder) {
        this.folder = folder;
    }

    /** Returns a view of a folder. Closing the view leaves the folder open and locked. */
    public static Folder borrow(Folder folder) {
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
