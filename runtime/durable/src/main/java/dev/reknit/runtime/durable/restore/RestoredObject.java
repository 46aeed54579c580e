package dev.reknit.runtime.durable.restore;

import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.commit.CheckpointAppender;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.history.PastState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.Recovery;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.journal.ReplayListener;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * One object in a {@link LiveRestore}. The restore holds the object's lock, and calls these methods in the order of
 * their declaration.
 */
final class RestoredObject implements ReplayListener {
    private final DurableObject durable;
    private final Object self;
    private final UnsavedState unsaved;
    private final List<Runnable> outboxRefills = new ArrayList<>();

    /** The state before the restore, to which {@link #rollBack} returns. */
    private @Nullable EncodedCheckpoint present;

    /** The restored state; null before {@link #prepare}. */
    private @Nullable EncodedCheckpoint past;

    /** The journal position of the state that was appended last. */
    private long position;

    RestoredObject(DurableObject durable) {
        this.durable = durable;
        this.self = Objects.requireNonNull(durable.object());
        this.unsaved = durable.unsaved();
    }

    /** Writes the whole current state to the journal, so that the restore can be undone. */
    void savePresent() {
        EncodedCheckpoint encoded = encodeWholeState();
        try {
            position = CheckpointAppender.append(durable.context(), encoded, /* ofTransaction= */ false);
        } catch (Throwable failure) {
            unsaved.recordFailed(encoded);
            throw failure;
        }
        durable.calls().appended(encoded, position);
        present = encoded;
        OutboxFields.of(durable.type())
                .forEach(self, (outbox, field) -> outbox.queues().forEach(this::preserveMessages));
    }

    private EncodedCheckpoint encodeWholeState() {
        unsaved.pending().replaced(); // Every part counts as changed.
        return durable.calls().encode();
    }

    /**
     * Preserves the current messages of an outbox: delivered ones are not sent again, and pending ones are not lost.
     */
    private <T> void preserveMessages(Queue<T> messages) {
        List<T> now = List.copyOf(messages);
        outboxRefills.add(() -> {
            messages.clear();
            messages.addAll(now);
        });
    }

    /**
     * Loads an earlier state. Holds the monitor, since replayed calls may take it, and no other thread may run between
     * them.
     */
    void become(PastState state) {
        CheckpointHeader header = Objects.requireNonNull(state.header());
        GraphDecoding decoding = new GraphDecoding(durable.context().types());
        state.values(decoding::record);
        synchronized (self) {
            decoding.fill(self, header.root());
            checkLosses(decoding.loader());
            durable.journal()
                    .replay(self, state::calls, header.hash(), durable.context().types(), decoding::find, this);
            outboxRefills.forEach(Runnable::run);
            runAfterRecovery();
        }
    }

    /**
     * Runs the {@code @AfterRecovery} methods. As in a recovery, journaled calls are rejected: their records would
     * precede the state that they ran on.
     */
    private void runAfterRecovery() {
        durable.journal().close("it is being restored");
        try {
            AfterRecoveryStep.recovered(self);
        } finally {
            durable.journal().open();
        }
    }

    /** Writes the restored state, which takes effect once its transaction is in the journal. */
    TransactionRecord.Part prepare() {
        EncodedCheckpoint encoded = encodeWholeState();
        past = encoded;
        position = CheckpointAppender.append(durable.context(), encoded, /* ofTransaction= */ true);
        return new TransactionRecord.Part(durable.log().number(), position);
    }

    /** Completes the restore, once its transaction is in the journal. */
    void keep() {
        durable.calls().appended(Objects.requireNonNull(past), position);
        durable.checkpointer().changedByTransaction();
    }

    /**
     * Rolls back to the state before the restore. If that fails too, the object is closed; the journal still has that
     * state.
     */
    void rollBack(Throwable why) {
        try {
            if (past != null) {
                unsaved.recordFailed(past);
            }
            EncodedCheckpoint encoded = Objects.requireNonNull(present);
            GraphDecoding decoding = new GraphDecoding(durable.context().types());
            encoded.records().forEach(decoding::record);
            decoding.fill(self, encoded.root());
            runAfterRecovery();
            unsaved.pending().replaced(); // Every part counts as changed.
        } catch (RuntimeException | Error also) {
            why.addSuppressed(also);
            durable.context()
                    .fenceAndClose("its restore has failed halfway. Restart the application to recover the state from"
                            + " before the restore");
        }
    }

    @Override
    public void progress(long done) {}

    @Override
    public void argumentsRead(ObjectLoader loader) {
        checkLosses(loader);
    }

    private void checkLosses(ObjectLoader loader) {
        new DataLoss(durable.type(), durable.store().environment()).check(loader, /* failure= */ null);
    }

    @Override
    public void diverged(long at, String method) {
        durable.store()
                .environment()
                .publish(new RecoveryEvent.Diverged(
                        durable.toString(), durable.store().toString(), at, method));
        if (durable.type().onDivergence() == OnDivergence.REFUSE) {
            throw new StoreException(
                    method + " of " + durable + ", at position " + at
                            + " of the journal, diverges from the original call. Choose a checkpoint",
                    null);
        }
    }

    @Override
    public void uncompared(long at, String method) {
        Recovery.reportUncompared(durable.context(), at, method);
    }

    /** Unlike a recovery, a restore skips no call that fails in the replay. */
    @Override
    public boolean isGivenUp(long at) {
        return false;
    }

    @Override
    public void givenUp(long at, String method, Throwable failure) {}
}
