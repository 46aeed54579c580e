package dev.reknit.opentelemetry;

import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.ExportedHistograms;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.metrics.MeterListener;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.runtime.metrics.MeterType.Unit;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Creates one OpenTelemetry instrument per meter type. Counters and gauges read all meters of their type in a callback.
 * The units are codes of UCUM, as OpenTelemetry prescribes. The buckets are those of MicroProfile Fault Tolerance 4.1.
 */
final class Instruments implements MeterListener {
    private static final double NANOS = 1e9;
    private static final List<Double> BUCKETS = ExportedHistograms.BUCKETS.stream()
            .map(each -> each.toNanos() / NANOS)
            .toList();

    private final List<Runnable> endings = new CopyOnWriteArrayList<>();
    private final io.opentelemetry.api.metrics.Meter telemetry;
    private final Map<MeterType, Map<Meter, Attributes>> byType = new ConcurrentHashMap<>();
    private final Map<MeterType, DoubleHistogram> histograms = new ConcurrentHashMap<>();

    Instruments(OpenTelemetry telemetry) {
        this.telemetry = telemetry.getMeter(EventLog.SCOPE);
    }

    @Override
    public void added(Meter meter) {
        AttributesBuilder attributes = Attributes.builder();
        meter.tags().forEach(attributes::put);
        String name = meter.policyName();
        if (name != null && !name.isEmpty()) {
            attributes.put("name", name);
        }
        byType.computeIfAbsent(meter.type(), this::create).put(meter, attributes.build());
    }

    @Override
    public void removed(Meter meter) {
        Map<Meter, Attributes> known = byType.get(meter.type());
        if (known != null) {
            known.remove(meter);
        }
    }

    private Map<Meter, Attributes> create(MeterType type) {
        Map<Meter, Attributes> meters = new ConcurrentHashMap<>();
        Consumer<ObservableLongMeasurement> reading =
                to -> meters.forEach((meter, attributes) -> to.record(meter.value(), attributes));
        String unit = type.unit() == Unit.NANOSECONDS ? "ns" : "";
        // The time that a breaker has spent in a state only grows, so it is exported as a counter.
        switch (type.equals(Catalogue.BREAKER_STATE) ? MeterType.Kind.COUNTER : type.kind()) {
            case COUNTER ->
                endings.add(telemetry
                        .counterBuilder(type.name())
                        .setDescription(type.description())
                        .setUnit(unit)
                        .buildWithCallback(reading)::close);
            case GAUGE ->
                endings.add(telemetry
                        .gaugeBuilder(type.name())
                        .ofLongs()
                        .setDescription(type.description())
                        .setUnit(unit)
                        .buildWithCallback(reading)::close);
            case HISTOGRAM ->
                histograms.put(
                        type,
                        telemetry
                                .histogramBuilder(type.name())
                                .setDescription(type.description())
                                .setUnit("s")
                                .setExplicitBucketBoundariesAdvice(BUCKETS)
                                .build());
        }
        return meters;
    }

    @Override
    public void measured(Meter meter, long value, int times) {
        DoubleHistogram histogram = histograms.get(meter.type());
        Map<Meter, Attributes> meters = byType.get(meter.type());
        Attributes attributes = meters == null ? null : meters.get(meter);
        if (histogram != null && attributes != null) {
            for (int i = 0; i < ExportedHistograms.recordings(times); i++) {
                histogram.record(value / NANOS, attributes);
            }
        }
    }

    /** Unregisters the callbacks of all instruments. */
    void close() {
        endings.forEach(Runnable::run);
        endings.clear();
    }
}
