package dev.reknit.runtime.circuitbreaker;

import org.jspecify.annotations.Nullable;

/**
 * Outermost calls that have failed without a success between them, and whose inner calls were counted in their place.
 * Successful helpers can outnumber their failures in the window, so a series that would fill the window opens the
 * breaker by itself.
 *
 * @param since when the first call ended; unused for a count-based window
 */
record FailureSeries(long calls, long since) {
    /** Returns the series after one more failed call. It starts again if its calls are too rare for a time window. */
    static FailureSeries extend(@Nullable FailureSeries series, BreakerSettings settings, long now) {
        return series == null || series.hasExpired(settings, now)
                ? new FailureSeries(1, now)
                : new FailureSeries(series.calls + 1, series.since);
    }

    private boolean hasExpired(BreakerSettings settings, long now) {
        long windows = settings.windowNanos() == 0 ? 0 : (now - since) / settings.windowNanos();
        return windows > 1 || (windows == 1 && calls < settings.minimumCalls());
    }

    boolean fillsWindow(BreakerSettings settings, long now) {
        return settings.windowNanos() == 0 ? calls >= settings.volume() : now - since >= settings.windowNanos();
    }
}
