package com.acme;

import dev.reknit.Configured;
import dev.reknit.Retry;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/** A composed annotation. The weaver ignores those in the runtime's own packages. */
@Retry(maxRetries = 3)
@Configured("payments")
@Retention(RetentionPolicy.RUNTIME)
public @interface Remote {}
