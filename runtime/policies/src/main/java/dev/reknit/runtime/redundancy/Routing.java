package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The routing state of a pool: the members that an operator has drained or preferred, and the current primary if
 * fail-back is disabled. Thread-safe.
 */
final class Routing {
    private final Set<String> drained = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String preferred;
    private volatile @Nullable MemberRecord primary;

    /** Drains a member; returns false, and changes nothing, if it is the last one in service. */
    synchronized boolean drain(String id, Roster roster) {
        if (roster.records().stream().allMatch(each -> each.name().equals(id) || isDrained(each))) {
            return false;
        }
        drained.add(id);
        return true;
    }

    boolean resume(String id) {
        return drained.remove(id);
    }

    void prefer(@Nullable String id) {
        preferred = id;
    }

    /**
     * Forgets the routing state of an anonymous member that has left, because its number may be reassigned to a
     * different member.
     */
    void left(MemberRecord record) {
        if (record.id().anonymous()) {
            drained.remove(record.name());
            if (record.name().equals(preferred)) {
                preferred = null;
            }
        }
    }

    boolean isDrained(MemberRecord record) {
        return !drained.isEmpty() && drained.contains(record.name());
    }

    boolean[] drained(Roster roster) {
        boolean[] flags = new boolean[roster.size()];
        for (int i = 0; i < flags.length; i++) {
            flags[i] = isDrained(roster.record(i));
        }
        return flags;
    }

    /** Narrows the fit members to those that first attempts go to. */
    int[] first(FieldPlan plan, Roster roster, int[] fit) {
        int[] chosen = only(fit, each -> roster.record(each).name().equals(preferred));
        if (plan.failsBack() || chosen.length == 0) {
            return chosen;
        }
        int index = only(chosen, each -> roster.record(each) == primary)[0];
        primary = roster.record(index);
        return new int[] {index};
    }

    /** Returns the first wanted candidate alone, or all candidates if none is wanted. */
    private static int[] only(int[] candidates, IntPredicate wanted) {
        for (int each : candidates) {
            if (wanted.test(each)) {
                return new int[] {each};
            }
        }
        return candidates;
    }

    Notice notice(Site site) {
        return RuntimeCode.POOL_ROUTING_CHANGED.with(
                site, drained.stream().sorted().toList(), Objects.toString(preferred, ""));
    }
}
