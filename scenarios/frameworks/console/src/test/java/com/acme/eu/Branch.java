package com.acme.eu;

import dev.reknit.CircuitBreaker;

/** Has the simple name and the method of another class. */
public class Branch {
    @CircuitBreaker(requestVolumeThreshold = 1, delay = 3_600_000)
    public void get(String item) {
        throw new IllegalStateException("closed");
    }
}
