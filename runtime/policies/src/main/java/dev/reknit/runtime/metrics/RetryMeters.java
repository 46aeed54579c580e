package dev.reknit.runtime.metrics;

/**
 * The metrics {@code ft.retry.*}.
 *
 * @hidden Internal; not part of the API.
 */
public final class RetryMeters {
    static final String CALLS = "ft.retry.calls.total";
    static final String RETRIES = "ft.retry.retries.total";
    static final String PAUSED = "ft.retry.paused.total";

    private final Counter retries;
    private final Counter[] retried = new Counter[End.values().length];
    private final Counter[] notRetried = new Counter[End.values().length];

    /** Why no further attempt was made; each constant is a value of the tag. */
    public enum End {
        /** The result was accepted. */
        VALUE("valueReturned"),
        /** The failure does not qualify for a retry, the delay was interrupted, or the caller cancelled. */
        NOT_RETRYABLE("exceptionNotRetryable"),
        /** The retries or the budget were exhausted, or retries are paused. */
        NO_RETRY_LEFT("maxRetriesReached"),
        /** The retry would have started too late. */
        TOO_LATE("maxDurationReached");

        private final String tag;

        End(String tag) {
            this.tag = tag;
        }
    }

    /** The meters of a method. */
    public RetryMeters(MeterSet set) {
        retries = set.counter(RETRIES);
        for (End each : End.values()) {
            retried[each.ordinal()] = set.counter(CALLS, "true", each.tag);
            notRetried[each.ordinal()] = set.counter(CALLS, "false", each.tag);
        }
    }

    /** Returns the counter of the retries that a pause has prevented. Only a method whose retries can pause has it. */
    public static Counter paused(MeterSet set) {
        return set.counter(PAUSED);
    }

    /** Returns the counter of calls whose first attempt succeeded. */
    public Counter succeededAtOnce() {
        return notRetried[End.VALUE.ordinal()];
    }

    /** Counts a retry. */
    public void retry() {
        retries.increment();
    }

    /** Counts a finished call; call it once for each. */
    public void ended(boolean wasRetried, End end) {
        (wasRetried ? retried : notRetried)[end.ordinal()].increment();
    }
}
