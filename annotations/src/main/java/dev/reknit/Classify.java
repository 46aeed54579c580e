package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Classifies the exceptions and results of a call once for {@link Retry}, {@link CircuitBreaker}, {@link Fallback},
 * {@link Hedge} and {@link Redundant}. It adds no policy itself.
 *
 * <pre>{@code
 * @Retry
 * @CircuitBreaker
 * @Classify(HttpFailures.class)
 * HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException { ... }
 * }</pre>
 *
 * <p>A policy acts on an exception if both the {@link Verdict} and its own lists, such as {@code retryOn}, call for it.
 * For a result, the verdict alone decides.
 *
 * <p>On a type, it applies to all guarded methods, and on a {@link Redundant} field to all calls of the pool. An
 * annotation on a method replaces those.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE, ElementType.FIELD})
public @interface Classify {
    /**
     * The classifiers; the first verdict wins. {@code @Resilient} and pools classify HTTP after these, unless one of
     * them overrides {@link Classifier#isIdempotent}. Example: {@code SqlFailures.class}.
     */
    Class<? extends Classifier>[] value() default {};

    /**
     * The name of a method of this class that takes an exception or a result, and returns whether the callee failed.
     * The method is called for the outcomes and causes that match its parameter type. It may be overloaded, and takes
     * precedence over the classifiers. Example: {@code failIf = "isOutage"}.
     */
    String failIf() default "";

    /**
     * The name of a method, as for {@link #failIf()}, that returns whether another attempt may succeed. By default,
     * every failure may be retried.
     */
    String retryIf() default "";

    /** Whether the lists of the policies, such as {@code retryOn} and {@code abortOn}, also match causes. */
    boolean causes() default false;

    /**
     * Declares that the call makes a single request or transaction, on one connection, with a client that does not
     * follow redirects, reconnect or retry by itself. A refused connection, status 429 or a deadlock then proves that
     * the call had no effect, so even a call that is not idempotent can be repeated. So does the rejection of an inner
     * call with {@code @Idempotent(false)}, which counts as that request. Example: {@code connectsOnce = true}.
     */
    boolean connectsOnce() default false;

    /**
     * The longest delay that a classifier may request, for example from a {@code Retry-After} header, in
     * {@link #maxRetryAfterUnit()}; 0 or more. If a longer delay is requested, the call is not retried. With
     * {@link Retry#awaitRecovery()}, {@link Retry#callTimeout()} replaces the default.
     */
    @InUnit("maxRetryAfterUnit")
    long maxRetryAfter() default 60_000;

    /** The unit of {@link #maxRetryAfter()}. */
    ChronoUnit maxRetryAfterUnit() default ChronoUnit.MILLIS;

    /** Whether {@link AutoCloseable} results that a policy discards are closed. Disable it for shared objects. */
    boolean closeDiscarded() default true;
}
