package dev.reknit.runtime.redundancy;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether two answers agree: by the application's method, by equality, or by a numeric tolerance. Two failures
 * agree if their classes and messages are equal.
 *
 * @param method compares results; null for none
 * @param tolerance by how much numbers may differ
 * @param alike accepts further pairs of results or failures as equivalent
 */
record Agreement(@Nullable OwnerMethod method, double tolerance, BiPredicate<Object, Object> alike) {
    /** Returns whether two results agree. An exception of the application's method is propagated. */
    boolean holds(@Nullable Object owner, @Nullable Object one, @Nullable Object other) throws Throwable {
        OwnerMethod comparison = method;
        if (comparison != null && comparison.takes(one, other)) {
            return Boolean.TRUE.equals(comparison.call(owner, one, other));
        }
        return Objects.deepEquals(one, other)
                || (one != null && other != null && alike.test(one, other))
                || areNear(one, other);
    }

    /** Compares numbers, also within arrays, lists, maps and optionals. */
    private boolean areNear(@Nullable Object one, @Nullable Object other) {
        if (one == null || other == null || one.equals(other)) {
            return Objects.equals(one, other);
        }
        if (one instanceof Number a && other instanceof Number b) {
            return differLittle(a, b);
        }
        if (one instanceof List<?> a && other instanceof List<?> b) {
            return areNear(a.toArray(), b.toArray());
        }
        if (one instanceof Optional<?> a && other instanceof Optional<?> b) {
            return areNear(a.orElse(null), b.orElse(null));
        }
        if (one instanceof Map<?, ?> a && other instanceof Map<?, ?> b) {
            return a.keySet().equals(b.keySet())
                    && a.keySet().stream().allMatch(key -> areNear(a.get(key), b.get(key)));
        }
        // The tolerance does not apply to byte arrays, because they hold raw data rather than measurements.
        return one.getClass().isArray()
                && other.getClass().isArray()
                && !(one instanceof byte[])
                && Array.getLength(one) == Array.getLength(other)
                && IntStream.range(0, Array.getLength(one))
                        .allMatch(i -> areNear(Array.get(one, i), Array.get(other, i)));
    }

    /**
     * Returns whether two numbers are within the tolerance. Exact numbers are compared as decimals, because a double
     * cannot distinguish large integers.
     */
    private boolean differLittle(Number a, Number b) {
        return isExact(a) && isExact(b)
                ? new BigDecimal(a.toString())
                                .subtract(new BigDecimal(b.toString()))
                                .abs()
                                .compareTo(BigDecimal.valueOf(tolerance))
                        <= 0
                : tolerance > 0 && Math.abs(a.doubleValue() - b.doubleValue()) <= tolerance;
    }

    private static boolean isExact(Number number) {
        return number instanceof Long || number instanceof BigInteger || number instanceof BigDecimal;
    }

    /** Whether two failures are the same. */
    boolean holds(Throwable one, Throwable other) {
        return one.getClass() == other.getClass()
                && (Objects.equals(one.getMessage(), other.getMessage()) || alike.test(one, other));
    }
}
