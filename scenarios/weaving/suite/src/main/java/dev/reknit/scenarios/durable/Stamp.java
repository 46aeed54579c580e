package dev.reknit.scenarios.durable;

import java.time.Instant;

/** A record whose factory asks for the time. */
record Stamp(String text, Instant at, long nanos) {
    static Stamp of(String text) {
        return new Stamp(text, Instant.now(), System.nanoTime());
    }
}
