package org.springframework.samples.clinic;

import dev.reknit.RateLimit;

/** A client in the package of Spring's sample applications. */
public interface Visits {
    @RateLimit(value = 1, window = 600_000)
    int count();
}
