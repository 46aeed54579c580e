package dev.reknit.benchmarks.site;

import dev.failsafe.FailsafeExecutor;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.metrics.MeterListener;
import dev.reknit.runtime.metrics.MeterType.Kind;
import dev.reknit.runtime.metrics.MeterType.Unit;
import dev.reknit.runtime.metrics.Metrics;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.micrometer.tagged.TaggedBulkheadMetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedCircuitBreakerMetricsPublisher;
import io.github.resilience4j.micrometer.tagged.TaggedRetryMetricsPublisher;
import io.github.resilience4j.retry.Retry;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.smallrye.faulttolerance.standalone.Configuration;
import io.smallrye.faulttolerance.standalone.MetricsAdapter;
import io.smallrye.faulttolerance.standalone.MicrometerAdapter;
import io.smallrye.faulttolerance.standalone.StandaloneFaultTolerance;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** Exports the metrics of each library to one Prometheus registry through Micrometer, as its manual recommends. */
public final class Exports {
    private static final MeterRegistry REGISTRY = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private Exports() {}

    /** Returns the text of a Prometheus scrape. */
    public static String scrape() {
        return ((PrometheusMeterRegistry) REGISTRY).scrape();
    }

    /** Exports Reknit's metrics, until the result is closed. */
    public static Metrics.Subscription ofReknit() {
        return Environment.system().metrics().subscribe(new Bridge());
    }

    /**
     * Passes Reknit's meters to Micrometer. Counters are read on demand. Durations are recorded one by one, since
     * Micrometer builds its own histograms.
     */
    private static final class Bridge implements MeterListener {
        private final Map<Meter, Timer> timers = new ConcurrentHashMap<>();

        @Override
        public void added(Meter meter) {
            String name = meter.type().name();
            List<Tag> tags = meter.tags().entrySet().stream()
                    .map(each -> Tag.of(each.getKey(), each.getValue()))
                    .toList();
            if (meter.type().kind() == Kind.COUNTER) {
                FunctionCounter.builder(name, meter, Meter::value).tags(tags).register(REGISTRY);
            } else if (meter.type().kind() == Kind.GAUGE) {
                Gauge.builder(name, meter, Meter::value).tags(tags).register(REGISTRY);
            } else if (meter.type().unit() == Unit.NANOSECONDS) {
                timers.put(meter, Timer.builder(name).tags(tags).register(REGISTRY));
            }
        }

        @Override
        public void measured(Meter meter, long value, int times) {
            Timer timer = timers.get(meter);
            if (timer != null) {
                timer.record(value, TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Exports Resilience4j's metrics through its Micrometer module. */
    static void of(Retry retry, CircuitBreaker breaker, Bulkhead bulkhead) {
        new TaggedRetryMetricsPublisher(REGISTRY).publishMetrics(retry);
        new TaggedCircuitBreakerMetricsPublisher(REGISTRY).publishMetrics(breaker);
        new TaggedBulkheadMetricsPublisher(REGISTRY).publishMetrics(bulkhead);
    }

    /** Failsafe has no metrics, so listeners count the outcomes of calls. */
    static void of(FailsafeExecutor<?> policies) {
        Counter returned = REGISTRY.counter("failsafe.calls", "result", "valueReturned");
        Counter thrown = REGISTRY.counter("failsafe.calls", "result", "exceptionThrown");
        policies.onSuccess(ignored -> returned.increment()).onFailure(ignored -> thrown.increment());
    }

    /** Exports SmallRye's metrics through its adapter. Must be called before its first guard is created. */
    public static void ofSmallRye() {
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task);
            thread.setDaemon(true);
            return thread;
        });
        Configuration exporting = new Configuration() {
            @Override
            public ExecutorService executor() {
                return threads;
            }

            @Override
            public MetricsAdapter metricsAdapter() {
                return new MicrometerAdapter(REGISTRY);
            }
        };
        try {
            StandaloneFaultTolerance.configure(exporting);
        } catch (IllegalStateException tooLate) {
            // This happens only in the smoke run, where other benchmarks have already created guards. The smoke run
            // records no measurements.
            threads.shutdown();
        }
    }
}
