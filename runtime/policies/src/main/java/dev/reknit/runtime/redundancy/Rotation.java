package dev.reknit.runtime.redundancy;

import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedField;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The members that first attempts go to, precomputed so that a call needs no lock and no allocation. Immutable.
 *
 * <p>A rotation has a {@link Slot} for each member that was fit when it was computed. It is <i>valid</i> until the
 * {@link OutlierDetector} changes its version, the plan is replaced, or an ejection or demotion ends. It is
 * <i>fixed</i> if the source always supplies the same members, so that calls need not read the source.
 */
final class Rotation {
    private final FieldPlan plan;
    private final Roster roster;
    private final OutlierDetector ejections;
    private final Strategy strategy;
    /** The version of {@link #ejections} from which this rotation was computed. */
    private final int version;

    /** The roster positions of the members in {@link #slots}, in ascending order. */
    private final int[] candidates;

    private final Slot[] slots;
    private final boolean expires;
    private final long expiresAt;
    private final boolean fixed;
    private final int configuration = GuardedField.configurationVersion();

    /** Whether a call can use any slot directly, without claiming a trial, updating a count, or reading the clock. */
    private final boolean simple;

    /**
     * A member, with the data that a direct call needs.
     *
     * @param index the member's position in the roster
     * @param counted whether the call must acquire and release the member
     * @param trial whether the call must first claim the member's trial
     */
    record Slot(
            Object instance,
            MemberRecord record,
            int index,
            boolean counted,
            boolean trial,
            FieldPlan plan,
            Roster roster) {}

    /**
     * Computes the rotation.
     *
     * @param fixed whether the source always supplies the same members
     */
    Rotation(FieldPlan plan, Roster roster, GroupHealth health, Routing routing, boolean fixed) {
        this.plan = plan;
        this.roster = roster;
        this.fixed = fixed;
        ejections = health.ejections();
        strategy = plan.strategy();
        // Read the version first, so that a concurrent change invalidates this rotation.
        version = ejections.version();
        long now = plan.environment().clock().nanoTime();
        OutlierDetector.Snapshot snapshot =
                ejections.snapshot(roster.instances(), routing.drained(roster), roster.down(), now);
        candidates = routing.first(plan, roster, snapshot.fit());
        expires = snapshot.validNanos() != Long.MAX_VALUE;
        expiresAt = now + snapshot.validNanos();
        slots = new Slot[candidates.length];
        for (int i = 0; i < slots.length; i++) {
            MemberRecord record = roster.record(candidates[i]);
            slots[i] = new Slot(
                    record.instance(),
                    record,
                    candidates[i],
                    strategy == Strategy.LEAST_LOADED || record.isOwned(),
                    snapshot.trials().get(candidates[i]),
                    plan,
                    roster);
        }
        simple = plan.isDirect()
                && plan.isCurrent()
                && plan.environment() == Environment.system()
                && !plan.hasBudget()
                && !expires
                && slots.length > 0
                && Arrays.stream(slots).noneMatch(each -> each.counted || each.trial);
    }

    /** Returns whether the rotation is valid, and a call can use any slot as it is. */
    boolean isSimple() {
        return simple
                && version == ejections.version()
                && configuration == GuardedField.configurationVersion()
                && Environment.current() == Environment.system();
    }

    /** Picks the member of a {@linkplain #isSimple simple} rotation. */
    Slot next(AtomicInteger turns) {
        return slots[strategy == Strategy.ROUND_ROBIN ? Math.floorMod(turns.getAndIncrement(), slots.length) : 0];
    }

    boolean hasConstantSource() {
        return fixed;
    }

    boolean isValid() {
        return version == ejections.version()
                && plan.isCurrent()
                && (!expires || expiresAt - plan.environment().clock().nanoTime() > 0);
    }

    /** Returns whether every member is a candidate, and none has failed. */
    boolean hasAllMembersHealthy() {
        return slots.length == roster.size() && ejections.clean();
    }

    Roster roster() {
        return roster;
    }

    Strategy strategy() {
        return strategy;
    }

    /** Picks a member where neither weights nor keys matter; returns null if none is fit. */
    @Nullable
    Slot pick(int turn) {
        if (slots.length == 0) {
            return null;
        }
        return strategy == Strategy.LEAST_LOADED
                ? lessLoaded()
                : slots[turn == 0 ? 0 : Math.floorMod(turn, slots.length)];
    }

    /** Picks a member by any strategy; returns null if none is fit. */
    @Nullable
    Slot pick(Selector selector) {
        return slots.length == 0 ? null : slots[Arrays.binarySearch(candidates, selector.pick(candidates))];
    }

    /** Draws two members at random, and returns the one with fewer running calls. */
    private Slot lessLoaded() {
        // Use each half of one random long as a fraction of the size, which avoids a division.
        long drawn = plan.environment().random().nextLong();
        int size = slots.length;
        int one = (int) ((drawn >>> Integer.SIZE) * size >>> Integer.SIZE);
        int later = one + 1 + (int) (Integer.toUnsignedLong((int) drawn) * (size - 1) >>> Integer.SIZE);
        int other = later < size ? later : later - size;
        return slots[other].record.running.get() < slots[one].record.running.get() ? slots[other] : slots[one];
    }

    /** Returns whether a call may use a slot; false if another call has taken its trial. */
    boolean claimTrial(Slot slot) {
        return !slot.trial
                || ejections.claim(
                        roster.instances(),
                        slot.index,
                        version,
                        plan.environment().clock().nanoTime());
    }
}
