package com.acme.matrix;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.temporal.ChronoUnit;

/** A custom annotation that carries the policies for remote calls. */
@Fallback(value = Instead.class, applyOn = Trouble.Hopeless.class)
@Retry(maxRetries = 1, jitter = 0, retryOn = Trouble.Passing.class)
@CircuitBreaker(requestVolumeThreshold = 2, failOn = Trouble.Lasting.class)
@RateLimit(value = 4, window = 1, windowUnit = ChronoUnit.HOURS)
@Timeout(1000)
@Bulkhead(value = 2, waitingTaskQueue = 1)
@Retention(RetentionPolicy.RUNTIME)
public @interface RemoteCall {
    /** A description of the called service. */
    String value() default "";
}
