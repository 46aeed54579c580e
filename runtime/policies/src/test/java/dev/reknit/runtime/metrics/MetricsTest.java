package dev.reknit.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.metrics.Metrics.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Meter registration, listener notifications, and when successes are counted. */
class MetricsTest {
    private final List<Boolean> switched = new ArrayList<>();
    private final List<Throwable> broken = new ArrayList<>();
    private final Metrics metrics = new Metrics(this::noteSwitch, (listener, failure) -> broken.add(failure));
    private final List<String> told = new ArrayList<>();
    private final MeterListener listener = new MeterListener() {
        @Override
        public void added(Meter meter) {
            told.add("+" + meter);
        }

        @Override
        public void removed(Meter meter) {
            told.add("-" + meter);
        }
    };

    private void noteSwitch() {
        switched.add(metrics.countsSuccesses());
    }

    @Test
    void unpublishedMeterSet_isNotListed() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        Counter unused = set.counter(Catalogue.RETRIES);
        assertThat(metrics.meters()).isEmpty();
        metrics.show(set);
        assertThat(metrics.meters())
                .extracting(Meter::toString)
                .containsExactly("ft.retry.retries.total{method=\"a.B.c\"}");
        assertThat(unused.value()).isZero();
    }

    @Test
    void counterRequestedTwice_isTheSameInstance() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        assertThat(set.counter(Catalogue.TIMEOUT_CALLS, "true")).isSameAs(set.counter(Catalogue.TIMEOUT_CALLS, "true"));
        assertThat(set.counter(Catalogue.TIMEOUT_CALLS, "false"))
                .isNotSameAs(set.counter(Catalogue.TIMEOUT_CALLS, "true"));
    }

    @Test
    void overloads_areSummed() {
        MeterSet one = new MeterSet(metrics, "a.B.c");
        MeterSet other = new MeterSet(metrics, "a.B.c");
        metrics.show(one);
        metrics.show(other);
        one.counter(Catalogue.RETRIES).increment();
        other.counter(Catalogue.RETRIES).increment();
        one.histogram(Catalogue.TIMEOUT_DURATION).record(5);
        other.histogram(Catalogue.TIMEOUT_DURATION).record(7);
        assertThat(metrics.meters())
                .hasSize(2)
                .allSatisfy(each -> assertThat(each.value()).isEqualTo(2));
        assertThat(metrics.meters().get(1).distribution().sum()
                        + metrics.meters().get(0).distribution().sum())
                .isEqualTo(12);
    }

    @Test
    void gauge_readsItsLatestSource() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        set.gauge(Catalogue.BULKHEAD_RUNNING, () -> 3);
        metrics.show(set);
        set.gauge(Catalogue.BULKHEAD_RUNNING, () -> 4);
        assertThat(metrics.meters()).extracting(Meter::value).containsExactly(4L);
    }

    @Test
    void wrongNumberOfTags_isRejected() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        assertThatThrownBy(() -> set.counter(Catalogue.TIMEOUT_CALLS))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("ft.timeout.calls.total has the tags [method, timedOut]; values for those after the first"
                        + " were []");
    }

    @Test
    void subscriber_isNotifiedOfExistingAndNewMeters() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        var unused = set.counter(Catalogue.RETRIES);
        metrics.show(set);
        Subscription subscription = metrics.subscribe(listener);
        assertThat(told).containsExactly("+ft.retry.retries.total{method=\"a.B.c\"}");
        set.gauge(Catalogue.BULKHEAD_RUNNING, () -> 3);
        assertThat(told).hasSize(2).last().isEqualTo("+ft.bulkhead.executionsRunning{method=\"a.B.c\"}");
        subscription.close();
        set.gauge(Catalogue.BULKHEAD_WAITING, () -> 3);
        assertThat(told).hasSize(2);
        assertThat(unused.value()).isZero();
    }

    @Test
    @Timeout(60)
    void collectedMeterSet_hasItsMetersRemoved() throws InterruptedException {
        showForgotten();
        try (Subscription ignored = metrics.subscribe(listener)) {
            for (int i = 0; told.size() < 2 && !Thread.interrupted(); i++) {
                System.gc();
                metrics.show(new MeterSet(metrics, "a.B.d" + i));
                Thread.onSpinWait();
            }
        }
        assertThat(told)
                .containsExactly(
                        "+ft.retry.retries.total{method=\"a.B.c\"}", "-ft.retry.retries.total{method=\"a.B.c\"}");
    }

    private void showForgotten() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        set.counter(Catalogue.RETRIES).increment();
        metrics.show(set);
    }

    @Test
    void listenerThatThrows_isReportedAndTheOthersAreNotified() {
        IllegalStateException failure = new IllegalStateException("no registry");
        try (Subscription first = metrics.subscribe(meter -> {
                    throw failure;
                });
                Subscription second = metrics.subscribe(listener)) {
            MeterSet set = new MeterSet(metrics, "a.B.c");
            set.counter(Catalogue.RETRIES).increment();
            metrics.show(set);
            assertThat(first).isNotSameAs(second);
        }
        assertThat(broken).containsExactly(failure);
        assertThat(told).hasSize(1);
    }

    @Test
    void successes_areCountedWhileAnybodyWantsThem() {
        assertThat(metrics.countsSuccesses()).isFalse();
        Subscription one = metrics.subscribe(listener);
        Subscription other = metrics.subscribe(listener);
        one.close();
        one.close();
        assertThat(metrics.countsSuccesses()).isTrue();
        metrics.countSuccesses(true);
        other.close();
        assertThat(metrics.countsSuccesses()).isTrue();
        metrics.countSuccesses(false);
        assertThat(switched).containsExactly(true, false);
    }

    @Test
    void subscriberThatWantsNoSuccesses_doesNotEnableTheirCounting() {
        MeterListener modest = new MeterListener() {
            @Override
            public void added(Meter meter) {}

            @Override
            public boolean wantsSuccesses() {
                return false;
            }
        };
        try (Metrics.Subscription ignored = metrics.subscribe(modest)) {
            assertThat(metrics.countsSuccesses()).isFalse();
            try (Metrics.Subscription also = metrics.subscribe(listener)) {
                assertThat(metrics.countsSuccesses()).isTrue();
            }
            assertThat(metrics.countsSuccesses()).isFalse();
        }
    }

    @Test
    void subscriber_isNotifiedOfEachValue() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        metrics.show(set);
        List<String> values = new ArrayList<>();
        MeterListener percentiles = new MeterListener() {
            @Override
            public void added(Meter meter) {}

            @Override
            public void measured(Meter meter, long value, int times) {
                values.add(meter.type().name() + " " + value + " x" + times);
            }
        };
        try (Metrics.Subscription ignored = metrics.subscribe(percentiles)) {
            set.histogram(Catalogue.TIMEOUT_DURATION).record(5, 2);
        }
        set.histogram(Catalogue.TIMEOUT_DURATION).record(7);
        assertThat(values).containsExactly("ft.timeout.executionDuration 5 x2");
    }

    @Test
    void valueCausedByAListener_isNotDeliveredToIt() {
        MeterSet set = new MeterSet(metrics, "a.B.c");
        metrics.show(set);
        Histogram duration = set.histogram(Catalogue.TIMEOUT_DURATION);
        List<Long> values = new ArrayList<>();
        MeterListener sender = new MeterListener() {
            @Override
            public void added(Meter meter) {}

            @Override
            public void measured(Meter meter, long value, int times) {
                values.add(value);
                duration.record(value + 1);
            }
        };
        try (Metrics.Subscription ignored = metrics.subscribe(sender)) {
            duration.record(1);
            duration.record(5);
        }
        assertThat(values).containsExactly(1L, 5L);
        assertThat(duration.value()).isEqualTo(4);
    }

    @Test
    void highCallRate_timesAWeightedSample() {
        long[] now = {0};
        MeterSet set = new MeterSet(metrics, "a.B.c");
        Histogram duration = set.histogram(Catalogue.TIMEOUT_DURATION);
        Sampling sampling = Objects.requireNonNull(set.sampling(() -> now[0]));
        for (int i = 0; i < 100; i++) {
            now[0] += 2_000_000;
            assertThat(sampling.pick()).as("500 a second are all timed").isEqualTo(1);
        }
        int picked = 0;
        for (int i = 0; i < 10_000_000; i++) {
            now[0] += 1_000;
            int times = sampling.pick();
            picked += times > 0 ? 1 : 0;
            if (times > 0) {
                duration.record(1, times);
            }
        }
        assertThat(picked).as("a thousand a second, of a million").isBetween(4_000, 20_000);
        assertThat(duration.value()).as("stand for all").isBetween(9_000_000L, 11_000_000L);
    }
}
