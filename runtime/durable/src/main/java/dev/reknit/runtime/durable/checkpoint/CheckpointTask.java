package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.FaultToleranceException;
import dev.reknit.LockTimeoutException;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.CheckpointStatus;
import dev.reknit.runtime.durable.changes.ChangedParts;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
import dev.reknit.runtime.durable.commit.RedoJournal;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.replica.ReplicaSet;
import dev.reknit.runtime.encoding.GraphEncoding;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotOutput;
import dev.reknit.runtime.time.Clock;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes one checkpoint of an object: takes its state into memory while calls have to wait, then writes that while they go on. Run by
 * the thread of the store that writes checkpoints, so that there is one at a time.
 */
public final class CheckpointTask {
    /** If so many increments could not be merged with the full checkpoint below them, a new one is made of the object. */
    private static final int MOST_INCREMENTS = 256;

    private static final long LONGEST_CLOSING_SECONDS = 5;

    /** If a collection was changed while it was read so many times, one is not written. */
    private static final int MOST_ATTEMPTS = 5;

    private final int attempt;
    private final DurableObject durable;
    private Object self;
    private final CheckpointReason reason;
    private final boolean needed;
    private final DurableStore store;
    private final Clock clock;

    private final EncodedRecords records = new EncodedRecords();
    private long changes;
    private long position;
    private long pauseNanos;
    private boolean isLogged;
    /** Whether nothing in it may still be taken back; otherwise those before it stay. */
    private boolean settled;

    private UnsavedState unsaved;
    private @Nullable StoredCheckpoint base;

    /** What it has to have; null until that was taken. */
    private @Nullable ChangedParts changed;

    private List<Object> written = List.of();
    private @Nullable CheckpointHeader header;

    /**
     * Creates a task.
     *
     * @param self the object, which must stay until it is written
     * @param needed whether to write one even if nothing was changed since the last
     */
    public CheckpointTask(DurableObject durable, Object self, CheckpointReason reason, boolean needed) {
        this(durable, self, reason, needed, 1);
    }

    private CheckpointTask(DurableObject durable, Object self, CheckpointReason reason, boolean needed, int attempt) {
        this.attempt = attempt;
        this.durable = durable;
        this.self = self;
        this.reason = reason;
        this.needed = needed;
        this.store = durable.store();
        this.unsaved = durable.unsaved();
        this.clock = store.environment().clock();
    }

    /**
     * Writes it. If that fails, the checkpoints before are as they were, and the next one has what was to be in this.
     *
     * @throws IllegalStateException if the object's saved state was not recovered, so that a checkpoint would take its place
     * @throws dev.reknit.StateCaptureException if there is something that cannot be saved
     * @throws dev.reknit.runtime.store.StoreException if it cannot be written
     */
    public void run() {
        if (durable.state() != ObjectState.READY) {
            checkHandedOver();
            return;
        }
        if (!needed
                && durable.measures().changes() == 0
                && !unsaved.mayHaveChanged()
                && !unsaved.reflected().findsAny(isLast())) {
            return;
        }
        long start = clock.nanoTime();
        if (!waitForCalls()) {
            throw busy();
        }
        if (durable.state() != ObjectState.READY) { // The call that was waited for may have closed it.
            durable.lock().unlock();
            checkHandedOver();
            return;
        }
        try {
            if (take()) {
                Snapshot snapshot = store.store().writeSnapshot(position, this::write);
                keep(snapshot, clock.nanoTime() - start);
                if (reason != CheckpointReason.SHUTDOWN) {
                    var unused = store.submit(durable::lookAgain);
                    ReplicaSet replicas = durable.replicas();
                    if (replicas != null) {
                        replicas.ship();
                    }
                }
            } else if (isLogged && (reason == CheckpointReason.ASKED || reason == CheckpointReason.RELEASED)) {
                store.store().awaitDurable(durable.log().last());
            } else if (isLogged) {
                store.store().hasten(durable.log().last());
            }
        } catch (ConcurrentModificationException busy) {
            putBack();
            durable.measures().putBack(changes);
            again(busy);
        } catch (Throwable failure) {
            putBack();
            durable.measures().failed(changes);
            store.failed(durable, failure);
            throw failure;
        }
    }

    private boolean isLast() {
        return reason == CheckpointReason.SHUTDOWN || reason == CheckpointReason.RELEASED;
    }

    /** Only who has asked, or has no other chance, is told. Others try again when the object is changed, or after a while. */
    private RuntimeException busy() {
        if (reason != CheckpointReason.SHUTDOWN) {
            return new LockTimeoutException("No checkpoint of " + durable
                    + " is written: an @Atomic method that holds it has not finished in time. Do not wait for a"
                    + " checkpoint in it; if it needs the time, raise its lockTimeout");
        }
        IllegalStateException busy = new IllegalStateException(
                "No checkpoint of " + durable + " is written at shutdown: a call on it is still running after "
                        + LONGEST_CLOSING_SECONDS + " s. Journaled calls are durable");
        store.failed(durable, busy);
        return busy;
    }

    /** Another thread has changed a collection while it was read, without a call that this could wait for. It may have ended by now. */
    private void again(ConcurrentModificationException busy) {
        if (attempt < MOST_ATTEMPTS) {
            new CheckpointTask(durable, self, reason, needed, attempt + 1).run();
            return;
        }
        StateCaptureException failure = new StateCaptureException(
                "No checkpoint of " + durable
                        + " is written: another thread keeps changing a collection of its state. Change it in a"
                        + " @Checkpointed or @Journaled method, which a checkpoint waits for, or use one of"
                        + " java.util.concurrent",
                busy);
        durable.measures().failed(0);
        if (reason != CheckpointReason.LEFT_ALONE) { // It is not, and is asked again when it is.
            store.failed(durable, failure);
        }
        throw failure;
    }

    /** Throws for an object that is not ready, unless a handover has saved it since the request. */
    private void checkHandedOver() {
        if (!durable.origin().comesBack()
                || durable.state() != ObjectState.CLOSED
                || store.store().failure() != null) {
            throw new IllegalStateException("No checkpoint of " + durable + " is written: " + durable.ending());
        }
    }

    /**
     * What calls have to wait for.
     *
     * @return false if there is nothing to write
     */
    private boolean take() {
        long start = clock.nanoTime();
        try {
            // Another replica may have become the primary.
            self = Objects.requireNonNull(durable.object());
            unsaved = durable.unsaved();
            isLogged = LogCheckpoint.replacesFile(durable, reason, needed) && LogCheckpoint.write(durable, isLast());
            return !isLogged && unsaved.unmarked().read(this::takeChanges);
        } finally {
            pauseNanos = clock.nanoTime() - start;
            durable.lock().unlock();
        }
    }

    private boolean takeChanges() {
        store.store().hasten(durable.log().last()); // It is written while the state is encoded.
        RedoJournal effects = durable.effects();
        boolean logsFirst =
                effects != null && effects.backsFiles() && store.store().failure() == null;
        if (!unsaved.look(isLast(), logsFirst) && !needed && durable.measures().changes() == 0) {
            return false;
        }
        if (effects != null && logsFirst) {
            position = effects.flushForFile();
        }
        ObjectLog journal = durable.log();
        changes = durable.measures().takeChanges();
        ChangedParts taken = unsaved.take();
        changed = taken;
        settled = durable.isSettled();
        durable.triggers().taken();
        durable.takenBackParts().checkpointTaken();
        base = mayBuildOn(durable.base(), taken);
        EncodedCheckpoint encoded = encode(taken, logsFirst);
        durable.referred().save(false);
        long root = encoded.root();
        if (!logsFirst) {
            position = store.store().isArchived() && store.store().failure() == null
                    ? CheckpointAppender.appendCopy(durable, encoded)
                    : Math.max(journal.last(), store.store().durable());
        }
        header = new CheckpointHeader(
                durable.identity(),
                journal.number(),
                journal.hash(),
                root,
                base == null ? 0 : base.snapshot().number(),
                reason == CheckpointReason.SHUTDOWN,
                store.failureHistory().failures(),
                store.failureHistory().millis());
        journal.cut();
        return true;
    }

    /** Takes the lock, if it can. At the end of the program it waits not for ever: a call may be under way that waits for the end itself, as one that has called {@code System.exit} does. */
    private boolean waitForCalls() {
        if (reason != CheckpointReason.SHUTDOWN) {
            return durable.lock().await();
        }
        try {
            return durable.lock().tryLock(LONGEST_CLOSING_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException impossible) {
            throw new AssertionError("the thread that writes checkpoints was interrupted", impossible);
        }
    }

    private @Nullable StoredCheckpoint mayBuildOn(@Nullable StoredCheckpoint last, ChangedParts taken) {
        List<StoredCheckpoint> chain = last == null || !taken.isKnown()
                ? null
                : store.checkpointIndex().chain(last);
        return chain == null || chain.size() > MOST_INCREMENTS ? null : last;
    }

    private EncodedCheckpoint encode(ChangedParts taken, boolean isInLog) {
        long lastLogged = unsaved.table().last();
        GraphEncoding encoding = GraphEncoding.forFile(unsaved.table(), records, base == null, durable.lock());
        written = encoding.written();
        long root = encoding.root(self);
        if (base != null) {
            taken.writeTo(encoding, true);
        }
        encoding.finish();
        if (base == null) {
            unsaved.volume().stateBytes(records.bytes());
        }
        if (isInLog) {
            unsaved.takenAfterLog(written, encoding.look(records.objects()), lastLogged);
        } else {
            unsaved.taken(written, encoding.look(records.objects()), base == null);
        }
        return new EncodedCheckpoint(records, encoding).finished(root, base == null ? 0 : base.position());
    }

    private void write(SnapshotOutput output) {
        long unused = output.add(CheckpointHeader.TYPE, Objects.requireNonNull(header)::write);
        records.forEach((type, bytes) -> {
            long alsoUnused = output.add(type, to -> to.put(bytes));
        });
    }

    private void keep(Snapshot snapshot, long tookNanos) {
        StoredCheckpoint generation = new StoredCheckpoint(snapshot, Objects.requireNonNull(header));
        store.written(generation); // First: a standby looks there for all that counts as saved.
        unsaved.written(position);
        durable.buildOn(generation);
        durable.triggers().cost(tookNanos);
        CheckpointStatus.Written written = new CheckpointStatus.Written(
                snapshot.number(), snapshot.created(), base == null, snapshot.bytes(), pauseNanos, tookNanos, position);
        durable.measures().written(written);

        if (settled) {
            store.prune(durable);
            merge(generation);
        }
        enter(generation, () -> tell(written));
    }

    /**
     * Has the log say which checkpoints there are. If somebody is told then that the newest is safe, so has that to be.
     *
     * @param meanwhile is done while it is written
     */
    private void enter(StoredCheckpoint newest, Runnable meanwhile) {
        long entry = store.enter(durable, newest.header().number());
        boolean awaited = reason == CheckpointReason.ASKED;
        if (awaited) {
            store.store().hasten(entry);
        }
        meanwhile.run();
        if (awaited) {
            store.store().awaitDurable(entry);
        }
        durable.hold().saved();
    }

    private void tell(CheckpointStatus.Written written) {
        if (store.environment().wants(CheckpointEvent.Written.class)) {
            store.environment()
                    .publish(new CheckpointEvent.Written(
                            durable.toString(),
                            store.toString(),
                            reason.name(),
                            written.full(),
                            written.bytes(),
                            written.pauseNanos(),
                            written.tookNanos(),
                            durable.measures().longestPauseNanos()));
        }
    }

    /** If that fails, the checkpoints are good all the same, and the next one tries again. */
    private void merge(StoredCheckpoint newest) {
        List<StoredCheckpoint> chain = store.checkpointIndex().chain(newest);
        if (chain == null || !CheckpointMerge.isDue(chain)) {
            return;
        }
        try {
            StoredCheckpoint full = new CheckpointMerge(durable, unsaved.table(), chain).run();
            store.checkpointIndex().replace(newest, full);
            durable.buildOn(full);
            store.store().deleteSnapshot(newest.snapshot());
            store.prune(durable);
        } catch (FaultToleranceException failure) {
            store.failed(durable, failure);
        }
    }

    /** For the next one. At the end of the program a call may go on for ever; there is no next one then. */
    private void putBack() {
        ChangedParts taken = changed;
        if (taken == null) {
            return;
        }
        if (reason != CheckpointReason.SHUTDOWN) {
            durable.lock().lock();
        } else if (!waitForCalls()) {
            durable.close();
            return;
        }
        try {
            unsaved.putBack(taken, written);
        } finally {
            durable.lock().unlock();
        }
    }
}
