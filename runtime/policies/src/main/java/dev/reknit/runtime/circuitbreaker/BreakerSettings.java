package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerWindow;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.time.Nanos;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a {@link CircuitBreaker}. Durations are capped at 292 years.
 *
 * @param volume the size of a count-based window
 * @param slowCallNanos 0 if calls are not timed
 * @param windowNanos the length of a time-based window; 0 for a count-based one
 * @param trialWindow the number of trials to which the ratios apply; 0 if all trials must succeed
 */
record BreakerSettings(
        long delayNanos,
        int volume,
        double failureRatio,
        int successThreshold,
        long slowCallNanos,
        double slowCallRatio,
        long windowNanos,
        long trialTimeoutNanos,
        int minimumCalls,
        double delayFactor,
        long maxDelayNanos,
        int trialWindow) {
    /** The ratio of the longest open time to {@code delay}, if {@code maxDelay} is not set. */
    private static final int DEFAULT_GROWTH = 10;

    /**
     * Creates settings without the optional attributes: the breaker opens only on a full window, and the open time is
     * constant.
     */
    BreakerSettings(
            long delayNanos,
            int volume,
            double failureRatio,
            int successThreshold,
            long slowCallNanos,
            double slowCallRatio,
            long windowNanos,
            long trialTimeoutNanos) {
        this(
                delayNanos,
                volume,
                failureRatio,
                successThreshold,
                slowCallNanos,
                slowCallRatio,
                windowNanos,
                trialTimeoutNanos,
                volume,
                1,
                delayNanos,
                0);
    }

    /**
     * Reads the settings from an annotation.
     *
     * @throws IllegalArgumentException if {@link BreakerNumbers#violations()} finds a number out of range; the message
     *     names all such numbers
     */
    static BreakerSettings of(CircuitBreaker breaker, boolean trialsByRatio) {
        BreakerNumbers numbers = BreakerNumbers.of(breaker);
        List<Violation> violations = new ArrayList<>(numbers.violations());
        violations.addAll(numbers.violations(breaker.minimumCalls(), breaker.delayFactor(), breaker.maxDelay()));
        Violation.refuseAny(violations, "CircuitBreaker", "");
        long delayNanos = Nanos.of(breaker.delay(), breaker.delayUnit());
        int minimum = breaker.minimumCalls() == 0 ? breaker.requestVolumeThreshold() : breaker.minimumCalls();
        return new BreakerSettings(
                delayNanos,
                breaker.requestVolumeThreshold(),
                breaker.failureRatio(),
                breaker.successThreshold(),
                Nanos.of(breaker.slowCall(), breaker.slowCallUnit()),
                breaker.slowCallRatio(),
                breaker.window() == BreakerWindow.TIME
                        ? Nanos.of(breaker.windowDuration(), breaker.windowDurationUnit())
                        : 0,
                Nanos.of(breaker.trialTimeout(), breaker.trialTimeoutUnit()),
                breaker.window() == BreakerWindow.TIME ? minimum : Math.min(minimum, breaker.requestVolumeThreshold()),
                breaker.delayFactor(),
                breaker.maxDelay() == 0
                        ? (long) ((double) delayNanos * DEFAULT_GROWTH)
                        : Nanos.of(breaker.maxDelay(), breaker.delayUnit()),
                trialsByRatio ? Math.min(minimum, breaker.successThreshold()) : 0);
    }

    // Implemented by hand, because linking the generated record methods slows down the first call.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BreakerSettings that && components().equals(that.components());
    }

    @Override
    public int hashCode() {
        return components().hashCode();
    }

    private List<Object> components() {
        return List.of(
                delayNanos,
                volume,
                failureRatio,
                successThreshold,
                slowCallNanos,
                slowCallRatio,
                windowNanos,
                trialTimeoutNanos,
                minimumCalls,
                delayFactor,
                maxDelayNanos,
                trialWindow);
    }

    /** Returns the number of trials whose outcomes the breaker needs to close. */
    int neededTrials() {
        return trialWindow == 0 ? successThreshold : trialWindow;
    }

    /** Returns the reason to open again after a number of trials, or null. */
    @Nullable
    String trialsFailed(int trials, int failed, int slow) {
        if (trialWindow == 0) {
            if (failed > 0) {
                return "a trial failed";
            }
            return slow > 0 ? "a trial was slow" : null;
        }
        if (PackedCounts.reaches(PackedCounts.of(trials, failed), trialWindow, failureRatio)) {
            return failed + " of " + trials + " trials failed";
        }
        return PackedCounts.reaches(PackedCounts.of(trials, slow), trialWindow, slowCallRatio)
                ? slow + " of " + trials + " trials were slow"
                : null;
    }

    /** Returns how long the breaker stays open after a number of failed trials in a row. */
    long openNanos(int failedTrials) {
        return failedTrials == 0 || delayFactor == 1
                ? delayNanos
                : Math.min(maxDelayNanos, (long) (delayNanos * Math.pow(delayFactor, failedTrials)));
    }

    /** Creates an empty window. The factory methods keep the verifier from loading the kinds that are not used. */
    Window window(long now) {
        if (windowNanos > 0) {
            return TimeWindow.of(windowNanos, now);
        }
        return volume <= BitWindow.MAX_SIZE ? new BitWindow(volume) : RingWindow.of(volume);
    }

    /** Returns whether outcomes that were recorded under other settings can be kept. */
    boolean keepsOutcomesOf(BreakerSettings other) {
        return windowNanos == other.windowNanos
                && slowCallNanos == other.slowCallNanos
                && (volume == other.volume || windowNanos > 0);
    }

    /** Returns whether a call of the given duration counts as slow. */
    boolean isSlow(long nanos) {
        return slowCallNanos > 0 && nanos > slowCallNanos;
    }

    /** Returns the reason to open if the counted failures reach the threshold; otherwise null. */
    @Nullable
    String failedTooOften(long tally) {
        return PackedCounts.reaches(tally, minimumCalls, failureRatio) ? reason(tally, "failed") : null;
    }

    /** Returns the reason for opening if too many calls were slow; otherwise null. */
    @Nullable
    String slowTooOften(long tally) {
        return PackedCounts.reaches(tally, minimumCalls, slowCallRatio) ? reason(tally, "slow") : null;
    }

    private static String reason(long tally, String what) {
        return PackedCounts.marked(tally) + " of " + PackedCounts.total(tally) + " calls " + what;
    }
}
