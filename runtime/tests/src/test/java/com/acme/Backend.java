package com.acme;

import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** A composed annotation whose attribute both policies have. */
@CircuitBreaker
@RateLimit
@Retention(RetentionPolicy.RUNTIME)
public @interface Backend {
    String name();
}
