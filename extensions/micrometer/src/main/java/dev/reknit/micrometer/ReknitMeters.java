package dev.reknit.micrometer;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Metrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Binds Reknit's meters to Micrometer registries, under the names in {@code docs/reference/metrics.md}, until it is
 * closed.
 *
 * <pre>{@code
 * ReknitMeters meters = new ReknitMeters();
 * meters.bindTo(registry);
 * }</pre>
 *
 * <p>Counters and gauges are sampled when the registry is read; durations are recorded in timers with histogram
 * buckets. While a registry is bound, calls that succeed on the first attempt are counted too. Safe for use by several
 * threads.
 */
public final class ReknitMeters implements MeterBinder, AutoCloseable {
    private final Metrics metrics;
    private final Tags tags;
    private final boolean successes;
    private final List<Metrics.Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** Creates a binder for the application's meters. */
    public ReknitMeters() {
        this(Environment.system(), List.of(), true);
    }

    /**
     * Creates a binder for the meters of an environment.
     *
     * @param tags additional tags for every meter
     * @param successes whether to count calls that succeed on the first attempt, and to measure durations
     */
    public ReknitMeters(Environment environment, Iterable<Tag> tags, boolean successes) {
        this.metrics = environment.metrics();
        this.tags = Tags.of(tags);
        this.successes = successes;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        subscriptions.add(metrics.subscribe(new RegistryListener(registry, tags, successes)));
    }

    /** Stops updating the registries, which keep their meters. */
    @Override
    public void close() {
        subscriptions.forEach(Metrics.Subscription::close);
        subscriptions.clear();
    }
}
