package dev.reknit.runtime.durable.shared;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.context.StagedParticipant;
import dev.reknit.runtime.durable.shared.VersionedStore.CommitUnknownException;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Represents one {@link SharedObject} in the transaction of an atomic call (a
 * {@linkplain dev.reknit.runtime.durable unit}). Usually all participants are in one SQL transaction, and each stages
 * an ordinary commit record. Only a transaction in another database needs two phases: the objects commit prepared
 * records, and any process that loads them asks that database for the outcome. Used by the thread of the object
 * transaction.
 *
 * <p>The object transaction calls {@link #prepare} and {@link #awaitPrepared} on all participants but the
 * <i>decider</i>, whose commit determines the outcome. It then calls {@link #decide} on the decider, and then {@link #finish} or {@link
 * #takeBack}. {@code recordWriter} writes only to memory; {@code rows.send()} passes the records of all objects of the
 * store to the database, once. There are three cases:
 *
 * <ul>
 *   <li>The store's own transaction has locked the rows. One object decides, and its {@code send} commits all.
 *   <li>The application's (<i>outer</i>) transaction has locked them, and decides. {@code send} only writes in it.
 *   <li>The store's transaction has locked them, but the application's decides. {@code send} commits prepared records,
 *       and the outcome is committed later in the background.
 * </ul>
 */
final class SharedParticipant implements RowParticipant {
    private final SharedObject object;
    private final SharedCall.Rows rows;
    /** The object's ordinary participant, which writes its records. */
    private final StagedParticipant recordWriter;

    /** Whether {@link #prepare} has found the third case. */
    private boolean isTwoPhase;
    /** Set by {@link #decide} if the database has not answered, and thrown by {@link #awaitDecision}. */
    private @Nullable CommitUnknownException unknownOutcome;

    private volatile boolean settled;

    SharedParticipant(SharedObject object, SharedCall.Rows rows, StagedParticipant recordWriter) {
        this.object = object;
        this.rows = rows;
        this.recordWriter = recordWriter;
        if (rows.transaction().outer() != null) {
            // As a writer, the application's transaction becomes the object transaction's decider.
            rows.transaction().willWrite();
        }
    }

    @Override
    public String name() {
        return recordWriter.name();
    }

    @Override
    public boolean isWrittenIn(OuterTransaction transaction) {
        return rows.transaction().outer() == transaction;
    }

    @Override
    public boolean hasCommitted() {
        return rows.transaction().hasCommitted();
    }

    private boolean sharesTransactionWith(Participant other) {
        return other instanceof SharedParticipant shared && shared.rows == rows;
    }

    /** Writes the object's record. A staged record commits with the decider; a prepared one awaits its outcome. */
    @Override
    public void prepare(AtomicUnit unit, Participant decider) {
        OuterTransaction outer = rows.transaction().outer(); // The application's, if it has locked the row.
        boolean commitsWithDecider = outer != null ? decider == outer : sharesTransactionWith(decider);
        if (commitsWithDecider) { // The first two cases of the class comment.
            recordWriter.stage(unit);
        } else if (outer == null && decider instanceof OuterTransaction) { // The third case.
            if (object.isRemovedByThisThread()) {
                throw new RefusedCallException(unit + " was rolled back: " + name() + " can be removed only by the"
                        + " transaction that has locked its row, but this call commits in two phases. Use the store's"
                        + " database at the level read committed, or remove the object after the call");
            }
            isTwoPhase = true;
            recordWriter.prepare(unit, decider);
        } else {
            throw refused(unit, decider);
        }
    }

    /**
     * Sends the prepared records to the database. The decider's row already exists, so a process that loads a prepared
     * record waits for the outcome.
     */
    @Override
    public void awaitPrepared(AtomicUnit unit) {
        try {
            // In the first case nothing is sent yet, since sending would commit. The decider does that.
            if (isTwoPhase || rows.transaction().outer() != null) {
                rows.send();
            }
        } catch (CommitUnknownException unprepared) {
            throw new StoreException(
                    unit + " was rolled back, because " + name() + " could not be prepared: " + unprepared.getMessage(),
                    null);
        }
    }

    /** Commits as the decider. If the database does not answer, {@link #awaitDecision} throws. */
    @Override
    public void decide(AtomicUnit unit, List<Participant> prepared) {
        for (Participant each : prepared) {
            if (!sharesTransactionWith(each)) {
                throw refused(unit, each);
            }
        }
        recordWriter.stage(unit);
        try {
            rows.send();
            finish(unit);
        } catch (CommitUnknownException unanswered) {
            unknownOutcome = unanswered;
        }
    }

    private RefusedCallException refused(AtomicUnit unit, Participant other) {
        return new RefusedCallException(
                unit + " was rolled back: it has changed " + name() + " of a shared store together"
                        + " with " + other.name()
                        + ", and the two have no transaction in common. Keep all objects in that shared"
                        + " store and obtain them by Checkpoints.get, or call the method in a transaction that writes a row"
                        + " through an AtomicDataSource");
    }

    @Override
    public void awaitDecision(AtomicUnit unit) {
        if (unknownOutcome != null) {
            throw unknownOutcome;
        }
    }

    @Override
    public void finish(AtomicUnit unit) {
        rows.committed();
        recordWriter.finish(unit);
        if (isTwoPhase) {
            object.commitLater(() -> settled = true);
        } else {
            settled = true;
        }
    }

    /** Returns whether the object will never ask the decider for the outcome again, even after a crash. */
    @Override
    public boolean isSettled() {
        return settled;
    }

    @Override
    public void takeBack(AtomicUnit unit) {
        recordWriter.takeBack(unit);
        rows.rollingBack();
    }

    /** Called if the outcome is unknown. The next use reloads the object, and so finds the outcome. */
    @Override
    public void doubt(AtomicUnit unit) {}
}
