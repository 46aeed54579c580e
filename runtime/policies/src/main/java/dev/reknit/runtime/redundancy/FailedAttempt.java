package dev.reknit.runtime.redundancy;

import dev.reknit.ResultRejectedException;
import dev.reknit.Verdict;
import dev.reknit.runtime.Classification;
import org.jspecify.annotations.Nullable;

/**
 * An attempt that threw, timed out, or returned an unusable result.
 *
 * @param failure for a result, a {@link ResultRejectedException}
 * @param classifiedResult the result if the caller may still receive it, such as an HTTP 503; otherwise null
 */
record FailedAttempt(
        Fault fault,
        Throwable failure,
        Verdict verdict,
        @Nullable Object classifiedResult) {
    static FailedAttempt ofResult(
            String attempt, @Nullable Object result, Verdict verdict, Classification classification) {
        return new FailedAttempt(
                Fault.WRONG,
                new ResultRejectedException(
                        attempt + " returned a result that " + classification.describeFailed(result), result),
                verdict,
                result);
    }

    /** Ends the call with this outcome: returns the result, or throws the failure with the others suppressed. */
    Object deliver(Failures others) throws Throwable {
        if (classifiedResult != null) {
            return classifiedResult;
        }
        others.attachTo(failure);
        throw failure;
    }
}
