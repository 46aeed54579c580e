package dev.reknit.workflow.internal.engine;

import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives each free slot of a workflow to the waiting tenant that has the fewest runs in this process. Tenants with equally
 * many take turns. Only the poller claims; any thread may note an end.
 */
final class FairShares {
    private final Map<String, Integer> running = new ConcurrentHashMap<>();

    /** The tenant that has got the latest slot. */
    private String latest = "";

    /** Counts a run, and returns the task that notes its end. */
    Runnable noteStart(StoredRun run) {
        running.merge(run.tenant(), 1, Integer::sum);
        return () -> running.computeIfPresent(run.tenant(), (_, count) -> count == 1 ? null : count - 1);
    }

    /** Returns the number of the free slots that each tenant gets, if it has that many runs. */
    Map<String, Integer> divide(RunStore store, Set<String> versions, int slots) {
        Map<String, Integer> counts = new HashMap<>(running);
        // So many tenants include enough that have no run here, if those exist.
        List<String> waiting = new ArrayList<>(store.dueTenants(versions, latest, counts.size() + slots));
        Map<String, Integer> shares = new LinkedHashMap<>();
        for (int slot = 0; slot < slots && !waiting.isEmpty(); slot++) {
            latest = Collections.min(waiting, Comparator.comparingInt(each -> counts.getOrDefault(each, 0)));
            Collections.rotate(waiting, -1 - waiting.indexOf(latest));
            counts.merge(latest, 1, Integer::sum);
            shares.merge(latest, 1, Integer::sum);
        }
        return shares;
    }
}
