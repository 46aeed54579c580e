package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A write-ahead log: records in the order in which they were appended, numbered from 1 by their position, in segments of one {@link
 * Folder}. What was acknowledged is there after a crash; what is there after a crash is a beginning of what was appended.
 *
 * <p>Appending encodes the record into a batch in memory. One thread writes batch after batch, with one force for each, however many
 * threads wait for it (group commit: DeWitt et al., "Implementation Techniques for Main Memory Database Systems", SIGMOD
 * 1984). The file's bytes are taken from the disk before they are needed, so that a force writes data and nothing about
 * the file.
 *
 * <p>A write or force that fails ends the log for good, since nobody can know what of it is on the disk ({@link
 * DataFile#force}); from then on every call throws {@link StoreFailedException}. Positions rise by one from
 * record to record, but for each orderly closing, which takes one.
 *
 * <p>Safe for use by several threads. An interrupt changes nothing: a thread that waits goes on waiting, with its interrupt kept.
 *
 * @hidden Internal; not part of the API.
 */
public final class Log implements AutoCloseable {
    private final Folder folder;

    /** The folder as the writer sees it. */
    private final Folder written;

    private final LogSettings settings;
    private final long asyncDelayNanos;
    private final StoreEncryption secrets;
    private final GroupCommitQueue pending;
    private final Waiters waiters;
    private final LogWriter writer;
    private final Thread thread;
    private final FolderAccess access;
    private final JournalBounds bounds;
    private final @Nullable Flaw torn;

    /** The first positions of all segments. Pruning and reading go through it under the lock of this object. */
    private final ConcurrentSkipListSet<Long> firsts = new ConcurrentSkipListSet<>();

    private Log(
            Folder folder,
            Folder written,
            LogSettings settings,
            StoreEncryption secrets,
            LogRecovery.Recovered found,
            FolderAccess access,
            JournalBounds bounds,
            Executor preparation) {
        this.access = access;
        this.bounds = bounds;
        this.folder = folder;
        this.written = written;
        this.settings = settings;
        this.asyncDelayNanos = settings.delayNanos(Durability.ASYNC);
        this.secrets = secrets;
        this.torn = found.torn();
        firsts.addAll(found.firsts());
        access.addSegment(firsts.last(), found.segment().offsets());
        waiters = new Waiters(found.next() - 1, () -> outage() != null);
        int salt = Frame.salt(found.id());
        pending = new GroupCommitQueue(
                new Batch(salt, secrets.encrypt(), maxRecordBytes(), settings.batchBytes()),
                new Batch(salt, secrets.encrypt(), maxRecordBytes(), settings.batchBytes()),
                settings.batchBytes(),
                found.next(),
                !found.closed(),
                () -> outage() != null);
        writer = new LogWriter(
                written,
                settings,
                secrets,
                found.id(),
                found.segment(),
                pending,
                waiters,
                bounds,
                preparation,
                (first, offsets) -> {
                    firsts.add(first);
                    access.segmentBegun(first, offsets);
                });
        thread = IoThread.create("reknit-log-writer " + folder, writer);
        if (folder instanceof RemoteFolder remote && written instanceof ResumingFolder resuming) {
            remote.onFailure(writer::fail);
            resuming.startWaiting(() -> {
                waiters.wakeForOutage();
                pending.wakeForOutage();
            });
        }
        thread.start();
    }

    /** As {@link #open(Folder, LogSettings, long, RecordReader)} with nobody to read, wherever the log begins. */
    public static Log open(Folder folder, LogSettings settings) {
        return open(folder, settings, 0, Reading.NOTHING, IoThread.executor());
    }

    /** Whether a folder has no log. */
    static boolean isMissing(Folder folder) {
        try {
            return Segments.in(folder).isEmpty();
        } catch (IOException e) {
            throw new StoreException("Cannot list the segments in " + folder + ": " + Advice.on(e) + ".", e);
        }
    }

    /**
     * Opens the log in a folder, or begins one there. Every record is checked, a torn end is cut off and {@linkplain #torn() told}.
     *
     * @param folder is used from now on until the log is closed, and not closed by it
     * @param from the first position that is to be read; 0 for wherever the log begins
     * @param reader is given the records from there on, on the calling thread
     * @throws StoreCorruptException if there is damage that no crash explains, or the log does not reach from {@code from}
     *     on; nothing has been changed
     * @throws StoreException if the folder cannot be read or written
     */
    public static Log open(Folder folder, LogSettings settings, long from, RecordReader reader) {
        return open(folder, settings, from, new Reading(from, reader, StoreEncryption.NONE), IoThread.executor());
    }

    /** The same, with what it is encrypted with, and who prepares segments. */
    static Log open(Folder folder, LogSettings settings, long from, Reading reading, Executor preparation) {
        return open(folder, settings, from, reading, preparation, settings.segmentBytes());
    }

    /** The same, with another size for the first segment of a new log. */
    static Log open(
            Folder folder,
            LogSettings settings,
            long from,
            Reading reading,
            Executor preparation,
            int firstSegmentBytes) {
        try {
            StoreEncryption secrets = reading.secrets();
            Folder written = folder instanceof RemoteFolder remote ? new ResumingFolder(remote) : folder;
            FolderAccess access = new FolderAccess(folder, secrets);
            JournalBounds.require(folder);
            LogRecovery.Recovered found =
                    new LogRecovery(written, settings, secrets, access, firstSegmentBytes).recover(from, reading);
            JournalBounds bounds = Segments.orClose(found.segment().file(), () -> JournalBounds.reset(folder));
            return new Log(folder, written, settings, secrets, found, access, bounds, preparation);
        } catch (IOException e) {
            throw new StoreException("Cannot open the journal in " + folder + ": " + Advice.on(e) + ".", e);
        }
    }

    /** As {@link #append(int, RecordWriter, Durability)}, with what remains in a buffer, which is not changed. */
    public long append(int type, ByteBuffer data, Durability durability) {
        int position = data.position();
        try {
            return append(type, buffer -> buffer.put(data.position(position)), durability);
        } finally {
            data.position(position);
        }
    }

    /**
     * Appends a record, and unless it is {@link Durability#ASYNC}, waits until it is safe. Waits, too, while more
     * than {@link LogSettings#batchBytes} are to be written.
     *
     * @param type of the record, for the reader, 1 to 254
     * @param data writes the record's data; what it throws reaches the caller, and nothing is appended
     * @return the record's position
     * @throws IllegalArgumentException if the type is out of range or the data is longer than {@link
     *     LogSettings#maxRecordBytes}; nothing is appended
     * @throws StoreFailedException if the log has ended; whether the record will be there is then unknown if it was appended
     * @throws StoreException if the log is closed
     */
    public long append(int type, RecordWriter data, Durability durability) {
        Frame.checkType(type);
        boolean awaited = durability != Durability.ASYNC;
        long position = pending.add(type, data, awaited ? settings.delayNanos(durability) : asyncDelayNanos, awaited);
        if (position < 0) {
            throw ended();
        }
        if (awaited) {
            await(position);
        }
        return position;
    }

    /** As {@link #awaitDurable(long, Durability)} of {@link Durability#SYNC}. */
    public void awaitDurable(long position) {
        awaitDurable(position, Durability.SYNC);
    }

    /**
     * Waits until a record is safe.
     *
     * @param position one that {@link #append} has returned
     * @param durability how soon it is forced, as if it had been appended so; with {@link Durability#ASYNC}, whenever it is forced
     *     anyway
     * @throws IllegalArgumentException if nothing has been appended there
     * @throws StoreFailedException if the log has ended before
     */
    public void awaitDurable(long position, Durability durability) {
        if (waiters.safe() < position) {
            if (durability != Durability.ASYNC) {
                pending.await(position, settings.delayNanos(durability));
            }
            await(position);
        }
    }

    private void await(long position) {
        while (!waiters.await(position)) {
            if (waiters.isEnded()) {
                throw ended();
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
        return folder instanceof RemoteFolder remote ? remote.outage() : null;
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
            pending.hasten(position);
        }
    }

    /** The most data that a record can have, in bytes. */
    public int maxRecordBytes() {
        return settings.maxRecordBytes() - secrets.overhead();
    }

    /** The position of the last record that is safe; 0 if there is none. All before it are safe, too. */
    public long durable() {
        return waiters.safe();
    }

    /** The first position that can be read, if there is a record. */
    public long first() {
        return firsts.first();
    }

    /** What was cut off when the log was opened; null if nothing was. */
    public @Nullable Flaw torn() {
        return torn;
    }

    /**
     * Reads the records that are safe now.
     *
     * @param from the first position, {@link #first()} or later
     * @throws IllegalArgumentException if the record has been pruned
     * @throws StoreCorruptException if a record is not there any more
     * @throws StoreException if a file cannot be read
     */
    public void read(long from, RecordReader reader) {
        LogReading.read(folder, firsts, durable(), new Reading(from, reader, secrets));
    }

    /**
     * Deletes segments whose records all come before a position, oldest first. Whoever is reading them may fail.
     *
     * @throws StoreException if one cannot be deleted; the log works on
     */
    public synchronized void prune(long before) {
        try {
            Long kept = firsts.floor(before);
            if (kept == null || kept.equals(firsts.first())) {
                return;
            }
            bounds.shrinkTo(kept);
            makeDeletionsSafe();
            for (long first : firsts.headSet(kept)) {
                access.deleteSegment(first);
                firsts.remove(first);
                folder.sync(); // A later one that is gone while this one is back would look like damage.
            }
        } catch (IOException e) {
            throw new StoreException("Cannot prune the journal in " + folder + ": " + Advice.on(e) + ".", e);
        }
    }

    /**
     * Erases records that are safe when it is called. As {@link Store#erase}.
     *
     * @throws StoreException if a segment cannot be written anew; what was not erased yet is as it was, and the log works on
     */
    public synchronized void erase(RecordEraser eraser) {
        writer.turn();
        long position = pending.add(Frame.CLOSED, data -> {}, 0, true);
        if (position < 0) {
            throw ended();
        }
        await(position);
        try {
            makeDeletionsSafe();
            long last = firsts.last();
            for (long first : firsts.headSet(last)) {
                SegmentErasure.of(folder, first, Objects.requireNonNull(firsts.higher(first)), secrets, eraser, access);
            }
        } catch (IOException e) {
            throw new StoreException("Cannot erase records of the journal in " + folder + ": " + Advice.on(e) + ".", e);
        }
    }

    /** A snapshot that was deleted must not be back without the part of the log that it needs. */
    private void makeDeletionsSafe() throws IOException {
        folder.sync();
    }

    /** Why the log has ended; null if it works, or was closed. */
    public @Nullable StoreFailedException failure() {
        return writer.failure();
    }

    private StoreException ended() {
        StoreFailedException failure = failure();
        return failure == null
                ? new StoreException("The journal in " + folder + " is closed.", null)
                : new StoreFailedException("" + failure.getMessage(), failure.getCause());
    }

    /** Writes what has been appended and ends the log; does nothing the second time, or if the log has failed. */
    @Override
    public void close() {
        if (written instanceof ResumingFolder resuming) {
            resuming.stopWaiting();
        }
        access.close();
        pending.close();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
