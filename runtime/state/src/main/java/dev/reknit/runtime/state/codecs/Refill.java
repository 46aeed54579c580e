package dev.reknit.runtime.state.codecs;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Refills a cleared collection, and continues after elements that cannot be added. */
final class Refill {
    private @Nullable RuntimeException first;

    /** Adds one element, and remembers the first failure. */
    void attempt(Runnable addition) {
        try {
            addition.run();
        } catch (RuntimeException failure) {
            first = first == null ? failure : first;
        }
    }

    /** Throws the first failure, if there was one. */
    void finish() {
        if (first != null) {
            throw first;
        }
    }

    /**
     * Returns whether a hash table finds each of the given elements. An element whose {@code hashCode} throws counts as
     * found: it was added while {@code hashCode} still worked, and it could not be added again now.
     */
    static boolean allFound(@Nullable Object[] elements, Predicate<@Nullable Object> in) {
        for (Object each : elements) {
            try {
                if (!in.test(each)) {
                    return false;
                }
            } catch (RuntimeException unknown) {
                continue;
            }
        }
        return true;
    }
}
