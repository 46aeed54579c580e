package dev.reknit.weaver.durable;

import java.time.Instant;
import java.util.function.Supplier;

/** A helper of {@link Diary}. */
final class Dates {
    record Now() implements Supplier<Instant> {
        @Override
        public Instant get() {
            return Instant.now();
        }
    }

    private Dates() {}

    static String now() {
        return Instant.now().toString();
    }
}
