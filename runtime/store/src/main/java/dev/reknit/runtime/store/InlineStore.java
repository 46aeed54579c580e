package dev.reknit.runtime.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Durability;
import dev.reknit.runtime.time.Daemons;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The store of one object of a {@link SharedStore}. It has the files of a {@link FolderStore}, but no thread and no
 * buffer of its own, and neither opening nor closing writes anything.
 *
 * <p>The first caller that waits for a record commits all queued ones, so concurrent calls still share a commit.
 * Records that nobody waits for are committed by a pool. The folder has to buffer writes, also during an outage, and to
 * commit them in order when it is synced. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class InlineStore implements Store {
    private static final Executor BACKGROUND = IoThread.pool("reknit-object-commits", 8);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MIN_BUSY_DELAY_NANOS = 1_000_000;
    private static final int BATCH_BYTES = 512;

    private final RemoteFolder folder;
    private final LogSettings settings;
    private final StoreEncryption secrets;
    private final Snapshots snapshots;

    /** Guards changes of the segments. Taken before the monitor. */
    private final ReentrantLock writing = new ReentrantLock();

    private final GrowingSegments segments;
    private volatile long durable;
    private final LazyFailure failure = new LazyFailure(this::describe);

    /** The position of the last appended record. Written under this object's monitor. */
    private volatile long appended;

    /** The records that have been appended but not yet written; null if there are none. */
    @GuardedBy("this")
    private @Nullable Batch queued;

    /** Whether a timer is pending, which will commit the records that nobody waits for. */
    @GuardedBy("this")
    private boolean isTimerScheduled;

    @GuardedBy("this")
    private boolean isTimerSuspended;

    @GuardedBy("this")
    private boolean closed;

    /**
     * Opens the store in a folder. Closing the store closes the folder.
     *
     * @throws StoreException if the store is damaged or cannot be read; the folder stays open
     */
    public InlineStore(RemoteFolder folder, FolderStoreSettings storeSettings) {
        this.folder = folder;
        settings = storeSettings.log();
        secrets = new StoreEncryption(storeSettings.keys());
        snapshots = Snapshots.open(folder, new SnapshotForm(secrets, storeSettings.compression()));
        try {
            segments = new GrowingSegments(folder, settings, secrets);
        } catch (IOException e) {
            throw StoreException.on("Cannot open the log in " + folder, e);
        }
        durable = segments.written();
        appended = durable;
        FolderStore.checkLogReaches(folder, snapshots.newest(), durable);
        folder.onFailure(failure::set);
    }

    // ---- appending

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        Frame.checkType(type);
        if (durability != Durability.ASYNC) {
            checkAvailable();
        }
        if (isFull()) {
            tryCommit();
        }
        long position = enqueue(type, data);
        if (durability != Durability.ASYNC) {
            awaitDurable(position);
        }
        return position;
    }

    private synchronized boolean isFull() {
        return queued != null && queued.bytes() >= settings.batchBytes();
    }

    private synchronized long enqueue(int type, RecordWriter data) {
        checkNotFailed();
        if (closed) {
            throw new StoreException("The log in " + folder + " is closed.", null);
        }
        if (!isTimerSuspended) {
            commitLater(settings.delayNanos(Durability.ASYNC));
        }
        Batch batch = queued;
        if (batch == null) {
            batch = new Batch(
                    segments.salt(), secrets.encrypt(), maxRecordBytes(), 0, ByteBuffer.allocate(BATCH_BYTES));
            batch.begin(appended + 1);
        }
        appended = batch.add(type, data);
        queued = batch;
        return appended;
    }

    // ---- committing in the background, for records that nobody waits for

    /**
     * Starts no timer for further records, because the caller is going to commit them itself. Each timer wakes two
     * threads.
     */
    public synchronized void suspendTimer() {
        isTimerSuspended = true;
    }

    /** Ends {@link #suspendTimer}, and starts the timer if records are left. */
    public synchronized void resumeTimer() {
        isTimerSuspended = false;
        if (durable < appended) {
            commitLater(settings.delayNanos(Durability.ASYNC));
        }
    }

    private synchronized void commitLater(long nanos) {
        if (!isTimerScheduled && !closed && !failure.isSet()) {
            var _ = Daemons.schedule(SystemTime.INSTANCE, nanos, this::timerElapsed);
            isTimerScheduled = true;
        }
    }

    private synchronized void timerElapsed() {
        isTimerScheduled = false;
        hasten(appended);
    }

    @Override
    public void hasten(long position) {
        if (durable < position) {
            BACKGROUND.execute(Daemons.supervised(() -> {
                // Retry later: waiting for the lock in the shared pool would delay the commits of other objects.
                if (writing.isLocked()) {
                    commitLater(Math.max(settings.delayNanos(Durability.ASYNC), MIN_BUSY_DELAY_NANOS));
                } else {
                    tryCommit();
                }
            }));
        }
    }

    // ---- committing

    /**
     * Commits the queued records, and returns whether all are durable. A failure is not thrown, because the folder
     * reports it.
     */
    private boolean tryCommit() {
        try {
            awaitDurable(appended);
            return true;
        } catch (StoreException reported) {
            return false;
        }
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        if (position <= durable) {
            return;
        }
        if (position > appended) {
            throw new IllegalArgumentException(
                    "position " + position + "; allowed: up to the last that was appended, " + appended);
        }
        runWrite(() -> {
            if (position > durable) {
                Batch batch = takeQueued();
                if (batch != null) {
                    segments.write(batch);
                }
                folder.sync();
                durable = segments.written();
            }
        });
        if (position > durable) {
            checkNotFailed();
        }
    }

    private synchronized @Nullable Batch takeQueued() {
        Batch batch = queued;
        queued = null;
        return batch;
    }

    /** Runs a write action, unless the store has failed. Throws only for an outage. */
    private void runWrite(IoThread.Action action) {
        writing.lock();
        try {
            if (!failure.isSet()) {
                action.run();
            }
        } catch (RemoteFolder.UnavailableException e) {
            commitLater(RETRY_NANOS);
            throw new StoreException(
                    "The store in " + folder + " is unavailable: " + e.getMessage()
                            + ". The record is queued, and is written if the store resumes before this process ends.",
                    e);
        } catch (IOException | RuntimeException | Error e) {
            failure.set(e);
        } finally {
            writing.unlock();
        }
    }

    private String describe(Throwable cause) {
        return "The store in " + folder + " has failed, and rejects writes: " + IoErrorAdvice.on(cause) + ".";
    }

    private void checkNotFailed() {
        StoreFailedException why = failure.get();
        if (why != null) {
            throw new StoreFailedException("" + why.getMessage(), why.getCause());
        }
    }

    // ---- reading, snapshots and closing

    @Override
    public long durable() {
        return durable;
    }

    @Override
    public long first() {
        return segments.first();
    }

    @Override
    public int maxRecordBytes() {
        return settings.maxRecordBytes() - secrets.overhead();
    }

    @Override
    public void read(long from, RecordReader reader) {
        segments.read(durable, new RecordSelection(from, reader, secrets));
    }

    /**
     * Passes the records that another process has appended to the folder to a reader, and continues after them. All
     * records of this store must be durable, and no other thread may append meanwhile.
     *
     * @throws StoreException if the records do not continue this log; the store must not be used afterwards
     */
    public void catchUp(RecordReader reader) {
        writing.lock();
        try {
            segments.catchUp(reader);
            synchronized (this) {
                appended = segments.written();
            }
            durable = appended;
        } catch (IOException e) {
            throw StoreException.on("Cannot continue the log in " + folder, e);
        } finally {
            writing.unlock();
        }
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        checkAvailable();
        awaitDurable(position);
        runWrite(segments::beginIfMissing);
        checkNotFailed();
        return snapshots.write(position, writer);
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
        snapshots.delete(snapshot);
    }

    @Override
    public void prune(long before) {
        runWrite(() -> segments.prune(before));
    }

    @Override
    public Folder files() {
        return folder;
    }

    @Override
    public @Nullable StoreFailedException failure() {
        return failure.get();
    }

    @Override
    public @Nullable String outage() {
        return folder.outage();
    }

    /** Commits the queued records, unless the store has failed. */
    @Override
    public void end() {
        if (!failure.isSet()) {
            awaitDurable(appended);
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        if (!tryCommit() && !failure.isSet()) {
            failure.set(new IOException("it was closed during an outage"));
        }
        FolderStore.close(folder);
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
