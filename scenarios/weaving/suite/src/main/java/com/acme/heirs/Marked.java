package com.acme.heirs;

import dev.reknit.Retry;

/** An interface whose implementations are guarded too. */
@Retry(maxRetries = 1, jitter = 0)
public interface Marked {
    String mark();

    /** Guarded, because it is declared in the annotated interface. */
    default String markTwice() {
        return mark() + " twice";
    }
}
