package dev.reknit.runtime.redundancy;

import dev.reknit.Strategy;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedField;
import dev.reknit.runtime.redundancy.Rotation.Slot;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.view.PoolView;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The pool behind a redundant field of one object. It receives the calls of the field's proxy, and holds what they
 * share. Thread-safe.
 *
 * <ul>
 *   <li>The {@link Roster} lists the <i>members</i>: the instances that the field's {@link Source} has supplied.
 *   <li>The {@link GroupHealth} knows which members are fit, from calls and from the {@link Prober}.
 *   <li>The {@link Routing} has the operator's drains and preference.
 *   <li>The {@link Rotation} is computed from these three. It has a {@link Slot} for each member that first attempts
 *       go to, and is <i>valid</i> until the health, the routing or the settings change.
 * </ul>
 *
 * <p>A <i>direct call</i> is made by the generated proxy, {@link PoolProxy}, without allocation. It takes a member from
 * {@link #first}, and ends with {@link #succeeded}, or with {@link #resume} if the member fails. Every other call is a
 * {@link PoolCall}, and begins at {@link #call}.
 */
final class Group implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};

    private final RedundantField field;
    private final @Nullable Object owner;
    /** The round-robin counter. */
    private final AtomicInteger turns;

    private final Routing routing = new Routing();
    private final Prober prober = new Prober(this);
    private volatile @Nullable GroupHealth health;
    private volatile @Nullable Roster roster;

    /** The discovery source of the members; null unless the roster comes from discovery. */
    private volatile @Nullable Members<?> discovery;

    /** Keeps the stateful members of a vote in the same state; null until a vote needs it. */
    private @Nullable Lockstep lockstep;

    /**
     * The cached rotation. The field need not be volatile, because a rotation is immutable and every call checks that
     * the cached rotation is still valid before using it.
     */
    private @Nullable Rotation rotation;

    Group(RedundantField field, @Nullable Object owner) {
        this.field = field;
        this.owner = owner;
        this.turns = new AtomicInteger(field.firstTurn());
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] passed) throws Throwable {
        Object[] arguments = passed == null ? NO_ARGUMENTS : passed;
        return method.getDeclaringClass() == Object.class
                ? invokeObjectMethod(proxy, method, arguments)
                : call(method, arguments);
    }

    private Object invokeObjectMethod(Object proxy, Method method, @Nullable Object[] arguments) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> toString();
        };
    }

    /** Calls a method of the interface. */
    @Nullable
    Object call(Method method, @Nullable Object[] arguments) throws Throwable {
        FieldPlan plan = plan();
        FieldPlan.Target target = plan.target(method);
        SystemTime.resume(); // A call ends any pause of the runtime's background tasks.
        if (target.path().deferred() == null) {
            return new PoolCall(new Failover(this, plan, target, arguments)).call();
        }
        return target.path().defer(() -> {
            FieldPlan latest = plan();
            return new PoolCall(new Failover(this, latest, latest.target(method), arguments));
        });
    }

    // ---- Direct calls

    /** Picks the member for a direct call; returns null if the call needs a {@link PoolCall}. */
    @Nullable
    Slot first() {
        SystemTime.resume();
        Rotation known = rotation;
        if (known == null || !known.hasConstantSource()) {
            return firstOfSource();
        }
        // The members cannot change, so the source need not be read. A simple rotation is valid, and has no member on
        // trial, no counted member and no budget, which leaves nothing for acquireForDirectCall to do.
        if (known.isSimple()) {
            return known.next(turns);
        }
        return known.isValid() ? acquireForDirectCall(known, known.pick(turn(known.strategy()))) : firstOfSource();
    }

    /** Like {@link #first}, but reads the source, because its members may have changed or the rotation is outdated. */
    private @Nullable Slot firstOfSource() {
        FieldPlan plan = plan();
        if (!plan.isDirect()) {
            // The settings need more than a plain call of one member, such as a timeout or weights.
            return null;
        }
        Object sourceValue = plan.source().read(owner);
        int turn = turn(plan.strategy());
        Rotation known = rotation;
        // While all members are healthy, it suffices to check that the source still has the one that is picked.
        // Every simple rotation is valid, so isSimple is only a shortcut for isValid.
        if (known != null && (known.isSimple() || known.isValid()) && known.hasAllMembersHealthy()) {
            Slot slot = known.pick(turn);
            if (slot != null && known.roster().holdsAt(sourceValue, slot.index())) {
                return acquireForDirectCall(known, slot);
            }
        }
        Roster current = roster(plan, sourceValue);
        Prober.awaitReady(plan, current);
        known = refreshRotation(plan, current, sourceValue);
        return acquireForDirectCall(known, known.pick(turn));
    }

    /**
     * Prepares the call of the picked member; returns null if none was picked, or it is not available.
     *
     * <p>A member that returns from an ejection is <i>on trial</i>, and only one call can claim it. A <i>counted</i>
     * member must be acquired and released, because the strategy compares loads, or the pool closes members that leave.
     * Acquiring fails once the member is closed.
     */
    private @Nullable Slot acquireForDirectCall(Rotation from, @Nullable Slot slot) {
        if (slot != null
                && from.claimTrial(slot)
                && (!slot.counted() || slot.record().acquire())) {
            // Count the call for the budget of failovers.
            slot.plan().countCall();
            return slot;
        }
        if (from.strategy() == Strategy.ROUND_ROBIN) {
            // Undo the increment, so that the PoolCall that takes over gets the same round-robin turn.
            turns.decrementAndGet();
        }
        return null;
    }

    /** Records the success of a direct call. */
    void succeeded(Slot slot, long stamp) {
        slot.record().countSuccess(slot.plan(), stamp);
        if (slot.counted()) {
            slot.record().release();
        }
        if (isOverdue()) {
            ensureHealth(slot.plan()).overdue(slot.roster(), slot.record());
        } else if (slot.record().troubled) {
            // Only the success of a member that is new or has failed needs to be recorded.
            ensureHealth(slot.plan()).succeeded(slot.roster(), slot.record());
        }
    }

    /**
     * Returns whether a timeout has interrupted this thread. This can be true after a successful call, if the member
     * ignored the interrupt.
     */
    static boolean isOverdue() {
        return Thread.currentThread().isInterrupted() && Deadline.remainingNanos(Environment.current()) == 0;
    }

    /** Takes over a direct call that has failed. */
    PoolCall resume(Slot slot, long stamp, Method method, @Nullable Object[] arguments) {
        Failover failover = new Failover(this, slot.plan(), slot.plan().target(method), arguments);
        // A direct call does not keep its turn. The latest turn is its own, unless another call has begun meanwhile.
        return new PoolCall(failover, failover.resume(slot, turns.get() - 1, stamp));
    }

    // ---- The state that calls share

    /** Takes the next position in the round-robin order; 0 for other strategies. */
    int turn(Strategy strategy) {
        return strategy == Strategy.ROUND_ROBIN ? turns.getAndIncrement() : 0;
    }

    /**
     * Returns the cached rotation, or computes a new one if the roster has changed or the cached one is invalid.
     * Reports if that computation has begun <i>panic mode</i>, in which ejected members are tried for lack of healthy
     * ones.
     */
    Rotation refreshRotation(FieldPlan plan, Roster current, Object sourceValue) {
        Rotation known = rotation;
        if (known == null || known.roster() != current || !known.isValid()) {
            known = new Rotation(
                    plan,
                    current,
                    ensureHealth(plan),
                    routing,
                    plan.isDirect() && plan.source().isConstant(sourceValue));
            rotation = known;
            ensureHealth(plan).reportPanic(current);
        }
        return known;
    }

    /**
     * Returns the roster for the value of a source.
     *
     * @throws IllegalStateException if the value does not consist of instances of the interface
     */
    Roster roster(FieldPlan plan, Object sourceValue) {
        Object toRead = sourceValue;
        while (true) {
            Roster before = roster;
            // The source either is a Members object, which discovers the instances, or lists them itself.
            Members<?> discoverer = toRead instanceof Members<?> members ? members : null;
            Members.Listing discovered = discoverer == null ? null : discoverer.listing();
            Object supplied = discovered == null ? toRead : discovered.instances();
            // Arrays and indexed lists can be compared in place. Other values must be copied to an array first.
            if (before != null && before.holds(supplied)) {
                return before;
            }
            Object[] instances = plan.reader().all(supplied);
            if (before != null && before.holds(instances)) {
                return before;
            }
            GroupHealth groupHealth = ensureHealth(plan);
            // Build the roster outside the lock, because doing so calls application code to get the ids.
            Roster created = Roster.of(
                    instances,
                    discovered,
                    before,
                    plan,
                    owner,
                    Environment.current().clock().nanoTime());
            prober.markNewMembers(plan, created);
            if (replace(before, created, discoverer)) {
                groupHealth.ejections().invalidate();
                groupHealth.fieldMetrics().rosterChanged(this, created, before);
                plan.warnings().check(created, before, Environment.current());
                prober.probeNewMembers(plan, created, before);
                return created;
            }
            // Another thread was first. Retry with the instances already read, because the source may be a stream,
            // which cannot be read again.
            toRead = discoverer != null ? discoverer : instances;
        }
    }

    /** Installs a roster, unless another thread has replaced {@code before} in the meantime. */
    private synchronized boolean replace(@Nullable Roster before, Roster after, @Nullable Members<?> source) {
        if (roster != before) {
            return false;
        }
        roster = after;
        discovery = source;
        return true;
    }

    /** Returns the roster that was read last; null if none was. */
    @Nullable
    Roster cachedRoster() {
        return roster;
    }

    /** Returns the current roster, read from the source; null if that fails, which the next call reports. */
    @Nullable
    Roster readRoster() {
        FieldPlan plan = plan();
        try {
            return roster(plan, plan.source().read(owner));
        } catch (RuntimeException unreadable) {
            return null;
        }
    }

    /**
     * Returns the health records. Creates them or switches them to a newer plan if necessary, and then starts probes.
     */
    GroupHealth ensureHealth(FieldPlan plan) {
        GroupHealth known = health;
        if (known == null) {
            known = createHealth(plan);
            // Report outside the lock, because an observer may query this group.
            known.fieldMetrics().reportOnce(plan.site().owner(), Environment.current());
            prober.start(plan);
        } else if (known.adopt(plan)) {
            prober.start(plan);
        }
        return known;
    }

    private synchronized GroupHealth createHealth(FieldPlan plan) {
        GroupHealth known = health == null ? new GroupHealth(this, plan) : health;
        health = known;
        return known;
    }

    synchronized Lockstep lockstep() {
        if (lockstep == null) {
            lockstep = new Lockstep();
        }
        return lockstep;
    }

    FieldPlan plan() {
        return field.plan();
    }

    @Nullable
    Object owner() {
        return owner;
    }

    Routing routing() {
        return routing;
    }

    Prober prober() {
        return prober;
    }

    @Nullable
    Members<?> discovery() {
        return discovery;
    }

    /** Applies and reports a change of the routing. */
    void rerouted() {
        ensureHealth(plan()).ejections().invalidate();
        Environment.current().publish(routing.notice(plan().site()));
    }

    PoolView view(long now) {
        FieldPlan plan = plan();
        Roster current = readRoster();
        List<PoolView.Member> members = new ArrayList<>();
        if (current != null) {
            for (MemberRecord each : current.records()) {
                members.add(view(plan, each, now));
            }
        }
        GuardedField field = plan.field();
        return field == null
                ? new PoolView(plan.site().toString(), plan.strategy().name(), members)
                : new PoolView(plan.site().toString(), plan.strategy().name(), members, field.view());
    }

    /** Returns the state of a member. The verdicts of the operator and of probes take precedence over an ejection. */
    private PoolView.Member view(FieldPlan plan, MemberRecord record, long now) {
        PoolView.Member member = ensureHealth(plan).ejections().view(record.instance(), record.name(), now);
        if (routing.isDrained(record) || (record.starting && !record.down)) {
            PoolView.State state = routing.isDrained(record) ? PoolView.State.DRAINED : PoolView.State.STARTING;
            return new PoolView.Member(record.name(), state, member.failures(), member.ejections(), 0);
        }
        return record.down ? member.asDown() : member;
    }

    @Override
    public String toString() {
        return "Redundant[" + field + "]";
    }
}
