package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.FaultToleranceException;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.CheckpointView;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.commit.AliasedParts;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectTask;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import dev.reknit.runtime.time.Clock;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes one checkpoint of an object: encodes its changes in memory while calls wait, then writes the file while they
 * continue. It runs on the store's checkpoint writer, so there is one at a time. The caller keeps the object reachable.
 *
 * <p>A task is used once. Its steps pass their results on in fields:
 *
 * <ol>
 *   <li>{@link #tryRun} takes the object's lock, unless nothing has changed or a call keeps it.
 *   <li>{@link #encodeAndUnlock} takes the pending changes from the state, and encodes them. This step sets all the
 *       fields. For a small keyed object, it may append the changes to the journal instead, and no file follows.
 *   <li>{@link #writeFile} writes the file.
 *   <li>{@link #registerFile} makes it the base of the next file, prunes and merges older ones, and lists it in the
 *       journal.
 * </ol>
 *
 * <p>After a failure, {@link #restoreChanges} makes the taken changes pending again.
 *
 * <p>Three reasons alter the steps. {@code ASKED} waits until the result is durable. {@code RELEASED} and
 * {@code SHUTDOWN} are final, so they complete the search for writes by reflection at any cost. {@code SHUTDOWN} starts
 * no background work.
 */
final class CheckpointTask implements ObjectTask {
    /**
     * The number of unmerged increments at which the object itself is written as a full checkpoint. Only reached if
     * merging keeps failing.
     */
    private static final int MAX_INCREMENTS = 256;

    /** The maximum number of attempts to encode a state whose collections another thread is changing. */
    private static final int MAX_ATTEMPTS = 5;

    /** The wait for a running call while the writer has nothing else to do. */
    private static final long IDLE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CallJournal journal;
    private final Triggers triggers;
    private final UnsavedPin pin;
    private final CheckpointFiles files;
    private final CheckpointReason reason;
    private final boolean evenIfUnchanged;
    private final ObjectContext object;
    private final StoreContext store;
    private final Clock clock;

    /** Counts from 1; {@link #retry} passes it on to a new task. */
    private int attempt = 1;

    /** The object's unsaved changes. Obtained again under the lock, since a failover replaces them. */
    private CheckpointView unsaved;

    // Set by encodeAndUnlock.

    /** Whether a {@link LogCheckpoint} has taken the place of the file. If so, the later groups stay unset. */
    private boolean isReplacedByRecord;

    /** How long this task has held the lock for encoding, while calls waited. */
    private long pauseNanos;

    // Set by takeChanges.

    /** The count of changes that was taken from the object's measures. A failure adds it back. */
    private long changeCount;

    /** The changes to write. A failure makes them pending again. */
    private @Nullable ChangedParts takenChanges;

    /** Whether older files may be pruned and merged, because no change in this file can be rolled back any more. */
    private boolean mayPrune;

    // Set by encodeChanges.

    /** The file that this one builds on; null for a full checkpoint. */
    private @Nullable StoredCheckpoint baseFile;

    private @Nullable EncodedCheckpoint encoded;

    // Set by encode.

    /** The journal position of the state in the file. Recovery applies the records after it. */
    private long position;

    private @Nullable CheckpointHeader header;

    /** Creates a task; with {@code evenIfUnchanged}, it writes a file even if nothing has changed since the last. */
    CheckpointTask(
            CallJournal journal,
            Triggers triggers,
            UnsavedPin pin,
            CheckpointFiles files,
            CheckpointReason reason,
            boolean evenIfUnchanged) {
        this.journal = journal;
        this.triggers = triggers;
        this.pin = pin;
        this.files = files;
        this.reason = reason;
        this.evenIfUnchanged = evenIfUnchanged;
        this.object = journal.object();
        this.store = object.store();
        this.unsaved = journal.forCheckpoint();
        this.clock = store.environment().clock();
    }

    /**
     * Writes the checkpoint. If writing fails, the earlier checkpoints stay intact, and the next checkpoint includes
     * the unwritten changes.
     *
     * @return false if a running call has prevented the checkpoint
     * @throws IllegalStateException if the object was not recovered, so that a checkpoint would replace its stored
     *     state
     * @throws StateCaptureException if a part cannot be saved
     * @throws dev.reknit.runtime.store.StoreException if the file cannot be written
     */
    @Override
    public boolean tryRun() {
        if (!object.isReady()) {
            throw notReady();
        }
        if (seemsUnchanged()) {
            if (!BetweenCalls.runAhead(object, BetweenCalls.WAIT_NANOS, () -> true)) {
                return false;
            }
            if (seemsUnchanged() && !unsaved.auditFindsChanges(isFinalCheckpoint())) { // Finds writes by reflection.
                return true;
            }
        }
        long start = clock.nanoTime();
        if (!BetweenCalls.tryLockAhead(object, /* minNanos= */ 0, store.isStopping() ? 0 : IDLE_WAIT_NANOS)) {
            return false;
        }
        if (!object.isReady()) { // The call that held the lock may have closed the object.
            object.lock().unlock();
            throw notReady();
        }
        try {
            boolean hasFile = encodeAndUnlock();
            if (hasFile) {
                writeFile(start);
            } else if (isReplacedByRecord) {
                syncLoggedCheckpoint();
            }
        } catch (ConcurrentModificationException busy) {
            restoreChanges();
            object.metrics().putBack(changeCount);
            return retry(busy);
        } catch (Throwable failure) {
            restoreChanges();
            object.metrics().failed(changeCount);
            store.failed(object, failure);
            throw failure;
        }
        return true;
    }

    /** Returns whether no file is needed, unless reflection has changed the object. Needs no lock. */
    boolean seemsUnchanged() {
        return !evenIfUnchanged && object.metrics().changes() == 0 && !unsaved.mayHaveChanged();
    }

    /** Returns whether the checkpoint is the last one before a shutdown, or before the object is released. */
    private boolean isFinalCheckpoint() {
        return reason == CheckpointReason.SHUTDOWN || reason == CheckpointReason.RELEASED;
    }

    // ---- while calls wait

    /** Encodes the changes, and releases the lock. Returns false if there is no file to write. */
    private boolean encodeAndUnlock() {
        long start = clock.nanoTime();
        try {
            unsaved = journal.forCheckpoint(); // Another replica may have become the primary.
            Object self = Objects.requireNonNull(object.object());
            isReplacedByRecord = LogCheckpoint.replacesFile(journal, reason, evenIfUnchanged)
                    && LogCheckpoint.write(journal, triggers, pin, isFinalCheckpoint());
            // The parts that the encoding reads must not count as handed out to a caller.
            return !isReplacedByRecord && unsaved.watchList().suspend(() -> encode(self));
        } finally {
            pauseNanos = clock.nanoTime() - start;
            object.lock().unlock();
        }
    }

    /**
     * Encodes the file and its header; returns false if nothing has changed. The file gets one of three positions:
     *
     * <ul>
     *   <li>If the journal backs the files, the changes are committed to it first, so that recovery can do without a
     *       damaged file. The file has the position of that record.
     *   <li>Otherwise an archived journal, which must contain every change, gets a copy of the file afterwards. The
     *       file has the position of that copy.
     *   <li>Otherwise nothing is appended. The file has the latest known position of the journal, which is valid
     *       because the locked object has no later record.
     * </ul>
     */
    private boolean encode(Object self) {
        ObjectLog log = object.log();
        store.storage().hasten(log.last()); // Overlaps the journal write with encoding the state.
        boolean logsFirst = journal.backsFiles() && store.storage().failure() == null;
        boolean hasChanges = unsaved.findChanges(isFinalCheckpoint(), logsFirst);
        if (!hasChanges && !evenIfUnchanged && object.metrics().changes() == 0) {
            return false;
        }
        if (logsFirst) {
            position = journal.commitBeforeFile();
        }
        EncodedCheckpoint file = encodeChanges(self, takeChanges(), logsFirst);
        if (!logsFirst) {
            avoidPositionZero(log);
            boolean needsCopy = store.storage().isArchived() && store.storage().failure() == null;
            position = needsCopy
                    ? CheckpointAppender.appendCopy(object, file)
                    : Math.max(log.last(), store.storage().durable());
        }
        header = createHeader(log, file);
        log.cut(); // The earlier records may be pruned, so the object has to be declared again.
        return true;
    }

    /** Takes the pending changes from the state. From here on, a failure has to put them back. */
    private ChangedParts takeChanges() {
        changeCount = object.metrics().takeChanges();
        ChangedParts parts = unsaved.takeForFile();
        takenChanges = parts;
        mayPrune = object.isSettled();
        triggers.reset();
        return parts;
    }

    /** Encodes an increment or, without a base, the whole state. */
    private EncodedCheckpoint encodeChanges(Object self, ChangedParts parts, boolean logsFirst) {
        journal.beforeEncoding();
        baseFile = chooseBase(parts);
        EncodedCheckpoint file = unsaved.beginFile(/* whole= */ baseFile == null);
        encoded = file;
        if (baseFile == null) {
            unsaved.encodeFile(file, self, /* changes= */ null, /* base= */ 0, logsFirst);
        } else {
            unsaved.encodeFile(file, self, parts, baseFile.position(), logsFirst);
        }
        AliasedParts.reportShared(journal.forCommit()); // Warns of new parts that another durable object has too.
        // Save the never-saved durable objects that this state refers to. The journal's order does not cover a file, so
        // this waits until they are durable.
        journal.referred().save(/* inOrder= */ false);
        return file;
    }

    /** Returns the file that an increment can build on; null if a full checkpoint is needed. */
    private @Nullable StoredCheckpoint chooseBase(ChangedParts parts) {
        StoredCheckpoint newest = journal.newestFile();
        if (newest == null || !parts.isKnown()) { // Unknown changes stand for the whole state.
            return null;
        }
        List<StoredCheckpoint> chain = store.checkpointIndex().chain(newest);
        return chain == null || chain.size() > MAX_INCREMENTS ? null : newest;
    }

    /** Advances an empty journal. No record can build on a file at position 0, as a base of 0 marks a whole state. */
    private void avoidPositionZero(ObjectLog log) {
        if (log.last() == 0 && store.storage().durable() == 0 && store.storage().failure() == null) {
            long _ = log.declared(); // Appends a declaration.
        }
    }

    private CheckpointHeader createHeader(ObjectLog log, EncodedCheckpoint file) {
        return new CheckpointHeader(
                object.identity(),
                log.number(),
                log.hash(),
                file.root(),
                baseFile == null ? 0 : baseFile.snapshot().number(),
                reason == CheckpointReason.SHUTDOWN,
                store.failureHistory().failures(),
                store.failureHistory().millis());
    }

    // ---- while calls continue

    private void writeFile(long startNanos) {
        Snapshot snapshot = store.storage().writeSnapshot(position, this::write);
        registerFile(snapshot, clock.nanoTime() - startNanos);
        if (reason != CheckpointReason.SHUTDOWN) {
            finishFileLater(journal);
            object.extensions().forEach(ObjectExtension::checkpointed);
        }
    }

    private void write(SnapshotOutput output) {
        output.add(CheckpointHeader.TYPE, Objects.requireNonNull(header)::write);
        Objects.requireNonNull(encoded).records().forEach((type, bytes) -> output.add(type, to -> to.put(bytes)));
    }

    private void registerFile(Snapshot snapshot, long tookNanos) {
        StoredCheckpoint file = new StoredCheckpoint(snapshot, Objects.requireNonNull(header));
        files.add(file); // Add the file first, since a standby searches the files for everything that counts as saved.
        unsaved.fileWritten(position);
        journal.buildOn(file);
        triggers.recordCost(tookNanos);
        CheckpointStatus.Written written = new CheckpointStatus.Written(
                snapshot.number(),
                snapshot.created(),
                baseFile == null,
                snapshot.bytes(),
                pauseNanos,
                tookNanos,
                position);
        object.metrics().written(written);
        if (mayPrune) {
            files.prune();
            merge(file);
        }
        // Before a checkpoint is acknowledged as durable, the list of files must be durable too.
        long listPosition = files.appendList(file);
        boolean awaited = reason == CheckpointReason.ASKED;
        if (awaited) {
            store.storage().hasten(listPosition);
        }
        publish(written);
        if (awaited) {
            store.storage().awaitDurable(listPosition);
        }
        pin.saved();
    }

    private void publish(CheckpointStatus.Written written) {
        if (store.environment().wants(CheckpointEvent.Written.class)) {
            store.environment()
                    .publish(new CheckpointEvent.Written(
                            object.toString(),
                            store.toString(),
                            reason.name(),
                            written.full(),
                            written.bytes(),
                            written.pauseNanos(),
                            written.tookNanos(),
                            object.metrics().longestPauseNanos()));
        }
    }

    /**
     * Merges the increments into a full checkpoint, if a merge is due. A failed merge leaves the files intact, and the
     * next checkpoint tries again.
     */
    private void merge(StoredCheckpoint newest) {
        List<StoredCheckpoint> chain = store.checkpointIndex().chain(newest);
        if (chain == null || !CheckpointMerge.isDue(chain)) {
            return;
        }
        try {
            StoredCheckpoint full = new CheckpointMerge(object, unsaved.table(), chain).run();
            if (full == null) {
                return;
            }
            store.checkpointIndex().replace(newest, full);
            journal.buildOn(full);
            store.storage().deleteSnapshot(newest.snapshot());
            files.prune();
        } catch (FaultToleranceException failure) {
            store.failed(object, failure);
        }
    }

    /**
     * Schedules the work that follows a file: comparing it with the live parts, and dropping the references to them. It
     * runs in short steps between calls. A long call ends it; the next checkpoint then completes the comparison.
     */
    private static void finishFileLater(CallJournal journal) {
        ObjectContext object = journal.object();
        var _ = object.store().writer().submit(() -> {
            BooleanSupplier step =
                    () -> object.isReady() && journal.forCheckpoint().finishFileStep();
            boolean continues = true;
            while (continues) {
                continues = BetweenCalls.runAhead(object, BetweenCalls.WAIT_NANOS, () -> journal.betweenCalls(step));
            }
        });
    }

    private void syncLoggedCheckpoint() {
        if (reason == CheckpointReason.ASKED || reason == CheckpointReason.RELEASED) {
            journal.awaitDurable(); // The requester relies on a durable state.
        } else {
            store.storage().hasten(object.log().last()); // Starts the fsync without waiting.
        }
    }

    // ---- failures

    /**
     * Handles an encoding that failed because another thread changed a collection without the lock. That thread may
     * have finished by now, so a retry can succeed.
     */
    private boolean retry(ConcurrentModificationException busy) {
        if (attempt < MAX_ATTEMPTS) {
            CheckpointTask next = new CheckpointTask(journal, triggers, pin, files, reason, evenIfUnchanged);
            next.attempt = attempt + 1;
            return next.tryRun();
        }
        StateCaptureException failure = new StateCaptureException(
                "No checkpoint of " + object
                        + " is written: another thread keeps changing a collection of its state. Change it in a"
                        + " @Checkpointed or @Journaled method, which a checkpoint waits for, or use one of"
                        + " java.util.concurrent",
                busy);
        object.metrics().failed(/* unwritten= */ 0);
        store.failed(object, failure);
        throw failure;
    }

    /** Leaves the changes for the next checkpoint. If a call is running, its end does that. */
    private void restoreChanges() {
        ChangedParts parts = takenChanges;
        if (parts != null) {
            List<Object> written =
                    encoded == null ? List.of() : encoded.encoding().written();
            if (!object.lock().atEndOfCall(() -> unsaved.fileFailed(parts, written))) {
                changeCount = Math.max(1, changeCount); // Until then, the object must not seem unchanged.
            }
        }
    }

    private IllegalStateException notReady() {
        return new IllegalStateException("No checkpoint of " + object + " is written: " + object.whyNotReady());
    }
}
