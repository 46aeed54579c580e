package dev.reknit.micrometer;

import dev.reknit.runtime.metrics.ExportedHistograms;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.metrics.MeterListener;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.runtime.metrics.MeterType.Unit;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Mirrors Reknit's meters in a Micrometer registry as they are added and removed. */
final class RegistryListener implements MeterListener {
    /** The default histogram buckets. A registry's {@code MeterFilter} may configure other buckets or percentiles. */
    private static final Duration[] BUCKETS = ExportedHistograms.BUCKETS.toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final Tags tags;
    private final boolean successes;

    /** Whether a filter of the registry adds a tag {@code name}, which an empty one would hide. */
    private final boolean hasCommonName;

    private final Map<Meter, io.micrometer.core.instrument.Meter> registered = new ConcurrentHashMap<>();

    RegistryListener(MeterRegistry registry, Tags tags, boolean successes) {
        this.registry = registry;
        this.tags = tags;
        this.successes = successes;
        hasCommonName = hasCommonName(registry);
    }

    /** A registry does not expose its filters, so this registers a meter and reads the tags that they have added. */
    private static boolean hasCommonName(MeterRegistry registry) {
        Gauge probe = Gauge.builder("ft.probe", () -> 0).register(registry);
        registry.remove(probe);
        return probe.getId().getTag("name") != null
                || (registry instanceof CompositeMeterRegistry composite
                        && !composite.getRegistries().isEmpty()
                        && composite.getRegistries().stream().allMatch(RegistryListener::hasCommonName));
    }

    @Override
    public boolean wantsSuccesses() {
        return successes;
    }

    @Override
    public void added(Meter meter) {
        registered.put(meter, register(meter));
    }

    private io.micrometer.core.instrument.Meter register(Meter meter) {
        MeterType type = meter.type();
        // Prometheus needs the same tags on all meters of a name, and treats an empty one as absent. A tag of the
        // application replaces this one.
        String name = meter.policyName();
        Tags all = name == null || (name.isEmpty() && hasCommonName)
                ? tags
                : Tags.of("name", name).and(tags);
        for (Map.Entry<String, String> each : meter.tags().entrySet()) {
            all = all.and(each.getKey(), each.getValue());
        }
        return switch (type.kind()) {
            case COUNTER ->
                FunctionCounter.builder(type.name(), meter, Meter::value)
                        .tags(all)
                        .description(type.description())
                        .register(registry);
            case GAUGE ->
                type.unit() == Unit.NANOSECONDS
                        ? TimeGauge.builder(type.name(), meter, TimeUnit.NANOSECONDS, Meter::value)
                                .tags(all)
                                .description(type.description())
                                .strongReference(true)
                                .register(registry)
                        : Gauge.builder(type.name(), meter, Meter::value)
                                .tags(all)
                                .description(type.description())
                                .strongReference(true)
                                .register(registry);
            case HISTOGRAM ->
                Timer.builder(type.name())
                        .tags(all)
                        .description(type.description())
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
        };
    }

    @Override
    public void removed(Meter meter) {
        io.micrometer.core.instrument.Meter gone = registered.remove(meter);
        if (gone != null) {
            registry.remove(gone);
        }
    }

    @Override
    public void measured(Meter meter, long value, int times) {
        if (registered.get(meter) instanceof Timer timer) {
            for (int i = 0; i < ExportedHistograms.recordings(times); i++) {
                timer.record(value, TimeUnit.NANOSECONDS);
            }
        }
    }
}
