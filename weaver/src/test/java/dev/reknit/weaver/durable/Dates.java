package dev.reknit.weaver.durable;

import java.time.Instant;

/** A helper of {@link Diary}. */
final class Dates {
    private Dates() {}

    static String now() {
        return Instant.now().toString();
    }
}
