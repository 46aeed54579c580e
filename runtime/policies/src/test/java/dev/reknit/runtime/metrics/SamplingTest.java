package dev.reknit.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.ref.Reference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SamplingTest {
    private final Metrics metrics = new Metrics(() -> {}, (listener, failure) -> {});

    @Test
    void timeEveryCall_stopsSamplingAtOnceAndUntilItIsSwitchedOff() {
        MeterSet meters = new MeterSet(metrics, "a.B.c");
        meters.histogram(Catalogue.TIMEOUT_DURATION);
        metrics.show(meters);
        Sampling sampling = meters.sampling(() -> 0);
        assertThat(burst(sampling)).contains(0);

        metrics.timeEveryCall(true);
        assertThat(burst(sampling)).containsOnly(1);

        metrics.timeEveryCall(false);
        assertThat(burst(sampling)).contains(0);
        Reference.reachabilityFence(meters);
    }

    /** Returns the weights of many calls at one instant; 0 for a call that is not timed. */
    private static int[] burst(Sampling sampling) {
        return IntStream.range(0, 2_000).map(any -> sampling.pick()).toArray();
    }
}
