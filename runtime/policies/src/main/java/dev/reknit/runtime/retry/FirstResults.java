package dev.reknit.runtime.retry;

import dev.reknit.runtime.Guarded.ResultTest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@code Retry.on} to the first result of a blocking call, on the fast path. That predicate may count its calls
 * or read the result, so it must see each result once. If the call leaves the fast path, the decision is therefore kept
 * for its layer, which the same thread asks next. Thread-safe.
 */
final class FirstResults {
    private final ResultTest test;
    private final Map<Thread, Decision> decisions = new ConcurrentHashMap<>();

    /** The outcome of the predicate. */
    private record Decision(boolean retries, @Nullable Throwable thrown) implements ResultTest {
        @Override
        public boolean test(@Nullable Object self, @Nullable Object value) throws Throwable {
            if (thrown != null) {
                throw thrown;
            }
            return retries;
        }
    }

    FirstResults(ResultTest test) {
        this.test = test;
    }

    /** Returns whether a result needs no retry. Otherwise keeps the decision. */
    boolean accepts(@Nullable Object self, @Nullable Object result) {
        Throwable thrown = null;
        try {
            if (!test.test(self, result)) {
                return true;
            }
        } catch (Throwable broken) {
            thrown = broken;
        }
        decisions.put(Thread.currentThread(), new Decision(/* retries= */ true, thrown));
        return false;
    }

    /** Keeps the decision about an accepted result, whose call needs its layer for another reason. */
    void keepAcceptance() {
        decisions.put(Thread.currentThread(), new Decision(/* retries= */ false, /* thrown= */ null));
    }

    /** Removes and returns the decision that this thread has kept; null if there is none. */
    @Nullable
    ResultTest take() {
        return decisions.remove(Thread.currentThread());
    }
}
