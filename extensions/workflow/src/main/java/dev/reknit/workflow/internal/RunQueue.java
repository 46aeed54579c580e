package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;

/**
 * The unowned runs of one workflow version in a folder store, by their due times. Once a claim has asked for tenants,
 * the entries that are due are also grouped by tenant. Thread-safe.
 */
final class RunQueue {
    static final Comparator<StoredRun> BY_DUE = Comparator.comparingLong(StoredRun::due)
            .thenComparing(StoredRun::id)
            .thenComparingLong(StoredRun::epoch);

    private static final UUID FIRST_ID = new UUID(Long.MIN_VALUE, Long.MIN_VALUE);

    /** Changed only by the methods of this class, except in the queue of ended runs. */
    final NavigableSet<StoredRun> entries = new ConcurrentSkipListSet<>(BY_DUE);

    /** Has the entries that are due by {@link #groupedUntil}, and no empty set. */
    private final NavigableMap<String, NavigableSet<StoredRun>> byTenant = new TreeMap<>();

    private long groupedUntil = Long.MIN_VALUE;

    synchronized void add(StoredRun run) {
        entries.add(run);
        if (run.due() <= groupedUntil) {
            group(run);
        }
    }

    synchronized void remove(StoredRun run) {
        entries.remove(run);
        byTenant.computeIfPresent(run.tenant(), (_, runs) -> runs.remove(run) && runs.isEmpty() ? null : runs);
    }

    private void group(StoredRun run) {
        byTenant.computeIfAbsent(run.tenant(), _ -> new TreeSet<>(BY_DUE)).add(run);
    }

    private void groupUntil(long now) {
        if (now < groupedUntil) { // The clock has gone back.
            byTenant.clear();
            groupedUntil = Long.MIN_VALUE;
        }
        StoredRun from = new StoredRun("", "", FIRST_ID, 0, RunState.WAITING, 0, groupedUntil + 1, 0, 0, 0, false, "");
        entries.tailSet(from).stream().takeWhile(each -> each.due() <= now).forEach(this::group);
        groupedUntil = now;
    }

    /** Returns the oldest entries that are due. */
    List<StoredRun> due(long now, int limit, boolean withSuspects) {
        return oldest(entries.stream().takeWhile(each -> each.due() <= now), limit, withSuspects);
    }

    /** Returns the oldest entries of a tenant that are due. */
    synchronized List<StoredRun> due(String tenant, long now, int limit, boolean withSuspects) {
        groupUntil(now);
        return oldest(Stream.ofNullable(byTenant.get(tenant)).flatMap(NavigableSet::stream), limit, withSuspects);
    }

    /** Merges the due entries of several queues. At most one is a suspect, a run that may be crashing its processes. */
    static Stream<StoredRun> oldestOfAll(Stream<List<StoredRun>> due, int limit) {
        List<StoredRun> oldest =
                due.flatMap(List::stream).sorted(BY_DUE).limit(limit).toList();
        return Stream.concat(
                oldest.stream().filter(each -> !each.isSuspect()),
                oldest.stream().filter(StoredRun::isSuspect).limit(1));
    }

    private static List<StoredRun> oldest(Stream<StoredRun> due, int limit, boolean withSuspects) {
        return due.filter(each -> withSuspects || !each.isSuspect())
                .limit(limit)
                .toList();
    }

    /** Returns the first tenants with due entries after the given one, and the first of all. */
    synchronized List<String> dueTenants(String after, long now, int limit) {
        groupUntil(now);
        List<String> tenants = new ArrayList<>();
        // A stream of a tail map would count its entries.
        for (String each = byTenant.higherKey(after); each != null && tenants.size() < limit; ) {
            tenants.add(each);
            each = byTenant.higherKey(each);
        }
        byTenant.keySet().stream().limit(limit).forEach(tenants::add);
        return tenants;
    }
}
