package dev.reknit.runtime.store;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Seeded defects are slow, because each has its own class loader and suite. The default run tests every fourth, and
 * {@code -Pslow} tests all.
 */
final class Sampled {
    private static final int EACH = Boolean.getBoolean("reknit.slow") ? 1 : 4;

    private Sampled() {}

    static <T> List<T> of(List<T> all) {
        return IntStream.range(0, all.size())
                .filter(i -> i % EACH == 0)
                .mapToObj(all::get)
                .toList();
    }
}
