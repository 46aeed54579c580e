package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log: records numbered from 1 by their position, in the segments of one {@link Folder}. After a crash it
 * has a prefix of the appended records, including all acknowledged ones.
 *
 * <p>Appending encodes the record into a batch in memory. One thread at a time writes the batches, with one fsync each,
 * however many threads wait for it (group commit: DeWitt et al., "Implementation Techniques for Main Memory Database
 * Systems", SIGMOD 1984). Segments are preallocated, so that an fsync writes no metadata.
 *
 * <p>This class connects the parts: {@link LogRecovery} opens the segments, {@link GroupCommitQueue} collects the
 * batches, {@link LogWriter} commits them, and {@link Waiters} holds the callers until then. A caller that finds the
 * log idle may <em>claim</em> its batch, and commit it in place of the writer thread.
 *
 * <p>A failed write or fsync fails the log permanently, since the state of the disk is then unknown
 * ({@link DataFile#force}); every later call throws {@link StoreFailedException}. Positions are consecutive, except
 * that each clean close and each erasure takes one.
 *
 * <p>Thread-safe. Waiting is not interruptible; the interrupt flag is preserved.
 *
 * @hidden Internal; not part of the API.
 */
public final class Log implements AutoCloseable {
    private final Folder folder;

    private final Outages outages;

    private final LogSettings settings;
    private final long asyncDelayNanos;
    private final StoreEncryption secrets;
    private final GroupCommitQueue queue;
    /** The threads that wait for records to become durable. Its {@code safe()} is the last durable position. */
    private final Waiters waiters;

    private final LogWriter writer;
    /** Tests whether the calling thread may commit a batch itself, instead of the writer thread. */
    private final Predicate<Batch> claimable;

    private final Thread writerThread;

    /** Reads single records. It is notified of each segment that is added, replaced or deleted. */
    private final FolderAccess access;

    /** Records the oldest and the newest segment, so that the loss of either is detected. */
    private final JournalBounds bounds;

    private final @Nullable Flaw torn;

    /** The first positions of all segments. Pruning and erasure change the files under the lock of this object. */
    private final ConcurrentSkipListSet<Long> segmentStarts = new ConcurrentSkipListSet<>();

    private Log(
            Folder folder,
            Folder writerFolder,
            Outages outages,
            LogSettings settings,
            StoreEncryption secrets,
            LogRecovery.Recovered found,
            FolderAccess access,
            JournalBounds bounds,
            Executor preparation) {
        this.access = access;
        this.bounds = bounds;
        this.folder = folder;
        this.outages = outages;
        this.settings = settings;
        this.asyncDelayNanos = settings.delayNanos(Durability.ASYNC);
        this.secrets = secrets;
        this.torn = found.torn();
        segmentStarts.addAll(found.firsts());
        access.addSegment(segmentStarts.last(), found.segment().offsets());
        waiters = new Waiters(found.next() - 1, () -> outage() != null);
        int salt = Frame.salt(found.id());
        // Callers fill one batch while the other is written.
        queue = new GroupCommitQueue(
                new Batch(salt, secrets.encrypt(), maxRecordBytes(), settings.batchBytes()),
                new Batch(salt, secrets.encrypt(), maxRecordBytes(), settings.batchBytes()),
                settings.batchBytes(),
                found.next(),
                /* needsShutdownMarker= */ !found.closed(),
                /* outage= */ () -> outage() != null);
        writer = new LogWriter(
                writerFolder,
                outages,
                settings,
                secrets,
                found.id(),
                found.segment(),
                queue,
                waiters,
                bounds,
                preparation,
                /* onNewSegment= */ (first, offsets) -> {
                    segmentStarts.add(first);
                    access.segmentBegun(first, offsets);
                });
        claimable = writer::isClaimable;
        writerThread = IoThread.create("reknit-log-writer " + folder, writer);
        if (folder instanceof RemoteFolder remote) {
            remote.onFailure(writer::fail);
        }
        // From now on, the writer waits out an outage, and the waiting callers are woken to learn of it.
        outages.startWaiting(() -> {
            waiters.wakeForOutage();
            queue.wakeForOutage();
        });
        writerThread.start();
    }

    // ---- opening

    /**
     * Opens the log like {@link #open(Folder, LogSettings, long, RecordReader)}, but without reading its records, and
     * at whatever position it begins.
     */
    public static Log open(Folder folder, LogSettings settings) {
        return open(folder, settings, 0, RecordSelection.NOTHING, IoThread.executor());
    }

    /**
     * Opens the log in a folder, or creates one. Verifies every record, and truncates and {@linkplain #torn() reports}
     * a torn tail.
     *
     * @param folder is used until the log is closed, and is not closed by it
     * @param from the first position to read; 0 for wherever the log begins
     * @param reader receives the records from there on, on the calling thread
     * @throws StoreCorruptException if there is damage that no crash explains, or the log begins after {@code from};
     *     nothing has been changed
     * @throws StoreException if the folder cannot be read or written
     */
    public static Log open(Folder folder, LogSettings settings, long from, RecordReader reader) {
        return open(
                folder, settings, from, new RecordSelection(from, reader, StoreEncryption.NONE), IoThread.executor());
    }

    /**
     * Opens the log with the reader and encryption of {@code recordSelection}, and an executor that preallocates
     * segments.
     */
    static Log open(
            Folder folder, LogSettings settings, long from, RecordSelection recordSelection, Executor preparation) {
        return open(folder, settings, from, recordSelection, preparation, settings.segmentBytes());
    }

    /** Opens the log; a new one gets a first segment of the given size. */
    static Log open(
            Folder folder,
            LogSettings settings,
            long from,
            RecordSelection recordSelection,
            Executor preparation,
            int firstSegmentBytes) {
        try {
            StoreEncryption secrets = recordSelection.secrets();
            Outages outages = new Outages(folder);
            Folder writerFolder = folder instanceof RemoteFolder remote ? new ResumingFolder(remote, outages) : folder;
            FolderAccess access = new FolderAccess(folder, secrets);
            JournalBounds.require(folder);
            LogRecovery.Recovered found = new LogRecovery(writerFolder, settings, secrets, access, firstSegmentBytes)
                    .recover(from, recordSelection);
            JournalBounds bounds = Segments.orClose(found.segment().file(), () -> JournalBounds.reset(folder));
            return new Log(folder, writerFolder, outages, settings, secrets, found, access, bounds, preparation);
        } catch (IOException e) {
            throw new StoreException("Cannot open the journal in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /** Whether a folder has no log. */
    static boolean isMissing(Folder folder) {
        try {
            return Segments.in(folder).isEmpty();
        } catch (IOException e) {
            throw new StoreException("Cannot list the segments in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    // ---- appending

    /**
     * As {@link #append(int, RecordWriter, Durability)}, with the remaining bytes of a buffer, which is not changed.
     */
    public long append(int type, ByteBuffer data, Durability durability) {
        int position = data.position();
        try {
            return append(type, buffer -> buffer.put(data.position(position)), durability);
        } finally {
            data.position(position);
        }
    }

    /**
     * Appends a record and, unless it is {@link Durability#ASYNC}, waits until it is durable. Also waits while more
     * than {@link LogSettings#batchBytes} are pending.
     *
     * @param type of the record, for the reader, 1 to 254
     * @param data writes the record's data; if it throws, the exception reaches the caller and nothing is appended
     * @return the record's position
     * @throws IllegalArgumentException if the type is out of range or the data is longer than
     *     {@link LogSettings#maxRecordBytes}; nothing is appended
     * @throws StoreFailedException if the log has failed; an appended record may or may not be durable
     * @throws StoreException if the log is closed
     */
    public long append(int type, RecordWriter data, Durability durability) {
        Frame.checkType(type);
        boolean awaited = durability != Durability.ASYNC;
        long position =
                queue.add(type, data, awaited ? settings.delayNanos(durability) : asyncDelayNanos, awaited, claimable);
        if (position < 0) {
            throw closedOrFailed();
        }
        if (awaited) {
            commitClaimedAndWait(position);
        }
        return position;
    }

    /** Waits until a record is durable, like {@link #awaitDurable(long, Durability)} with {@link Durability#SYNC}. */
    public void awaitDurable(long position) {
        awaitDurable(position, Durability.SYNC);
    }

    /**
     * Waits until a record is durable.
     *
     * @param position a result of {@link #append}
     * @param durability how soon to fsync it; {@link Durability#ASYNC} waits for the regular fsync
     * @throws IllegalArgumentException if nothing has been appended there
     * @throws StoreFailedException if the log fails first
     */
    public void awaitDurable(long position, Durability durability) {
        if (waiters.safe() < position) {
            if (durability != Durability.ASYNC) {
                queue.await(position, settings.delayNanos(durability), claimable);
            }
            commitClaimedAndWait(position);
        }
    }

    /** Commits the batch that this thread has claimed, if any, and waits until the position is durable. */
    private void commitClaimedAndWait(long position) {
        writer.commitClaimed();
        while (!waiters.await(position)) {
            if (waiters.isEnded()) {
                throw closedOrFailed();
            }
            String outage = outage();
            if (outage != null) {
                throw new StoreException(
                        "The store in " + folder + " is unavailable: " + outage
                                + ". The record is queued, and is written if the store resumes before this process ends.",
                        null);
            }
        }
    }

    /** As {@link Store#outage}. */
    @Nullable
    String outage() {
        return outages.current();
    }

    FolderAccess access() {
        return access;
    }

    /** As {@link Store#tail}. */
    @Nullable
    LogTail tail(long position) {
        return writer.tail(position);
    }

    /** As {@link Store#hasten}. */
    void hasten(long position) {
        if (waiters.safe() < position) {
            queue.hasten(position);
        }
    }

    /** Returns the maximum size of a record's data, in bytes. */
    public int maxRecordBytes() {
        return settings.maxRecordBytes() - secrets.overhead();
    }

    /** Returns the position up to which all records are durable; 0 if there is none. */
    public long durable() {
        return waiters.safe();
    }

    /** Returns the first position that can be read, provided that the log has a record. */
    public long first() {
        return segmentStarts.first();
    }

    /** Returns the torn write that was truncated when the log was opened; null if there was none. */
    public @Nullable Flaw torn() {
        return torn;
    }

    // ---- reading, pruning and erasing

    /**
     * Reads the records that are durable now.
     *
     * @param from the first position, {@link #first()} or later
     * @throws IllegalArgumentException if the record has been pruned
     * @throws StoreCorruptException if a record is missing
     * @throws StoreException if a file cannot be read
     */
    public void read(long from, RecordReader reader) {
        LogReading.read(folder, segmentStarts, durable(), new RecordSelection(from, reader, secrets));
    }

    /**
     * Deletes the segments whose records all precede a position, oldest first. Concurrent readers of them may fail.
     *
     * @throws StoreException if one cannot be deleted; the log stays usable
     */
    public synchronized void prune(long before) {
        try {
            Long oldestRetained = segmentStarts.floor(before);
            if (oldestRetained == null || oldestRetained.equals(segmentStarts.first())) {
                return;
            }
            bounds.shrinkTo(oldestRetained);
            makeDeletionsDurable();
            for (long first : segmentStarts.headSet(oldestRetained)) {
                access.deleteSegment(first);
                segmentStarts.remove(first);
                // Fsync each deletion: if a crash undid this one but kept the next, the log would have a gap.
                folder.sync();
            }
        } catch (IOException e) {
            throw new StoreException("Cannot prune the journal in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /**
     * Erases records that are durable at the time of the call. As {@link Store#erase}.
     *
     * @throws StoreException if a segment cannot be rewritten; the remaining records are unchanged, and the log stays
     *     usable
     */
    public synchronized void erase(RecordEraser eraser) {
        // Only segments that are no longer written can be rewritten. A new segment begins with the next record, so
        // append one without data. The clean-shutdown marker serves for that; the log stays open.
        writer.requestNewSegment();
        long position = queue.add(Frame.CLOSED, data -> {}, /* delayNanos= */ 0, /* awaited= */ true, claimable);
        if (position < 0) {
            throw closedOrFailed();
        }
        commitClaimedAndWait(position);
        try {
            makeDeletionsDurable();
            long last = segmentStarts.last();
            for (long first : segmentStarts.headSet(last)) {
                eraseIn(first, Objects.requireNonNull(segmentStarts.higher(first)), eraser);
            }
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot erase records of the journal in " + folder + ": " + IoErrorAdvice.on(e) + ".", e);
        }
    }

    /**
     * Erases records in one segment. Damage is discarded first if it only affects records that compaction has replaced.
     */
    @GuardedBy("this")
    private void eraseIn(long first, long following, RecordEraser eraser) throws IOException {
        try {
            SegmentErasure.erase(folder, first, following, secrets, eraser, access);
        } catch (StoreCorruptException damaged) {
            if (!CompactedDamage.discardInSegment(folder, first, following, secrets, access)) {
                throw damaged;
            }
            Environment.current().publish(StoreCode.JOURNAL_DAMAGE_SKIPPED.at(folder, damaged.file()));
            SegmentErasure.erase(folder, first, following, secrets, eraser, access);
        }
    }

    /**
     * Makes earlier deletions and renames durable. A crash must not bring back a deleted snapshot, or the former
     * bounds, without the segments that they need.
     */
    @GuardedBy("this")
    private void makeDeletionsDurable() throws IOException {
        folder.sync();
    }

    // ---- failure and closing

    /** Returns why the log has failed; null if it works or was closed. */
    public @Nullable StoreFailedException failure() {
        return writer.failure();
    }

    private StoreException closedOrFailed() {
        StoreFailedException failure = failure();
        return failure == null
                ? new StoreException("The journal in " + folder + " is closed.", null)
                : new StoreFailedException("" + failure.getMessage(), failure.getCause());
    }

    /** Writes the pending records and closes the log. Idempotent; writes nothing if the log has failed. */
    @Override
    public void close() {
        outages.stopWaiting();
        access.close();
        queue.close();
        boolean interrupted = false;
        while (writerThread.isAlive()) {
            try {
                writerThread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
