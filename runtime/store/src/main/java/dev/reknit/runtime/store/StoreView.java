package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a store's folder at one point in time. It behaves like a store that has already failed: it can be
 * read, and rejects writes. Incomplete writes of another process are not visible. A damaged log can be read up to the
 * damage.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoreView implements Store {
    /** The maximum number of retries when a file is deleted while the view is being opened. */
    private static final int MAX_ATTEMPTS = 10;

    private final Folder folder;
    private final StoreEncryption secrets;
    private final Snapshots snapshots;
    private final NavigableSet<Long> segmentStarts;
    private final FolderAccess access;
    /** The last position before the first flaw. */
    private final long last;

    private final @Nullable Flaw flaw;
    /** Why the store could not be opened for writing; null if a view was requested. */
    private final @Nullable StoreException why;

    private StoreView(
            Folder folder,
            StoreEncryption secrets,
            NavigableSet<Long> segmentStarts,
            long last,
            @Nullable Flaw flaw,
            @Nullable StoreException why) {
        this.folder = folder;
        this.secrets = secrets;
        this.snapshots = Snapshots.view(folder, secrets);
        this.segmentStarts = segmentStarts;
        this.last = last;
        this.flaw = flaw;
        this.why = why;
        access = new FolderAccess(folder, secrets);
        segmentStarts.forEach(each -> access.addSegment(each, /* offsets= */ null));
        access.close(); // A view need not be closed, so it keeps no file open.
    }

    /**
     * Opens a view.
     *
     * @param folder usually a {@link ReadOnlyFolder}; the view closes it if it is {@linkplain #pin pinned}
     * @param keys the keys of an encrypted store; null if it is not encrypted, or if no records will be read
     * @throws StoreException if the store cannot be read
     */
    public static StoreView of(Folder folder, @Nullable KeyProvider keys) {
        return of(folder, new StoreEncryption(keys), null);
    }

    /**
     * Returns the files of a store as of one moment, however the store changes while they are read. They stay open, and
     * keep their disk space, until the result or a view of it is closed.
     *
     * @param folder on a file system that lets an open file outlive its name; closed with the result
     * @throws StoreException if it cannot be read
     */
    public static Folder pin(Folder folder) {
        try {
            return PinnedFolder.of(folder);
        } catch (IOException e) {
            throw StoreException.on("Cannot read the store in " + folder, e);
        }
    }

    /**
     * Opens a view as a substitute for a store that cannot be written; {@code why} is the reason why it cannot be
     * written.
     */
    static StoreView of(Folder folder, StoreEncryption secrets, @Nullable StoreException why) {
        try {
            List<SegmentScan> scans = scans(folder);
            long last = 0;
            Flaw flaw = null;
            // The readable log ends within the first segment that has a flaw.
            for (SegmentScan each : scans) {
                last = each.next() - 1;
                flaw = each.flaw();
                if (flaw != null) {
                    break;
                }
            }
            NavigableSet<Long> segmentStarts =
                    scans.stream().map(SegmentScan::first).collect(Collectors.toCollection(TreeSet::new));
            StoreView view = new StoreView(folder, secrets, segmentStarts, last, flaw, why);
            scans.forEach(each -> view.access.noteLost(each.offsets()));
            return view;
        } catch (IOException e) {
            throw new StoreException("Cannot read the store in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /** Scans all segments, and retries if another process prunes a segment meanwhile. */
    private static List<SegmentScan> scans(Folder folder) throws IOException {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            try {
                return StoreVerification.scans(folder, RecordSelection.NOTHING);
            } catch (NoSuchFileException pruned) {
                continue;
            }
        }
        return StoreVerification.scans(folder, RecordSelection.NOTHING);
    }

    /** Returns the damage or the incomplete write at which the log ends; null if there is neither. */
    public @Nullable Flaw flaw() {
        return flaw;
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        throw failure();
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        if (position > last) {
            throw failure();
        }
    }

    @Override
    public long durable() {
        return last;
    }

    @Override
    public long first() {
        return segmentStarts.isEmpty() ? 1 : segmentStarts.first();
    }

    @Override
    public int maxRecordBytes() {
        return LogSettings.DEFAULTS.maxRecordBytes();
    }

    @Override
    public void read(long from, RecordReader reader) {
        if (!segmentStarts.isEmpty()) {
            LogReading.read(folder, segmentStarts, last, new RecordSelection(from, reader, secrets));
        }
    }

    /** Reads every segment up to its first flaw, including the segments after a damaged one. */
    public void readAll(RecordReader reader) {
        try {
            for (long first : segmentStarts) {
                Long following = segmentStarts.higher(first);
                SegmentScan _ = SegmentScan.of(
                        folder, first, following == null ? 0 : following, new RecordSelection(first, reader, secrets));
            }
        } catch (IOException e) {
            throw new StoreException("Cannot read the journal in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        throw failure();
    }

    @Override
    public List<Snapshot> snapshots() {
        return snapshots.list();
    }

    @Override
    public void readHead(Snapshot snapshot, RecordReader reader) {
        snapshots.readHead(snapshot, reader);
    }

    @Override
    public void readSnapshot(Snapshot snapshot, RecordReader reader) {
        snapshots.read(snapshot, reader);
    }

    @Override
    public void deleteSnapshot(Snapshot snapshot) {
        throw failure();
    }

    @Override
    public void prune(long before) {
        throw failure();
    }

    @Override
    public Folder files() {
        return folder;
    }

    @Override
    public DirectAccess directAccess() {
        return access;
    }

    @Override
    public StoreFailedException failure() {
        return why == null
                ? new StoreFailedException("The store in " + folder + " is open for reading only.", null)
                : new StoreFailedException(why.getMessage() + " It is opened read-only, without repair.", why);
    }

    @Override
    public void close() {
        if (folder instanceof PinnedFolder) {
            FolderStore.close(folder);
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
