package dev.reknit.testkit.crash;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;

/**
 * One process's view of a {@link SimulatedDisk}. If a crash is scheduled for an operation, the operation is applied
 * first and the crash is thrown afterwards, because a real crash may leave any part of the operation on disk. The disk
 * then decides what survives, as for all other changes that were not fsynced.
 */
final class SimulatedFolder implements Folder {
    private final SimulatedDisk disk;
    private boolean ended;

    SimulatedFolder(SimulatedDisk disk) {
        this.disk = disk;
    }

    @Override
    public DataFile create(String name) throws IOException {
        synchronized (disk) {
            disk.begin(this, "create " + name);
            if (disk.seen().containsKey(name)) {
                throw new FileAlreadyExistsException(name);
            }
            Content content = new Content();
            if (!disk.isFaulty()) {
                disk.change(null, name, content);
            }
            disk.strike(this);
            return new SimulatedFile(disk, this, name, content);
        }
    }

    @Override
    public DataFile open(String name) throws IOException {
        synchronized (disk) {
            disk.begin(this, "open " + name);
            disk.noteRead();
            Content content = existing(name);
            disk.strike(this);
            return new SimulatedFile(disk, this, name, content);
        }
    }

    private Content existing(String name) throws IOException {
        Content content = disk.seen().get(name);
        if (content == null) {
            throw new NoSuchFileException(name);
        }
        return content;
    }

    @Override
    public void rename(String from, String to) throws IOException {
        synchronized (disk) {
            disk.begin(this, "rename " + from + " to " + to);
            Content content = existing(from);
            if (!disk.isFaulty()) {
                disk.change(from, to, content);
            }
            disk.strike(this);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        synchronized (disk) {
            disk.begin(this, "delete " + name);
            existing(name);
            if (!disk.isFaulty()) {
                disk.change(name, null, null);
            }
            disk.strike(this);
        }
    }

    @Override
    public List<String> list() throws IOException {
        synchronized (disk) {
            disk.begin(this, "list");
            disk.noteRead();
            disk.strike(this);
            return new ArrayList<>(disk.seen().keySet());
        }
    }

    @Override
    public void sync() throws IOException {
        synchronized (disk) {
            disk.begin(this, "sync the folder");
            disk.strike(this);
            disk.sync();
        }
    }

    @Override
    public void close() {
        synchronized (disk) {
            end();
            disk.closed(this);
        }
    }

    /** Ends the simulated process, so that none of its later operations reach the disk. */
    void end() {
        ended = true;
    }

    void checkRunning() throws IOException {
        if (ended) {
            throw new IOException("the simulated process is not there any more");
        }
    }

    @Override
    public String toString() {
        return "a simulated disk";
    }
}
