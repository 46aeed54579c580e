package dev.reknit.runtime.internal;

import dev.reknit.Verdict;
import org.jspecify.annotations.Nullable;

/**
 * Implemented by the body that an integration passes to a guard. An integration knows more about its call than the
 * outcomes show, and its users configure it without annotations.
 */
public interface IntegratedCall {
    /**
     * Asks for a retry that the policy would make.
     *
     * @param failure null if the attempt has returned a result
     * @return why the retry must not be made; null if it may
     */
    @Nullable
    String requestRetry(Verdict verdict, @Nullable Throwable failure);

    /** Returns the request for the log, such as {@code GET /articles/{id}}, without values. */
    String describe();

    /** Replaces the annotations and attributes in a piece of advice by the settings of the integration. */
    String reword(String advice);
}
