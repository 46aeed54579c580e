package dev.reknit.runtime.metrics;

/**
 * Counts the outcomes that the callers of a method see: {@code ft.invocations.total}.
 *
 * @hidden Internal; not part of the API.
 */
public final class InvocationMeters {
    static final String CALLS = "ft.invocations.total";

    private static final String RETURNED = "valueReturned";
    private static final String THROWN = "exceptionThrown";

    private final Counter returned;
    private final Counter thrown;
    private final Counter answered;
    private final Counter answerFailed;
    private final MeterSet set;

    /**
     * Creates the meters of a method.
     *
     * @param fallback whether the method has a fallback
     */
    public InvocationMeters(MeterSet set, boolean fallback) {
        this.set = set;
        String plain = fallback ? "notApplied" : "notDefined";
        returned = set.counter(CALLS, RETURNED, plain);
        thrown = set.counter(CALLS, THROWN, plain);
        answered = fallback ? set.counter(CALLS, RETURNED, "applied") : returned;
        answerFailed = fallback ? set.counter(CALLS, THROWN, "applied") : thrown;
    }

    /** Returns the counter of calls that returned without a fallback. */
    public Counter returned() {
        return returned;
    }

    /**
     * Counts a finished call.
     *
     * @param value whether it returned a value
     * @param fallback whether a fallback was used
     */
    public void ended(boolean value, boolean fallback) {
        if (value) {
            (fallback ? answered : returned).increment();
            Outages outages = set.existingOutages();
            if (outages != null) {
                outages.end();
            }
        } else {
            (fallback ? answerFailed : thrown).increment();
            Outages outages = set.outages();
            if (outages != null) {
                outages.failed();
            }
        }
    }
}
