package dev.reknit.weaver.check.cases;

import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.HttpFailures;
import java.io.IOException;
import java.time.temporal.ChronoUnit;

/** Right and wrong uses of {@link Classify} and {@link Idempotent}. */
final class ClassifyCases {
    private ClassifyCases() {}

    static class Methods {
        @Retry(retryOn = IOException.class)
        @Classify(value = HttpFailures.class, failIf = "isOutage", causes = true)
        @Idempotent
        void right() {}

        @Classify(value = Classifier.class, failIf = "isOutage", retryIf = "missing", maxRetryAfter = -1)
        @Expect({
            "error: @Classify.maxRetryAfter = -1: is out of range; allowed: 0 or more",
            "error: @Classify.value = dev.reknit.Classifier: is an interface; name a class that implements it; allowed: a concrete class",
            "error: @Classify.failIf = \"isOutage\": names no predicate; declare static boolean isOutage(exception or result)",
            "error: @Classify.retryIf = \"missing\": names no predicate; declare static boolean missing(exception or result)"
        })
        static void wrong() {}

        @Classify(maxRetryAfterUnit = ChronoUnit.SECONDS)
        @Expect(
                "error: @Classify.maxRetryAfterUnit = SECONDS: is the unit of the default maxRetryAfter = 60000; write maxRetryAfter as well")
        void unitAlone() {}

        @Hedge
        @Idempotent(false)
        @Expect("error: @Hedge: cannot be combined with @Idempotent(false), which forbids a second"
                + " attempt; remove @Hedge")
        void hedged() {}

        boolean isOutage(IOException failure) {
            return true;
        }
    }
}
