package com.acme.heirs;

import dev.reknit.Retry;

/** A generic superclass with a retry. */
@Retry(maxRetries = 1, jitter = 0)
public abstract class Taking<T> {
    public abstract String take(T value);
}
