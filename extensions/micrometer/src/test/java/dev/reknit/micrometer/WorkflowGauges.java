package dev.reknit.micrometer;

import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.MeterType;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The gauges of reknit-workflow, on which this module does not depend. scenarios/frameworks/alerts tests the real ones.
 */
final class WorkflowGauges {
    private WorkflowGauges() {}

    static void addTo(MeterSet store, long blockedRuns, long overdueSeconds) {
        List<String> tags = List.of("store", "workflow", "version", "state");
        store.gauge(gauge("ft.workflow.runs", MeterType.Unit.NONE, tags), () -> blockedRuns, "order", "1", "blocked");
        store.gauge(
                gauge("ft.workflow.overdue", MeterType.Unit.NANOSECONDS, List.of("store")),
                () -> TimeUnit.SECONDS.toNanos(overdueSeconds));
    }

    private static MeterType gauge(String name, MeterType.Unit unit, List<String> tags) {
        return new MeterType(name, MeterType.Kind.GAUGE, unit, tags, name);
    }
}
