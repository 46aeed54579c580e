package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots in a {@link Folder}. Each is a list of records like those of a {@link Log}, and is created atomically:
 * it is written under a temporary name, fsynced and renamed, and then the folder is fsynced. Snapshots remain until
 * they are deleted individually.
 *
 * <p>A failed write does not affect other snapshots, and can be retried. Thread-safe; one snapshot is written at a
 * time.
 *
 * @hidden Internal; not part of the API.
 */
public final class Snapshots {
    private final Folder folder;
    private final SnapshotForm form;
    /** The highest snapshot number that has been used; 0 if none has, or in a view. */
    private long last;

    private Snapshots(Folder folder, SnapshotForm form, long last) {
        this.folder = folder;
        this.form = form;
        this.last = last;
    }

    /**
     * Opens the snapshots in a folder, of which there may be none.
     *
     * @throws StoreException if the folder cannot be read or written
     */
    public static Snapshots open(Folder folder) {
        return open(folder, SnapshotForm.PLAIN);
    }

    /** Opens the snapshots in a folder; new ones are compressed and encrypted according to the settings. */
    public static Snapshots open(Folder folder, FolderStoreSettings settings) {
        return open(folder, new SnapshotForm(new StoreEncryption(settings.keys()), settings.compression()));
    }

    static Snapshots open(Folder folder, SnapshotForm form) {
        try {
            SnapshotFile.deleteTemporary(folder);
            folder.sync(); // A process may have crashed before it made the name of its last snapshot durable.
            List<Long> numbers = numbers(folder);
            return new Snapshots(folder, form, numbers.isEmpty() ? 0 : numbers.getLast());
        } catch (IOException e) {
            throw new StoreException("Cannot open the snapshots in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /** Opens the snapshots in a folder read-only. */
    static Snapshots view(Folder folder, StoreEncryption secrets) {
        return new Snapshots(folder, new SnapshotForm(secrets, false), 0);
    }

    /** Returns the numbers of all snapshot files in ascending order, including damaged ones. */
    static List<Long> numbers(Folder folder) throws IOException {
        return Segments.numbers(folder, Snapshot.SUFFIX);
    }

    /** Returns the snapshots whose headers are valid, and silently skips the others. */
    static List<Snapshot> headers(Folder folder) throws IOException {
        List<Snapshot> found = new ArrayList<>();
        for (long each : numbers(folder)) {
            Snapshot snapshot = SnapshotFile.read(folder, each, SnapshotFile.Extent.HEADER, RecordSelection.NOTHING)
                    .snapshot();
            if (snapshot != null) {
                found.add(snapshot);
            }
        }
        return found;
    }

    /** As {@link Store#writeSnapshot}, without checking the position against the log. */
    public synchronized Snapshot write(long position, SnapshotWriter writer) {
        try {
            return SnapshotFile.write(folder, ++last, position, form, writer);
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot write snapshot " + last + " in " + folder + ": " + IoErrorAdvice.on(e)
                            + ". Earlier snapshots are intact, and journaling continues.",
                    e);
        }
    }

    /** As {@link Store#snapshots}. Snapshots with damaged headers are logged and left out. */
    public List<Snapshot> list() {
        List<Snapshot> found = new ArrayList<>();
        try {
            for (long each : numbers(folder)) {
                addTo(found, each);
            }
        } catch (IOException e) {
            throw new StoreException("Cannot list the snapshots in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
        return found;
    }

    /** Returns the newest snapshot; null if there is none, or if its header is damaged. */
    @Nullable
    Snapshot newest() {
        List<Snapshot> found = new ArrayList<>();
        try {
            if (last > 0) {
                addTo(found, last);
            }
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot read snapshot " + last + " in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
        return found.isEmpty() ? null : found.get(0);
    }

    private void addTo(List<Snapshot> found, long number) throws IOException {
        try {
            SnapshotFile.Read read =
                    SnapshotFile.read(folder, number, SnapshotFile.Extent.HEADER, RecordSelection.NOTHING);
            if (read.snapshot() != null) {
                found.add(read.snapshot());
            } else {
                Environment.current().publish(StoreCode.SNAPSHOT_HEADER_DAMAGED.at(folder, number, read.flaw()));
            }
        } catch (NoSuchFileException gone) {
            // It was deleted meanwhile.
        }
    }

    /** As {@link Store#readHead}. */
    public void readHead(Snapshot snapshot, RecordReader reader) {
        read(snapshot, SnapshotFile.Extent.FIRST_RECORD, reader);
    }

    /** As {@link Store#readSnapshot}. */
    public void read(Snapshot snapshot, RecordReader reader) {
        read(snapshot, SnapshotFile.Extent.ALL, reader);
    }

    private void read(Snapshot snapshot, SnapshotFile.Extent extent, RecordReader reader) {
        try {
            Flaw flaw = SnapshotFile.read(
                            folder, snapshot.number(), extent, new RecordSelection(0, reader, form.secrets()))
                    .flaw();
            if (flaw != null) {
                throw new StoreCorruptException(folder.toString(), flaw);
            }
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot read " + snapshot.file() + " in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /**
     * As {@link Store#deleteSnapshot}. Takes no lock, because the thread that ships data to replicas calls this method,
     * and a snapshot writer that holds the lock may be waiting for that thread.
     */
    public void delete(Snapshot snapshot) {
        try {
            folder.delete(snapshot.file());
        } catch (NoSuchFileException gone) {
            // It was deleted before.
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot delete " + snapshot.file() + " in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }
}
