package dev.reknit.runtime.durable.replica;

import dev.reknit.Redundant;
import dev.reknit.Standby;
import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.ReplicaEvent;
import dev.reknit.runtime.durable.commands.CommandJournal;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.NewObject;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.read.ValueCopier;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.redundancy.ReplicaPool;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The replicas behind one proxy: which is the primary, and how the others get its state.
 *
 * <p><b>Idea.</b> The store knows one durable object. Its {@link DurableObject} is a <i>place</i> with the lock, the
 * journal and the checkpoint triggers, which the primary occupies and the proxy shares. So policies, lock and journal
 * act once for each call, on the proxy, and a {@link ReplicaCall} delegates only the body: nothing is written before
 * the replicas have decided. Each standby has a place that never writes. At a failover two replicas swap places, and
 * the journal continues. {@code replica.apart(task)} runs a task under the lock of the replica's place, and outside of
 * the caller's scope.
 *
 * <p>Hot standbys are replicated state machines [1]; warm and cold ones are backups that recovery brings up to date
 * [2]. A hot one falls behind when it fails, or when the primary changes in a way that cannot be repeated. It then gets
 * a copy of the state: at once for a vote, otherwise after enough calls that the amortized cost of copying is constant.
 *
 * <p>Guarded by the lock of the proxy, except for {@link #call} and {@link #loadWarmStandbys}.
 *
 * <ol>
 *   <li>Schneider, <cite>Implementing fault-tolerant services using the state machine approach</cite>, ACM Computing
 *       Surveys 22(4), 1990.
 *   <li>Budhiraja, Marzullo, Schneider, Toueg, <cite>The primary-backup approach</cite>, in Distributed Systems, 1993.
 * </ol>
 */
public final class ReplicaSet implements ObjectExtension {
    /** The number of bytes of a copy of the state that each later call amortizes. */
    private static final long COPIED_BYTES_PER_CALL = 2 << 10;

    /** The limit of {@link #isLarge}, for the sum of numbered parts, journaled calls and changes. */
    private static final long MAX_CHEAP_PARTS_AND_CALLS = 1_000;

    private static final String STANDBY =
            "this replica is a standby. Call the object that new has returned; do not hand out this, or lambdas that use it";

    private final Object proxy;
    private final List<Replica> all;
    /** Whether the standbys are hot, warm or cold. */
    private final Standby standbyKind;

    private final boolean votes;
    private final ReplicaPool pool;
    /** The lock of the proxy, which is also that of the primary's place. */
    private final InstanceLock lock;

    private volatile Replica primary;

    /**
     * The initial state, as the constructor left it. This field and the copier are null until the replicas have been
     * assigned their places.
     */
    private @Nullable StateImage initialState;

    private @Nullable ValueCopier copier;

    /** Null between calls. */
    private @Nullable ReplicaCall runningCall;

    /**
     * The last atomic call that has changed the primary, as {@link ReplicaCall} notes it. While that call runs, {@link
     * ReplicaAlignment} prevents a failover.
     */
    private @Nullable HeldLocks changedBy;

    /**
     * The part of the last copy's cost that later calls have not amortized yet. {@link #takeImage} sets it, and each
     * call lowers it.
     */
    private long unamortizedBytes;

    public ReplicaSet(Object proxy, List<Replica> all, Redundant annotation, ReplicaPool pool) {
        this.proxy = proxy;
        this.all = all;
        this.standbyKind = annotation.standby();
        this.votes = annotation.strategy() == Strategy.VOTE;
        this.pool = pool;
        this.primary = all.get(0);
        this.lock = InstanceLock.of(primary.self());
    }

    /**
     * Assigns each replica its place, and copies the initial state of the first replica to the others.
     *
     * @throws IllegalStateException if the replicas share a mutable object
     */
    public void begin(DurableObject durable) {
        ((Tracked) proxy).reknit$lock(lock);
        durable.context().replicatedBehind(this::proxy);
        durable.context().extend(this);
        primary.occupy(durable);
        copier = new ValueCopier(durable.context().types());
        initialState = takeImage(primary);
        for (Replica each : standbys()) {
            each.occupy(newStandbyPlace(durable, each.self()));
            each.apart(() -> ensureOwnState(each));
        }
    }

    /** Returns the replica set of an object; null if the object has no replicas in this process. */
    public static @Nullable ReplicaSet of(Object object) {
        DurableObject durable = DurableObject.of(object);
        return durable == null ? null : durable.context().extension(ReplicaSet.class);
    }

    private static DurableObject newStandbyPlace(DurableObject primary, Object replica) {
        ObjectContext context = primary.context();
        DurableObject standby = new DurableObject(
                new NewObject(replica, context.type(), context.identity()),
                primary.store(),
                _ -> context.types(),
                CommandJournal::new);
        standby.standBy(primary, STANDBY);
        return standby;
    }

    /** Gives a standby its own copy of the initial state, unless it has an equal one that shares no mutable object. */
    private void ensureOwnState(Replica replica) {
        StateTypes types = durable().context().types();
        if (takeImage(replica).isSame(initialState())
                && StateImage.shared(primary.self(), replica.self(), types) == null) {
            return;
        }
        initialState().fill(replica.self());
        Object shared = StateImage.shared(primary.self(), replica.self(), types);
        if (shared != null) {
            throw new IllegalStateException("The replicas of " + durable() + " have one "
                    + shared.getClass().getSimpleName()
                    + " in common, which each of them would change. Copy the argument in the constructor,"
                    + " or mark the field @Ephemeral");
        }
    }

    /**
     * Prepares the standbys once the primary is recovered.
     *
     * @param wasLoaded whether the primary has loaded a saved state
     */
    @Override
    public void recovered(boolean wasLoaded) {
        loadWarmStandbys();
        if (isHot()) {
            // The standbys still have the initial state, so they need a copy only if the primary has another.
            StateImage image = wasLoaded || durable().unsaved().hasDiverged() ? takeImage(primary) : null;
            durable().unsaved().markInSync();
            for (Replica each : standbys()) {
                if (image == null) {
                    each.beginInSync();
                } else {
                    loadOrReport(each, () -> each.load(image));
                }
            }
        }
    }

    @Override
    public void checkpointed() {
        loadWarmStandbys();
    }

    /**
     * Loads the newest checkpoint into the warm standbys, while calls continue. Called by the thread that has written
     * the checkpoint.
     */
    public void loadWarmStandbys() {
        if (standbyKind != Standby.WARM) {
            return;
        }
        for (int i = 0; i < all.size(); i++) {
            Replica replica = all.get(i);
            DurableObject place = replica.place();
            // Skip the primary, whose place has the proxy's lock, and any standby that is busy.
            if (place.lock() != lock && place.lock().tryLock()) {
                try {
                    if (replica.place() == place) { // No failover has swapped the places meanwhile.
                        loadOrReport(replica, () -> replica.apart(() -> replica.loadCheckpoint(initialState())));
                    }
                } finally {
                    place.lock().unlock();
                }
            }
        }
    }

    /**
     * Runs a task that loads state into a standby, and reports a failure. Loading is then retried when the standby is
     * needed.
     */
    private void loadOrReport(Replica replica, Runnable loading) {
        try {
            loading.run();
        } catch (RuntimeException failure) {
            environment()
                    .publish(new ReplicaEvent.Behind(
                            pool.site(),
                            replica.place().toString(),
                            RuntimeCode.REPLICA_LOAD_FAILED
                                    .with(pool.name(replica.number()), failure)
                                    .text()));
        }
    }

    // ---- calls

    /** Executes a call of the proxy. Read-only and private methods arrive without its lock. */
    public @Nullable Object call(ReplicaMethod method, @Nullable Object[] arguments) throws Throwable {
        if (method.isOfObject()) {
            return invoke(primary, method, arguments);
        }
        UndoLog log = UndoLog.current();
        if (log != null && lock.isHeldByCurrentThread()) {
            return callInScope(method, arguments, log);
        }
        Scope scope = method.attempts().open(proxy, null);
        Object result;
        try {
            result = callInScope(method, arguments, scope.log());
        } catch (Throwable failure) {
            scope.failed(failure);
            throw failure;
        }
        scope.succeeded();
        return result;
    }

    private @Nullable Object callInScope(ReplicaMethod method, @Nullable Object[] arguments, @Nullable UndoLog log)
            throws Throwable {
        // Only the primary runs a call that has no undo log, or that arrives while the object is not ready, as in
        // recovery.
        if (log == null || durable().context().state() != ObjectState.READY) {
            return invoke(primary, method, arguments);
        }
        // A replica has called the proxy. Only the primary may, and its nested call is not replicated separately.
        if (runningCall != null) {
            runningCall.reentered();
            return invoke(primary, method, arguments);
        }
        ReplicaCall call = new ReplicaCall(this, method, arguments, log);
        runningCall = call;
        unamortizedBytes -= COPIED_BYTES_PER_CALL;
        try {
            return call.run();
        } finally {
            runningCall = null;
        }
    }

    /**
     * Runs the method body on one replica. An argument that is the proxy is replaced by the replica, and a result that
     * is the replica is replaced by the proxy.
     */
    @Nullable
    Object invoke(Replica replica, ReplicaMethod method, @Nullable Object[] arguments) throws Throwable {
        @Nullable Object[] passed = arguments.clone();
        for (int i = 0; i < passed.length; i++) {
            passed[i] = passed[i] == proxy ? replica.self() : passed[i];
        }
        Object result = method.body().invoke(replica.self(), passed);
        return result == replica.self() ? proxy : result;
    }

    /** Swaps the places of the primary and a standby. The caller holds the locks of both. */
    void exchange(Replica next) {
        DurableObject primaryPlace = primary.place();
        primaryPlace.exchange(next.place());
        primary.occupy(next.place());
        next.occupy(primaryPlace);
        primary = next;
    }

    // ---- state

    /** Marks hot standbys as behind if they or the primary have changed outside of the repeated calls. */
    void findStrays() {
        boolean primaryDiverged = durable().unsaved().hasDiverged();
        for (Replica each : all) {
            if (each != primary && each.isInSync() && (primaryDiverged || hasDiverged(each.place()))) {
                each.fallBehind();
            }
        }
    }

    private static boolean hasDiverged(DurableObject place) {
        place.lock().lock();
        try {
            return place.unsaved().hasDiverged();
        } finally {
            place.lock().unlock();
        }
    }

    /**
     * Returns whether copying the state or replaying the journal is expensive. A failover then skips the replicas that
     * the pool has ejected for their failures, if a majority has already failed alike.
     */
    boolean isLarge() {
        return durable().unsaved().table().last()
                        + durable().journal().calls()
                        + durable().context().metrics().changes()
                > MAX_CHEAP_PARTS_AND_CALLS;
    }

    /** Returns whether the calls since the last copy of the state have amortized it. A vote always gets its copy. */
    boolean isCopyAffordable() {
        return votes || unamortizedBytes <= 0;
    }

    /**
     * Returns a copy of the state of a replica, and of values that may refer to that state. Later calls have to
     * amortize this copy.
     */
    StateImage takeImage(Replica replica, @Nullable Object... values) {
        StateImage[] taken = new StateImage[1];
        replica.apart(() -> taken[0] =
                StateImage.of(replica.self(), replica.place().context().types(), values));
        unamortizedBytes = taken[0].bytes();
        return taken[0];
    }

    StateImage initialState() {
        return Objects.requireNonNull(initialState);
    }

    ValueCopier copier() {
        return Objects.requireNonNull(copier);
    }

    @Nullable
    HeldLocks changedBy() {
        return changedBy;
    }

    void noteChangedBy(@Nullable HeldLocks transaction) {
        changedBy = transaction;
    }

    public Object proxy() {
        return proxy;
    }

    public Replica primary() {
        return primary;
    }

    /** Returns the standbys, starting with the one after the primary. */
    public List<Replica> standbys() {
        List<Replica> others = new ArrayList<>(all.size());
        for (int i = 1; i < all.size(); i++) {
            others.add(all.get((primary.number() + i) % all.size()));
        }
        return others;
    }

    int size() {
        return all.size();
    }

    /** Returns the primary's place, which is the one that the store knows. */
    DurableObject durable() {
        return primary.place();
    }

    Environment environment() {
        return durable().store().environment();
    }

    ReplicaPool pool() {
        return pool;
    }

    boolean isHot() {
        return standbyKind == Standby.HOT;
    }

    boolean votes() {
        return votes;
    }
}
