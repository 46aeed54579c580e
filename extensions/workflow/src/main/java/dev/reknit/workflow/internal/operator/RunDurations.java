package dev.reknit.workflow.internal.operator;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Histogram;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.workflow.RunState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The histograms of the runs and steps that this process executes for one store. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class RunDurations {
    private static final MeterType RUNS = new MeterType(
            "ft.workflow.duration",
            MeterType.Kind.HISTOGRAM,
            MeterType.Unit.NANOSECONDS,
            List.of("store", "workflow", "state"),
            "Time from the start of a run to its end");
    private static final MeterType ATTEMPTS = new MeterType(
            "ft.workflow.step.duration",
            MeterType.Kind.HISTOGRAM,
            MeterType.Unit.NANOSECONDS,
            List.of("store", "workflow", "step", "result"),
            "Duration of an attempt of a step");

    private final MeterSet meters;

    /** By the values of their tags, whose number differs between the two types. */
    private final Map<List<String>, Histogram> histograms = new ConcurrentHashMap<>();

    public RunDurations(String store, Environment environment) {
        meters = new MeterSet(environment.metrics(), store);
        environment.metrics().show(meters);
    }

    public void ofRun(String workflow, RunState state, long millis) {
        record(RUNS, List.of(workflow, state.name().toLowerCase(Locale.ROOT)), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    public void ofAttempt(String workflow, String step, boolean hasReturned, long nanos) {
        record(ATTEMPTS, List.of(workflow, step, hasReturned ? "valueReturned" : "exceptionThrown"), nanos);
    }

    private void record(MeterType type, List<String> tags, long nanos) {
        histograms
                .computeIfAbsent(tags, _ -> meters.histogram(type, tags.toArray(String[]::new)))
                .record(Math.max(0, nanos));
    }
}
