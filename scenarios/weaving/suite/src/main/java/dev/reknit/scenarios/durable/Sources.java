package dev.reknit.scenarios.durable;

import dev.reknit.Retry;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Helpers that a journaled method reaches through an interface, by inheritance, and behind an annotation. */
final class Sources {
    abstract static class Base implements Supplier<String> {
        @Override
        public String get() {
            return String.valueOf(Math.random());
        }
    }

    static final class Heir extends Base {}

    static final class Guarded implements Supplier<String> {
        @Override
        @Retry
        public String get() {
            return UUID.randomUUID().toString();
        }
    }

    private Sources() {}

    static List<Supplier<String>> of(int salt) {
        return List.of(new Heir(), new Guarded(), () -> salt + " " + System.nanoTime());
    }
}
