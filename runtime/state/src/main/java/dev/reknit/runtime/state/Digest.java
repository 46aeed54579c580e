package dev.reknit.runtime.state;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAmount;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Computes hashes that are the same in every process. Strings, numbers, enum constants and dates are hashed by value;
 * any other object only counts as not null. The mixing function is Stafford's variant 13 of MurmurHash3's finalizer.
 *
 * @hidden Internal; not part of the API.
 */
public final class Digest {
    private static final long NOT_NULL = 1;

    private Digest() {}

    /** Returns the hash of one value. */
    public static long of(@Nullable Object value) {
        if (value == null) {
            return 0;
        } else if (value instanceof Enum<?> constant) {
            return constant.name().hashCode();
        }
        return isValue(value) ? value.hashCode() : NOT_NULL;
    }

    /** Returns whether an object is hashed by value. */
    public static boolean tells(Object value) {
        return value instanceof Enum || isValue(value);
    }

    /** Returns the hash for the object that holds a field: its name if it is an enum constant, otherwise a constant. */
    static long ofHolder(@Nullable Object holder) {
        return holder instanceof Enum<?> constant ? constant.name().hashCode() : NOT_NULL;
    }

    /**
     * Returns whether an object is of a value type. Tests the common types first. Most other objects belong to the
     * application, and one test of the class loader excludes them faster than a series of type tests.
     */
    private static boolean isValue(Object value) {
        return value instanceof String
                || value instanceof Long
                || value instanceof Integer
                || (value.getClass().getClassLoader() == null && isValueOfPlatform(value));
    }

    private static boolean isValueOfPlatform(Object value) {
        return value instanceof Double
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof Short
                || value instanceof Byte
                || value instanceof Float
                || value instanceof BigDecimal
                || value instanceof BigInteger
                || value instanceof UUID
                || isOfTime(value);
    }

    /**
     * Returns whether an object is a {@code java.time} value. The hash codes of those classes depend only on their
     * values.
     */
    private static boolean isOfTime(Object value) {
        return (value instanceof Temporal || value instanceof TemporalAmount)
                && value.getClass().getName().startsWith("java.time.");
    }

    /** Mixes another value into a hash. */
    public static long mix(long digest, long value) {
        long mixed = (digest + value) * 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
