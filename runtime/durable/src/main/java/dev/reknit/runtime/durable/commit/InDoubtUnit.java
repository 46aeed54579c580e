package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.durable.Delivery;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.journal.UnitRecord.Kind;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a prepared unit whose decider did not answer, once that is back. Its objects reject changes until then.
 *
 * <p>The undo log ends with the call. So the objects are rolled back at once, and get their new state from an image if
 * the unit turns out to have committed. A deciding store has applied its own part, and commits it as soon as it resumes:
 * there the objects keep their new state. Used by one thread at a time.
 */
public final class InDoubtUnit {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Environment environment = Environment.current();
    private final AtomicUnit unit;
    private final Participant decides;
    private final List<StoreParticipant> stores = new ArrayList<>();
    private final List<Suspended> objects = new ArrayList<>();

    /** Keeps an object reachable, so that nobody constructs it again from the undecided log. */
    private record Suspended(
            DurableObject durable, Object self, @Nullable StateImage committed) {}

    private InDoubtUnit(AtomicUnit unit, Participant decides) {
        this.unit = unit;
        this.decides = decides;
    }

    /** As {@link LogParticipant#resolveLater}. */
    static boolean suspend(AtomicUnit unit, Participant decides, List<Participant> prepared) {
        InDoubtUnit created = new InDoubtUnit(unit, decides);
        if (!created.canAnswer() || !prepared.stream().allMatch(created::add)) {
            prepared.forEach(each -> each.doubt(unit));
            return false;
        }
        String why = "it is not known whether " + unit + " has committed. Try again when its database is back";
        created.objects.forEach(each -> each.durable.setInDoubt(why));
        created.stores.forEach(StoreParticipant::abandon);
        created.askLater();
        return decides instanceof OuterTransaction;
    }

    /** Throws for an object in doubt: the next one with its key would miss the outcome. */
    public static void checkReleasable(DurableObject durable) {
        if (durable.state() == ObjectState.IN_DOUBT) {
            throw new StoreException(durable + " cannot be released: " + durable.ending() + ".", null);
        }
    }

    private boolean canAnswer() {
        return decides instanceof OuterTransaction || (decides instanceof StoreParticipant store && !store.isClosed());
    }

    /** Returns false for a participant that only a restart can resolve. */
    private boolean add(Participant prepared) {
        if (!(prepared instanceof StoreParticipant store)) {
            return false;
        }
        for (DurableObject each : store.objects()) {
            Object self = each.object();
            if (self == null || each.replicas() != null) {
                return false;
            }
            try {
                StateImage image = decides instanceof OuterTransaction ? StateImage.of(self, each.types()) : null;
                objects.add(new Suspended(each, self, image));
            } catch (RuntimeException | OutOfMemoryError noImage) {
                return false;
            }
        }
        return stores.add(store);
    }

    private void askLater() {
        if (canAnswer() && !stores.stream().allMatch(StoreParticipant::isClosed)) {
            var unused = environment
                    .scheduler()
                    .schedule(PAUSE_NANOS, () -> IoThread.executor().execute(this::resolve));
        }
    }

    private void resolve() {
        try (Environment.Binding here = environment.bind()) {
            boolean isKept;
            try {
                isKept = ask();
            } catch (StoreException unreachable) {
                askLater();
                return;
            }
            stores.forEach(each -> each.tell(isKept ? Kind.FINISHED : Kind.DROPPED));
            objects.forEach(each -> resume(each, isKept));
            stores.forEach(each ->
                    environment.publish(new AtomicEvent.Settled(each.name(), unit.toString(), decides.name(), isKept)));
        }
    }

    private boolean ask() {
        for (StoreParticipant each : stores) {
            if (!each.isClosed()) {
                each.log().awaitDurable(each.position());
            }
        }
        Decider database = Deciders.of(environment).find(decides.name());
        if (database == null) {
            decides.awaitDecision(unit);
        }
        return database == null || database.isKept(unit.id());
    }

    private void resume(Suspended object, boolean isKept) {
        DurableObject durable = object.durable;
        durable.lock().lock();
        try {
            durable.setInDoubt(null);
            durable.origin().resolved();
            if (isKept && durable.state() == ObjectState.READY) {
                durable.unsaved().renewed();
                if (object.committed != null) {
                    object.committed.fill(object.self);
                    Settling.recovered(object.self);
                }
                durable.changedByUnit();
            }
            Delivery.of(durable).forEach(Delivery::begin);
        } catch (RuntimeException | Error failure) {
            durable.doubt("the outcome of " + unit + " could not be applied: " + failure + ". Restart the application");
        } finally {
            durable.lock().unlock();
        }
    }
}
