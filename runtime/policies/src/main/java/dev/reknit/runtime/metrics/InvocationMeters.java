package dev.reknit.runtime.metrics;

import org.jspecify.annotations.Nullable;

/**
 * What callers see of a method: {@code ft.invocations.total}.
 *
 * @hidden Internal; not part of the API.
 */
public final class InvocationMeters {
    private static final String RETURNED = "valueReturned";
    private static final String THROWN = "exceptionThrown";

    private final Counter returned;
    private final Counter thrown;
    private final Counter answered;
    private final Counter answerFailed;
    private final @Nullable Outages outages;

    /**
     * The meters of a method.
     *
     * @param fallback whether it has one
     */
    public InvocationMeters(MeterSet set, boolean fallback) {
        outages = set.outages();
        String plain = fallback ? "notApplied" : "notDefined";
        returned = set.counter(Catalogue.INVOCATIONS, RETURNED, plain);
        thrown = set.counter(Catalogue.INVOCATIONS, THROWN, plain);
        answered = fallback ? set.counter(Catalogue.INVOCATIONS, RETURNED, "applied") : returned;
        answerFailed = fallback ? set.counter(Catalogue.INVOCATIONS, THROWN, "applied") : thrown;
    }

    /** Counts calls that return without a fallback. */
    public Counter returned() {
        return returned;
    }

    /**
     * A call is over.
     *
     * @param value whether the caller gets a value
     * @param fallback whether a fallback was asked for it
     */
    public void ended(boolean value, boolean fallback) {
        if (value) {
            (fallback ? answered : returned).increment();
            if (outages != null) {
                outages.end();
            }
        } else {
            (fallback ? answerFailed : thrown).increment();
            if (outages != null) {
                outages.failed();
            }
        }
    }
}
