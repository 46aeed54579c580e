package dev.reknit.runtime;

import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.runtime.internal.AttemptStack;
import java.util.Optional;

/**
 * Describes the running attempt of the nearest enclosing call that has {@link Retry#exposeAttempt()}.
 *
 * <pre>{@code
 * @Retry(exposeAttempt = true)
 * String fetch(String name) throws IOException {
 *     return (CurrentAttempt.number() == 1 ? cache : origin).read(name);
 * }
 * }</pre>
 *
 * <p>The attempt is visible on every thread on which Reknit runs it. In a method that returns a stage, it is visible
 * until the method returns, so read it before you register callbacks.
 */
public final class CurrentAttempt {
    private CurrentAttempt() {}

    /**
     * Returns the number of the attempt; 1 for the first.
     *
     * @throws RefusedCallException if no enclosing call exposes its attempts
     */
    public static int number() {
        return current().number();
    }

    /**
     * Returns the exception of the previous attempt; empty in the first attempt, and if the previous one returned a
     * result.
     *
     * @throws RefusedCallException if no enclosing call exposes its attempts
     */
    public static Optional<Throwable> lastFailure() {
        return Optional.ofNullable(current().lastFailure());
    }

    private static AttemptStack.Entry current() {
        AttemptStack.Entry attempt = AttemptStack.current();
        if (attempt == null) {
            throw new RefusedCallException(
                    "CurrentAttempt is used outside a call that exposes its attempts; write @Retry(exposeAttempt = true) on the method, and check that it is woven and enabled");
        }
        return attempt;
    }
}
