package com.acme.heirs;

import dev.reknit.Retry;
import java.util.function.IntSupplier;

/** An annotated superclass that is not loaded until its subclass is loaded. */
@Retry(maxRetries = 1, jitter = 0)
public abstract class Late {
    public abstract String work(IntSupplier script);
}
