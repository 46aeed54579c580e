package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.journal.records.TransactionRecord.Kind;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Daemons;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finishes a two-phase commit whose outcome is unknown because its decider, a store or a database, did not answer.
 * Until the decider answers, the objects of the transaction (the {@linkplain dev.reknit.runtime.durable unit}) reject
 * changes.
 *
 * <p>The undo log ends with the call. So if a database decides, the objects are rolled back at once, and get their new
 * state from an in-memory copy if the object transaction turns out to have committed. A deciding store has applied its
 * own changes, and commits them as soon as it resumes, so the objects keep their new state.
 *
 * <p>{@link #suspend} starts a timer. At each expiry, {@link #resolve} asks the decider. Once that has answered,
 * {@link #apply} records the outcome in each store, and resumes the objects. Used by one thread at a time.
 */
public final class InDoubtTransaction {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Environment environment = Environment.current();
    private final AtomicUnit unit;
    private final Participant decider;
    private final List<StoreParticipant> stores = new ArrayList<>();
    private final List<Suspended> objects = new ArrayList<>();

    // The progress of resolve(), which is repeated after a failure. Applying the outcome to an object again would
    // overwrite later changes.
    private @Nullable Boolean outcome;
    private int recordedStores;
    private int resumedObjects;
    private int reportedStores;

    /**
     * An object of the in-doubt object transaction. This record keeps the object reachable, so that it is not recovered
     * again from a journal that lacks the object transaction's outcome.
     *
     * @param committedState the state to restore if the object transaction has committed; null if the object has not
     *     been rolled back
     */
    private record Suspended(
            CommitTarget target, Object self, @Nullable StateImage committedState) {
        ObjectContext context() {
            return target.calls().object();
        }
    }

    private InDoubtTransaction(AtomicUnit unit, Participant decider) {
        this.unit = unit;
        this.decider = decider;
    }

    /**
     * Suspends the objects of the prepared participants until the outcome is known, or closes them if only a restart
     * can resolve it. Returns whether the caller has to roll the object transaction back in memory meanwhile.
     */
    static boolean suspend(AtomicUnit unit, Participant decider, List<Participant> prepared) {
        InDoubtTransaction created = new InDoubtTransaction(unit, decider);
        boolean areAllAdded = created.canDeciderAnswer() && prepared.stream().allMatch(created::tryAdd);
        if (!areAllAdded) {
            prepared.forEach(each -> each.doubt(unit));
            return false;
        }
        String why = "it is not known whether " + unit + " has committed. Try again when its database is back";
        created.objects.forEach(each -> each.context().setInDoubt(why));
        created.stores.forEach(StoreParticipant::abandon);
        created.askLater();
        return decider instanceof OuterTransaction;
    }

    /** Throws if an object is in doubt, because the next object with its key would miss the outcome. */
    public static void checkReleasable(ObjectContext object) {
        if (object.state() == ObjectState.IN_DOUBT) {
            throw new StoreException(object + " cannot be released: " + object.whyNotReady() + ".", null);
        }
    }

    private boolean canDeciderAnswer() {
        return decider instanceof OuterTransaction || (decider instanceof StoreParticipant store && !store.isClosed());
    }

    /** Adds a prepared participant. Returns false if only a restart can resolve the participant. */
    private boolean tryAdd(Participant prepared) {
        if (!(prepared instanceof StoreParticipant store)) {
            return false;
        }
        for (CommitTarget target : store.objects()) {
            ObjectContext each = target.calls().object();
            Object self = each.object();
            if (self == null || each.hasReplicas()) {
                return false;
            }
            try {
                StateImage image = decider instanceof OuterTransaction ? StateImage.of(self, each.types()) : null;
                objects.add(new Suspended(target, self, image));
            } catch (RuntimeException | OutOfMemoryError noImage) {
                return false;
            }
        }
        stores.add(store);
        return true;
    }

    private boolean isResolvable() {
        return canDeciderAnswer() && !stores.stream().allMatch(StoreParticipant::isClosed);
    }

    private void askLater() {
        if (isResolvable()) {
            var _ = Daemons.schedule(
                    environment.scheduler(),
                    PAUSE_NANOS,
                    () -> IoThread.executor().execute(Daemons.supervised(this::resolve)));
        }
    }

    private void resolve() {
        try (Environment.Binding here = environment.bind()) {
            if (outcome == null) {
                try {
                    outcome = askWhetherCommitted();
                } catch (StoreException unreachable) {
                    askLater();
                    return;
                }
            }
            apply(outcome);
        } catch (RuntimeException | Error failure) {
            // Throwing makes Daemons.supervised repeat this method. The repetitions must not outlive the stores.
            if (isResolvable()) {
                throw failure;
            }
        }
    }

    private boolean askWhetherCommitted() {
        for (StoreParticipant each : stores) {
            if (!each.isClosed()) {
                each.log().awaitDurable(each.position());
            }
        }
        Decider database = Deciders.of(environment).find(decider.name());
        if (database != null) {
            return database.isCommitted(unit.id());
        }
        decider.awaitDecision(
                unit); // A store decides: the object transaction has committed once its record is durable.
        return true;
    }

    private void apply(boolean isCommitted) {
        for (; recordedStores < stores.size(); recordedStores++) {
            stores.get(recordedStores).appendOutcome(isCommitted ? Kind.FINISHED : Kind.DROPPED);
        }
        while (resumedObjects < objects.size()) {
            resume(objects.get(resumedObjects), isCommitted); // Advances resumedObjects.
        }
        for (; reportedStores < stores.size(); reportedStores++) {
            String store = stores.get(reportedStores).name();
            environment.publish(new AtomicEvent.Settled(store, unit.toString(), decider.name(), isCommitted));
        }
    }

    private void resume(Suspended suspended, boolean isCommitted) {
        ObjectContext object = suspended.context();
        object.lock().lock();
        resumedObjects++; // Only now, so that a failure to lock is repeated, but nothing after it.
        try {
            object.setInDoubt(/* why= */ null); // Accepts changes again.
            suspended.target.resolved();
            if (isCommitted && object.isReady()) {
                // The object was never notified of the committed record, so its next one must have the whole state.
                suspended.target.calls().forCommit().pending().replaced();
                if (suspended.committedState != null) {
                    suspended.committedState.fill(suspended.self);
                    AfterRecoveryStep.recovered(suspended.self);
                }
                suspended.target.changedByTransaction();
            }
            object.extensions().forEach(ObjectExtension::resumed);
        } catch (RuntimeException | Error failure) {
            object.fenceAndClose(
                    "the outcome of " + unit + " could not be applied: " + failure + ". Restart the application");
        } finally {
            object.lock().unlock();
        }
    }
}
