package dev.reknit.preset;

import dev.reknit.Backoff;
import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.InUnit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.temporal.ChronoUnit;

/**
 * Guards a remote call with a timeout, retries, a circuit breaker and a concurrency limit, whose values are chosen to
 * get the most calls answered.
 *
 * <pre>{@code
 * @Resilient(timeout = 500)
 * HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException { ... }
 * }</pre>
 *
 * <p>A failed attempt is retried, unless such retries have {@linkplain Retry#pauseWhenFutile() almost never succeeded}.
 * If nearly all attempts fail, calls are rejected with
 * {@link CircuitBreakerOpenException} until a trial succeeds. If attempts keep timing out, those that the server could
 * not answer in time are rejected with {@link BulkheadException}. No call to a healthy server is rejected.
 *
 * <p>A call is repeated only if that is known to be safe. The build asks for {@link Idempotent}, unless a request among
 * the arguments or the annotation of a client interface shows the HTTP method. HTTP calls need no {@link Classify}: a
 * 503 is a failure, a 404 is an answer, and a POST is sent once.
 *
 * <p>This annotation stands for the four policies on its declaration, its <em>parts</em>. Their settings, events and
 * meters apply, and their values rank as defaults, below any setting. A {@link Retry}, {@link CircuitBreaker},
 * {@link Timeout} or {@link Bulkhead} beside it replaces that part as a whole. It is inherited like its parts, and also
 * works as a meta-annotation.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
@Retry(
        maxRetries = 4,
        maxDuration = 0,
        delay = 100,
        jitter = 100,
        backoff = Backoff.EXPONENTIAL,
        abortOn = CircuitBreakerOpenException.class,
        pauseWhenFutile = true)
@CircuitBreaker(requestVolumeThreshold = 100, failureRatio = 0.95, delay = 100, delayFactor = 1.25)
@Timeout(5_000)
@Bulkhead(value = 1_000_000, waitingTaskQueue = 0, gracePeriod = 0, adaptToTimeouts = true)
public @interface Resilient {

    /**
     * How long each attempt may take, in {@link #timeoutUnit()}; 0 for no limit. The shorter it is, the sooner an
     * overload is detected. Example: {@code 500} for a server that usually answers within 100 ms.
     */
    @InUnit("timeoutUnit")
    long timeout() default 5_000;

    /**
     * How long the whole call may take, in {@link #timeoutUnit()}; 0 for no limit. It covers all attempts and the waits
     * between them. Example: {@code 5_000} in a request handler, whose thread other requests need.
     *
     * @see Retry#callTimeout()
     */
    @InUnit("timeoutUnit")
    long callTimeout() default 0;

    /** The unit of {@link #timeout()} and {@link #callTimeout()}. */
    ChronoUnit timeoutUnit() default ChronoUnit.MILLIS;

    /**
     * The exceptions that are answers of the server, which are neither retried nor counted by the breaker. Subclasses
     * are included. Example: {@code answers = NoSuchCustomer.class}.
     */
    Class<? extends Throwable>[] answers() default {};

    /**
     * Whether a call waits for the server to recover instead of failing, for up to {@link #callTimeout()}, which must
     * be set. Use it in a batch, whose workers would otherwise discard its items during an outage.
     *
     * @see Retry#awaitRecovery()
     */
    boolean awaitRecovery() default false;

    /**
     * Shares the breaker and the concurrency limit among all methods with this name; empty for none. Example:
     * {@code name = "inventory"} on all methods that call that server.
     */
    String name() default "";

    /** Selects the calls that share one breaker and one limit. Example: {@code KEY} if an argument selects the server. */
    BreakerScope scope() default BreakerScope.METHOD;
}
