package dev.reknit.runtime.redundancy;

import java.util.Arrays;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a group's distinct instances, with their records. Immutable except for the records, which carry over to
 * the next roster.
 */
final class Roster {
    private final Object[] instances;
    private final MemberRecord[] records;

    /** Completes when calls need not wait for first probes any longer. */
    final CompletableFuture<@Nullable Void> ready = new CompletableFuture<>();

    /**
     * An immutable list that is known to hold these instances, or null. Any thread may set this field without
     * synchronization; the race is benign.
     */
    private @Nullable Object fixed;

    private Roster(Object[] instances, MemberRecord[] records) {
        this.instances = instances;
        this.records = records;
    }

    /**
     * Creates a roster. Instances that were in the previous roster keep their records, and therefore their ids.
     *
     * @param instances the instances, without duplicates
     * @param listing the list that supplied the instances; null unless the source is {@link Members}
     * @param before the previous roster; null for the first roster
     */
    static Roster of(
            Object[] instances,
            Members.@Nullable Listing listing,
            @Nullable Roster before,
            FieldPlan plan,
            @Nullable Object owner,
            long now) {
        Map<Object, DiscoveredMember> discovered = listing == null ? new IdentityHashMap<>(0) : listing.byInstance();
        Map<Object, MemberRecord> known = new IdentityHashMap<>();
        if (before != null) {
            before.records().forEach(each -> known.put(each.instance(), each));
        }
        MemberRecord[] records = new MemberRecord[instances.length];
        Set<String> names = new HashSet<>();
        Set<Integer> seeds = new HashSet<>();
        // Carry the known records over first, so that the new ids can be made unique among all.
        for (int i = 0; i < records.length; i++) {
            MemberRecord record = known.get(instances[i]);
            if (record != null && record.isOf(discovered.get(instances[i]))) {
                records[i] = record;
                names.add(record.name());
                seeds.add(record.id().seed());
            }
        }
        for (int i = 0; i < records.length; i++) {
            if (records[i] == null) {
                DiscoveredMember member = discovered.get(instances[i]);
                records[i] = new MemberRecord(
                        instances[i], plan.id(owner, instances[i], member).unique(i, names, seeds), member, now);
                if (member != null) {
                    member.joinPool(plan.lendsResources());
                }
                if (before != null) { // It joins a running group, whose load and state it does not have yet.
                    records[i].warmUp(now);
                    records[i].behind = true;
                }
            }
        }
        return new Roster(instances, records);
    }

    /**
     * Returns whether a source's value has the same size as this roster, and the same instance at the given index.
     * Takes constant time.
     */
    boolean holdsAt(Object given, int index) {
        if (given instanceof Object[] array) {
            return array.length == instances.length && array[index] == instances[index];
        }
        try {
            return InstanceReader.isIndexed(given)
                    && ((List<?>) given).size() == instances.length
                    && ((List<?>) given).get(index) == instances[index];
        } catch (IndexOutOfBoundsException shrunk) {
            return false;
        }
    }

    /**
     * Returns whether a source's value has the same instances as this roster, in the same order, as far as this can be
     * determined without copying the value.
     */
    boolean holds(Object given) {
        if (given == fixed) {
            return true;
        }
        if (!InstanceReader.isIndexed(given)) {
            return given instanceof Object[] array && holds(array);
        }
        boolean same = holdsList((List<?>) given);
        if (same && InstanceReader.isFixed(given)) {
            fixed = given;
        }
        return same;
    }

    private boolean holdsList(List<?> list) {
        int size = list.size();
        if (size != instances.length) {
            return false;
        }
        try {
            for (int i = 0; i < size; i++) {
                if (list.get(i) != instances[i]) {
                    return false;
                }
            }
        } catch (IndexOutOfBoundsException shrunk) {
            return false;
        }
        return true;
    }

    private boolean holds(Object[] array) {
        if (array.length != instances.length) {
            return false;
        }
        for (int i = 0; i < array.length; i++) {
            if (array[i] != instances[i]) {
                return false;
            }
        }
        return true;
    }

    /** Returns the instances. The caller must not modify the array. */
    Object[] instances() {
        return instances;
    }

    int size() {
        return instances.length;
    }

    List<MemberRecord> records() {
        return Arrays.asList(records);
    }

    MemberRecord record(int index) {
        return records[index];
    }

    /** The index of an instance; -1 if it is not here. */
    int indexOf(Object instance) {
        for (int i = 0; i < instances.length; i++) {
            if (instances[i] == instance) {
                return i;
            }
        }
        return -1;
    }

    /** Returns, for each instance, whether its probes currently exclude it from calls. */
    boolean[] down() {
        boolean[] down = new boolean[records.length];
        for (int i = 0; i < down.length; i++) {
            down[i] = !records[i].isUp();
        }
        return down;
    }
}
