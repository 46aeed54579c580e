package dev.reknit;

import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the exceptions and results of a client library for {@link Classify}.
 *
 * <p>An implementation is a Spring bean or has a constructor without parameters. It must be thread-safe and free of
 * side effects, because it may see an outcome more than once. If it throws, that is logged, and the outcome counts as
 * unrecognized.
 */
public interface Classifier {
    /**
     * Classifies an exception. If no classifier recognizes it, its cause is classified next.
     *
     * @return null if the exception is not recognized
     */
    default @Nullable Verdict classify(Throwable failure) {
        return null;
    }

    /**
     * Classifies a non-null result; for an asynchronous method, the value of its stage. Runs in every successful call.
     *
     * @return null if the result is not recognized, in which case it is treated as a normal result
     */
    default @Nullable Verdict classifyResult(Object result) {
        return null;
    }

    /**
     * Returns the status of an exception or a result for logs and messages, such as {@code HTTP 503}. The text must
     * contain no secret.
     *
     * @return null if the outcome has no status
     */
    default @Nullable String status(Object outcome) {
        return null;
    }

    /** Returns whether {@link #classifyResult} needs to see the results of a declared type. Primitives are boxed. */
    default boolean inspects(Class<?> resultType) {
        return true;
    }

    /**
     * Returns whether an exception shows that the attempt failed for a reason on the caller's side,
     * such as a deadline that had already passed or a message that is too large. Circuit breakers and pools record nothing for it. Causes are tested
     * too.
     */
    default boolean isLocal(Throwable failure) {
        return false;
    }

    /**
     * Returns false if the method or its arguments show that a call is not idempotent. An {@link Idempotent} annotation
     * takes precedence.
     */
    default boolean isIdempotent(Method method, List<@Nullable Object> arguments) {
        return true;
    }

    /**
     * Returns the resource that a result holds, such as a response body. The resource must belong to this result alone,
     * so that no other attempt can return it. If the result is discarded, the resource is closed before the next retry.
     *
     * @return null for none
     */
    default @Nullable AutoCloseable resource(Object result) {
        return null;
    }
}
