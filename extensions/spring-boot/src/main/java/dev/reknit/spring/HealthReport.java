package dev.reknit.spring;

import dev.reknit.BreakerState;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.runtime.store.Stores;
import dev.reknit.spring.internal.settings.StateArtifacts;
import dev.reknit.spring.internal.stores.ContextLifecycle;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The health of the application, independent of Spring Boot's version. By default, the application is down only if a
 * store rejects calls. An open breaker indicates a fault of another system, so it counts only if the application's
 * health settings name that breaker.
 */
record HealthReport(boolean down, Map<String, Object> details) {
    private static final Set<BreakerState> REJECTING = Set.of(BreakerState.OPEN, BreakerState.FORCED_OPEN);

    static HealthReport of(List<String> needed) {
        Map<String, Object> details = new LinkedHashMap<>();
        List<CircuitBreakers.Control> all =
                CircuitBreakers.of(Environment.current()).all();
        List<String> unknown = needed.stream()
                .filter(name -> all.stream().noneMatch(each -> Disclosure.selects(name, each.name())))
                .toList();
        if (!unknown.isEmpty()) {
            details.put("breakersNeverCalled", unknown);
        }
        List<String> open = all.stream()
                .filter(each -> REJECTING.contains(each.state()))
                .map(each -> Disclosure.breaker(each.name()))
                .distinct()
                .sorted()
                .toList();
        List<String> ended = stores(Catalogue.STORE_ENDED, value -> value > 0);
        List<String> cutOff = stores(Catalogue.CLUSTER_QUORUM, value -> value == 0);
        List<String> stopped = stores(Catalogue.CLUSTER_STOPPED, value -> value > 0);
        List<String> unhealthy = stores(Catalogue.CLUSTER_HEALTHY, value -> value == 0);
        List<String> unavailable = !StateArtifacts.HAS_STORES
                ? List.of()
                : Stores.of(Environment.system()).open().entrySet().stream()
                        .filter(each -> each.getValue().outage() != null)
                        .map(each -> Disclosure.store(each.getKey()))
                        .distinct()
                        .toList();
        boolean down = !unavailable.isEmpty()
                || !ended.isEmpty()
                || !cutOff.isEmpty()
                || !unhealthy.isEmpty()
                || !stopped.isEmpty()
                || all.stream().anyMatch(each -> takesDown(each, needed));
        details.put("openBreakers", open);
        details.put("endedStores", ended);
        details.put("unavailableStores", unavailable);
        details.put("storesWithoutQuorum", cutOff);
        details.put("stoppedReplicas", stopped);
        details.put("unhealthyMembers", unhealthy);
        details.put("unreadyMembers", unreadyMembers());
        if (ContextLifecycle.HAS_WORKFLOWS) {
            ServedWorkflows.addHealth(details);
        }
        return new HealthReport(down, details);
    }

    /** Returns the cluster stores whose member in this process is not ready. */
    static List<String> unreadyMembers() {
        return stores(Catalogue.CLUSTER_READY, value -> value == 0);
    }

    /**
     * Returns whether a breaker makes the application count as down. Returns false once a trial is allowed, because an
     * application that is down gets no call that could close the breaker.
     */
    private static boolean takesDown(CircuitBreakers.Control breaker, List<String> needed) {
        return (breaker.state() == BreakerState.FORCED_OPEN
                        || !breaker.untilHalfOpen().isZero())
                && needed.stream().anyMatch(each -> Disclosure.selects(each, breaker.name()));
    }

    /** Returns the stores for which a gauge has a bad value. */
    private static List<String> stores(MeterType gauge, LongPredicate bad) {
        return Environment.system().metrics().meters().stream()
                .filter(each -> each.type().equals(gauge) && bad.test(each.value()))
                .map(each -> Disclosure.store(String.valueOf(each.tags().get("store"))))
                .distinct()
                .toList();
    }
}
