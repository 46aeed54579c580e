package com.acme.publishers;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** A custom annotation that combines several policies. */
@Fallback(Cached.class)
@Retry(maxRetries = 2, delay = 100, jitter = 0)
@CircuitBreaker
@RateLimit
@Timeout(500)
@Bulkhead(1)
@Retention(RetentionPolicy.RUNTIME)
@interface Remote {}
