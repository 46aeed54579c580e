package dev.reknit.runtime.metrics;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Shared code for exporters whose histograms record one value at a time.
 *
 * @hidden Internal; not part of the API.
 */
public final class ExportedHistograms {
    /** The upper limits of the buckets that MicroProfile Fault Tolerance 4.1 asks for. */
    public static final List<Duration> BUCKETS = LongStream.of(
                    5, 10, 25, 50, 75, 100, 250, 500, 750, 1_000, 2_500, 5_000, 7_500, 10_000)
            .mapToObj(Duration::ofMillis)
            .toList();

    private static final int MAX_RECORDINGS = 64;

    private ExportedHistograms() {}

    /**
     * Returns how many times to record a {@linkplain MeterListener#measured sampled} value. The number is capped to
     * keep the call fast. Above 64,000 calls per second, the histogram therefore has too few values, but still the
     * correct distribution.
     */
    public static int recordings(int times) {
        return Math.min(times, MAX_RECORDINGS);
    }
}
