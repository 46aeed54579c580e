package dev.reknit.runtime.durable.replica;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A temporary instance that executes the logged calls of a replicated object which the application has not constructed
 * in this process. It joins no store, so it never competes with an instance of the application. Not thread-safe.
 */
public final class StandIn {
    private static final ThreadLocal<@Nullable StandIn> CURRENT = new ThreadLocal<>();

    private final Identity identity;
    private final ReplicatedStore store;
    private final Environment environment;
    private @Nullable ReplicatedObject replica;
    private boolean selfContained = true;

    public StandIn(Identity identity, ReplicatedStore store, Environment environment) {
        this.identity = identity;
        this.store = store;
        this.environment = environment;
    }

    /**
     * Claims a newly constructed object if this thread is constructing it as a stand-in. Returns whether the object was
     * claimed.
     */
    public static boolean takes(Object self, DurableClass type) {
        StandIn current = CURRENT.get();
        if (current == null || current.replica != null || !current.identity.equals(type.identityIfAny(self))) {
            usesAnotherObject();
            return false;
        }
        current.replica = ReplicatedObject.construct(self, type, current.identity, current.store, current.environment);
        current.replica.removed(); // Rejects calls, so that the factory cannot reach the cluster through it.
        return true;
    }

    /** Notes that this thread's stand-in, if there is one, has constructed or called another durable object. */
    static void usesAnotherObject() {
        StandIn current = CURRENT.get();
        if (current != null) {
            current.selfContained = false;
        }
    }

    /**
     * Returns whether the construction involved no other durable object. A construction that involved one should not be
     * repeated.
     */
    public boolean isSelfContained() {
        return selfContained;
    }

    /**
     * Returns the state after the calls; null if an instance that the application constructs might compute a different
     * state.
     */
    public @Nullable Saved replay(Callable<?> construction, Saved saved) {
        return with(construction, constructed -> replay(constructed, saved));
    }

    /** Constructs the instance and runs one task on it. Returns null if the construction or the task fails. */
    public <T> @Nullable T with(Callable<?> construction, Function<ReplicatedObject, @Nullable T> task) {
        CURRENT.set(this);
        try {
            Object _ = construction.call();
            return replica == null ? null : task.apply(replica);
        } catch (Exception | LinkageError | VirtualMachineError | AssertionError failure) {
            return null; // The calls are kept, and an instance of the application reports the failure.
        } finally {
            CURRENT.remove();
            if (replica != null) {
                replica.close("was a temporary instance, which its constructor has published."
                        + " Publish it outside of the constructor, or set reknit.store."
                        + replica.type().store() + ".standIns = false");
            }
        }
    }

    private static @Nullable Saved replay(ReplicatedObject replica, Saved saved) {
        replica.load(saved.state());
        long index = saved.index();
        for (TimedCall each : saved.later()) {
            Throwable failure = replica.make(each.call(), each.millis()).failure();
            if (failure instanceof NullPointerException || failure instanceof LinkageError) {
                // The method may depend on something that the application sets up, and that a stand-in lacks.
                return null;
            }
            index = each.index();
        }
        return new Saved(replica.save(), index, List.of());
    }
}
