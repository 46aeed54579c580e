package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.StackReserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The writer thread: takes the pending batch, writes and fsyncs it, and only then acknowledges it. One batch is in
 * flight at a time; {@link Frame} explains why recovery relies on that. Another thread preallocates the next segment
 * once the current one is half full.
 *
 * <p>Waking this thread, and being woken by it, costs about half as much as a fast fsync. A caller that finds the
 * journal idle therefore <em>claims</em> a small batch, and commits it itself. Only the writer thread begins a segment.
 *
 * <p>A batch is committed in one of four ways:
 *
 * <ul>
 *   <li>{@link #commit}, on the writer thread, for a local folder.
 *   <li>{@link #commitWithStaged}, on the writer thread, for a remote folder, which may have earlier staged records.
 *   <li>{@link #commitClaimed}, on the thread of a caller that has claimed the batch.
 *   <li>{@link #takeOver}, on the writer thread, after such a caller has failed.
 * </ul>
 *
 * <p>With a remote folder, a caller may commit records in its own transaction. These records are first <em>staged</em>,
 * which fixes their bytes and offsets. The staged bytes that are not durable yet are the <em>tail</em>.
 */
final class LogWriter implements Runnable {
    /** The largest batch that a caller commits. Unlike the writer thread, a caller has to copy the batch. */
    private static final int MAX_DIRECT_BYTES = 32 << 10;

    private final Folder folder;
    private final Outages outages;
    private final LogSettings settings;
    private final StoreEncryption secrets;
    /** The id of the log, which each segment has in its header. */
    private final long id;

    private final GroupCommitQueue queue;
    private final Waiters waiters;
    private final JournalBounds bounds;
    private final Executor preparation;
    private final BiConsumer<Long, SegmentOffsets> onNewSegment;

    /** The environment of the thread that opened the log. */
    private final Environment environment = Environment.current();

    private final Runnable earlyWakeUp = this::wakeEarly;

    /** The records that callers may commit in their own transactions; null unless the folder is remote. */
    private final @Nullable StagedRecords staged;

    // Only the thread that has the batch in flight, the writer or a claimant, changes the following plain fields.

    private Segment segment;
    /** Whether callers may commit batches to the current segment themselves. */
    private boolean allowsDirectCommits;
    /** The preallocation of the next segment; null if none has been started. */
    private @Nullable FutureTask<DataFile> prepared;
    // The progress in beginning the next segment, which an outage may interrupt after any step.
    private @Nullable DataFile nextFile;
    private @Nullable Segment nextSegment;
    private boolean isNextNamed;

    /** The position of the last record that was written, which may not be durable yet. */
    private long lastWritten;

    /** The duration of the last fsync. */
    private long forceNanos;

    /** Whether the next batch is to begin a new segment. */
    private volatile boolean wantsNewSegment;

    private final LazyFailure failure = new LazyFailure(this::describe);

    /**
     * Creates the writer.
     *
     * @param preparation preallocates segments
     * @param onNewSegment receives the first position of each new segment
     */
    LogWriter(
            Folder folder,
            Outages outages,
            LogSettings settings,
            StoreEncryption secrets,
            long id,
            Segment segment,
            GroupCommitQueue queue,
            Waiters waiters,
            JournalBounds bounds,
            Executor preparation,
            BiConsumer<Long, SegmentOffsets> onNewSegment) {
        this.folder = folder;
        this.outages = outages;
        this.settings = settings;
        this.secrets = secrets;
        this.id = id;
        this.segment = segment;
        this.queue = queue;
        this.waiters = waiters;
        this.bounds = bounds;
        this.preparation = preparation;
        this.onNewSegment = onNewSegment;
        this.staged = folder instanceof ResumingFolder ? new StagedRecords(segment, waiters) : null;
        this.allowsDirectCommits = segment.prepareDirectCommits();
    }

    /** Writes until the log is closed or fails. */
    @Override
    public void run() {
        try {
            for (Batch batch = queue.take(); batch != null; batch = queue.take()) {
                Throwable claimFailure = queue.claimFailure();
                if (claimFailure != null) {
                    if (!takeOver(batch, claimFailure)) {
                        fail(claimFailure);
                        return;
                    }
                } else if (staged == null) {
                    commit(batch, /* mayBeginSegment= */ true);
                } else {
                    commitWithStaged(staged, batch);
                }
                prepareNext();
                queue.finishTaken();
            }
        } catch (Throwable e) {
            fail(e);
        } finally {
            waiters.end();
            close();
        }
    }

    // ---- commits by callers

    /**
     * Returns whether the current thread may commit a batch, while no other is in flight. The fsync of a virtual thread
     * would block its carrier, and a stack overflow within a commit would fail the log.
     */
    boolean isClaimable(Batch batch) {
        try {
            return allowsDirectCommits
                    && !wantsNewSegment
                    && batch.bytes() <= Math.min(MAX_DIRECT_BYTES, segment.room())
                    && !Thread.currentThread().isVirtual()
                    && StackReserve.isAvailable();
        } catch (VirtualMachineError exhausted) {
            return false;
        }
    }

    /** Commits the batch that the current thread has claimed, if any. The writer thread handles a failure. */
    void commitClaimed() {
        Batch batch = queue.fetchClaimed();
        if (batch == null) {
            return;
        }
        try {
            commit(batch, /* mayBeginSegment= */ false);
            prepareNext();
            queue.finishClaimed();
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            queue.abandonClaimed(e);
        } catch (Error stopped) {
            queue.abandonClaimed(stopped);
            throw stopped;
        }
    }

    /**
     * Completes the commit of a caller whose thread was stopped or denied access. The records are written again, so the
     * result does not depend on the outcome of that caller's fsync.
     *
     * @return false if the disk has failed, or the caller had not finished preparing the records
     */
    private boolean takeOver(Batch batch, Throwable claimFailure) throws IOException {
        long offset = segment.offsetOfBegun(batch);
        if (claimFailure instanceof IOException || offset < 0) {
            return false;
        }
        // A lack of heap says nothing about the threads of later callers.
        allowsDirectCommits &= claimFailure instanceof OutOfMemoryError;
        lastWritten = batch.written();
        writeDurably(offset, batch.rewind(), /* mayWait= */ true);
        return true;
    }

    // ---- staged records

    /** Commits the staged records, and then a batch. The batch shares their commit if it can be staged too. */
    private void commitWithStaged(StagedRecords earlier, Batch batch) throws IOException {
        // The batch is empty if callers have staged all its records.
        boolean isStaged = batch.isEmpty() || tryStage(earlier, batch);
        LogTail tail = earlier.tail();
        if (tail != null) {
            segment.write(tail);
            lastWritten = tail.position();
            force();
            queue.noteFsync(forceNanos);
            tail.committed(/* ifFirst= */ () -> {}); // Acknowledges the records.
        }
        if (!isStaged) {
            commit(batch, /* mayBeginSegment= */ true);
            earlier.continueIn(segment);
        }
    }

    /** Stages a batch. Returns false instead if a new segment is requested, or the batch cannot extend the tail. */
    private boolean tryStage(StagedRecords earlier, Batch batch) {
        return !wantsNewSegment && earlier.add(batch);
    }

    /** Stages the queued records, and returns the tail if it reaches a position; else null. Any thread may call it. */
    @Nullable
    LogTail tail(long position) {
        if (staged == null || failure.isSet()) {
            return null;
        }
        queue.offer(batch -> tryStage(staged, batch));
        LogTail tail = staged.tail();
        return tail != null && tail.position() >= position ? tail : null;
    }

    // ---- writing a batch

    /**
     * Writes and fsyncs a batch. That usually takes one write and one fsync, plus one of each for every further segment
     * that the batch needs.
     */
    private void commit(Batch batch, boolean mayBeginSegment) throws IOException {
        batch.beginWriting();
        while (!batch.isWritten()) {
            // Write the records that fit. A requested new segment is treated as if this one were full.
            boolean endsSegment = mayBeginSegment && takeNewSegmentRequest();
            ByteBuffer records = batch.cut(endsSegment ? 0 : segment.room());
            lastWritten = batch.written();
            if (records.hasRemaining()) {
                writeDurably(segment.end(), records, /* mayWait= */ mayBeginSegment);
            }
            if (!batch.isWritten()) {
                beginSegment(lastWritten + 1);
            }
        }
    }

    /** Writes, fsyncs and acknowledges records. A lack of heap may have hidden a failed fsync, so the write is then repeated too. */
    private void writeDurably(long offset, ByteBuffer records, boolean mayWait) throws IOException {
        int from = records.position();
        int to = records.limit();
        while (true) {
            try {
                segment.write(offset, records.limit(to).position(from));
                force();
                outages.end();
                acknowledge();
                return;
            } catch (OutOfMemoryError full) {
                if (!mayWait || !outages.await(full)) {
                    throw full;
                }
            }
        }
    }

    /**
     * Returns, and resets, whether a new segment should begin. An empty segment is kept, since its successor would get
     * the same name.
     */
    private boolean takeNewSegmentRequest() {
        boolean isRequested = wantsNewSegment && segment.end() > FileHeader.BYTES;
        wantsNewSegment = false;
        return isRequested;
    }

    /** Makes the next batch begin a new segment, so that all records that are durable now are in closed segments. */
    void requestNewSegment() {
        wantsNewSegment = true;
    }

    private void force() throws IOException {
        long began = System.nanoTime();
        segment.force(earlyWakeUp);
        forceNanos = System.nanoTime() - began;
    }

    /** Announces the end of an fsync ahead of its acknowledgement, so that a single waiting thread wakes early. */
    private void wakeEarly() {
        waiters.soonUpTo(lastWritten);
    }

    private void acknowledge() {
        queue.noteFsync(forceNanos);
        waiters.durableUpTo(lastWritten);
    }

    // ---- preallocating segments

    private void prepareNext() {
        if (prepared == null && segment.isHalfFull()) {
            try {
                prepared = prepare(/* reportsFailure= */ true);
            } catch (OutOfMemoryError full) {
                // The next batch tries again.
            }
        }
    }

    /** Starts a preallocation. Unlike a {@code CompletableFuture}, a {@link FutureTask} needs no heap to fail. */
    private FutureTask<DataFile> prepare(boolean reportsFailure) {
        String full = segment.name();
        // A lambda that is first linked while the heap is full may fail for good.
        FutureTask<DataFile> task = new FutureTask<>(new Callable<>() {
            @Override
            public DataFile call() throws IOException {
                try {
                    return Segments.prepare(folder, settings.segmentBytes());
                } catch (IOException | RuntimeException | Error e) {
                    if (reportsFailure) {
                        environment.publish(
                                StoreCode.JOURNAL_PREALLOCATION_FAILED.at(folder, full, IoErrorAdvice.on(e), e));
                    }
                    throw e;
                }
            }
        });
        preparation.execute(task);
        return task;
    }

    /**
     * Begins the next segment. No record is at stake, so an outage is waited out: any failure to preallocate the file,
     * and a failure to rename it or to open the folder, which is a {@link FileSystemException}. A failed fsync is none.
     */
    private void beginSegment(long first) throws IOException {
        while (true) {
            try {
                continueBeginning(first);
                outages.end();
                return;
            } catch (IOException | OutOfMemoryError e) {
                boolean isOutage = nextFile == null
                        || e instanceof OutOfMemoryError
                        || (e instanceof FileSystemException && !(e instanceof NoSuchFileException));
                if (!isOutage || !outages.await(e)) {
                    throw e;
                }
            }
        }
    }

    private void continueBeginning(long first) throws IOException {
        if (nextFile == null) {
            nextFile = takeNextFile();
        }
        segment.close();
        if (nextSegment == null) {
            FileHeader header = secrets.header(FileHeader.Kind.SEGMENT, id, first, settings.segmentBytes());
            nextSegment = Segments.begin(nextFile, header, secrets.cipher(header));
        }
        if (!isNextNamed) {
            folder.rename(Segments.TEMPORARY, nextSegment.name());
            isNextNamed = true;
        }
        folder.sync();
        onNewSegment.accept(first, nextSegment.offsets());
        allowsDirectCommits = nextSegment.prepareDirectCommits();
        bounds.extendTo(first);
        segment = nextSegment;
        nextFile = null;
        nextSegment = null;
        isNextNamed = false;
    }

    /**
     * Returns the preallocated file for the next segment. A preallocation that failed earlier is repeated, since disk
     * space may have been freed meanwhile.
     */
    private DataFile takeNextFile() throws IOException {
        DataFile early = prepared == null ? null : takePrepared(prepared);
        if (early != null) {
            return early;
        }
        Segments.deleteTemporary(folder);
        return IoThread.await(prepare(/* reportsFailure= */ false));
    }

    /** Waits for the preallocated file. Returns null if the preallocation has failed. */
    private @Nullable DataFile takePrepared(FutureTask<DataFile> next) throws IOException {
        prepared = null;
        try {
            return IoThread.await(next);
        } catch (IOException | RuntimeException | Error failed) {
            if (!next.isDone()) { // The wait itself has failed, and the file is still being written.
                throw failed;
            }
            return null;
        }
    }

    // ---- failing and closing

    /** Fails the log. A remote folder calls this from any thread. Needs no heap. */
    void fail(Throwable cause) {
        failure.set(cause);
        queue.fail();
    }

    private String describe(Throwable cause) {
        return folder instanceof ResumingFolder
                ? "The store in " + folder + " has failed, and rejects writes: " + IoErrorAdvice.on(cause) + "."
                : "The journal in " + folder + " rejects writes: writing to " + segment.name() + ", at byte "
                        + segment.end() + ", failed: " + IoErrorAdvice.on(cause) + ". Records up to position "
                        + waiters.safe()
                        + " are durable; the write is not retried. Fix the cause, then reopen the store.";
    }

    private void close() {
        try {
            DataFile spare = prepared == null ? null : takePrepared(prepared);
            if (spare != null) {
                spare.close();
            }
            if (nextFile != null) {
                nextFile.close();
            }
            segment.close();
        } catch (IOException | RuntimeException e) {
            environment.publish(StoreCode.JOURNAL_CLOSE_FAILED.at(folder, segment.name(), e));
        }
    }

    /** Returns why the log has failed; null if it works or was closed. */
    @Nullable
    StoreFailedException failure() {
        return failure.get();
    }
}
