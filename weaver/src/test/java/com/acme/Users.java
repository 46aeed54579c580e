package com.acme;

import dev.reknit.Fallback;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import java.util.Optional;

/** Binds the type variables. */
public class Users extends Repository<String, Long> {
    @Fallback(fallbackMethod = "absent")
    public Optional<String> find(Long id) {
        throw new IllegalStateException("down");
    }

    @Redundant(alternates = "spare")
    public String any(Long[] ids) {
        throw new IllegalStateException("down");
    }

    @Retry(on = "isStale", maxRetries = 1, jitter = 0)
    public String named(Long id) {
        return null;
    }
}
