package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.ChangedKey;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the changed keys of maps and sets are collected and written. A reader matches changed keys by their
 * encoded bytes. A key is <i>equal by bytes</i> if it equals another exactly when their bytes are equal. That holds for
 * a string, for example, but not for a woven object with its own {@code equals}, which is encoded as its number.
 */
public final class Keys {
    /** The classes whose instances are equal exactly if their encoded bytes are, so stored keys can be matched. */
    private static final Set<Class<?>> EQUAL_BY_BYTES = Set.of(
            String.class,
            Integer.class,
            Long.class,
            Short.class,
            Byte.class,
            Character.class,
            Boolean.class,
            Double.class,
            Float.class,
            BigInteger.class,
            UUID.class,
            Duration.class,
            Instant.class,
            LocalDate.class,
            LocalDateTime.class,
            LocalTime.class,
            MonthDay.class,
            OffsetDateTime.class,
            OffsetTime.class,
            Period.class,
            Year.class,
            YearMonth.class,
            ZonedDateTime.class);

    private static final ClassValue<Boolean> IS_RECORD_EQUAL_BY_BYTES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            // Only a record whose components are all values is written inline. This check also excludes a record that
            // refers to its own class.
            return Serializers.of(type).descriptor().kind() == Kind.VALUE
                    && hasGeneratedEquals(type)
                    && Stream.of(type.getRecordComponents())
                            .map(RecordComponent::getType)
                            .allMatch(each -> each.isPrimitive() || each.isEnum() || isClassEqualByBytes(each));
        }
    };

    /** The serializers of a record that is equal by bytes, and of the records within it. */
    private static final ClassValue<List<Serializer>> RECORDS_WITHIN = new ClassValue<>() {
        @Override
        protected List<Serializer> computeValue(Class<?> type) {
            List<Serializer> all = new ArrayList<>(List.of(Serializers.of(type)));
            for (RecordComponent each : type.getRecordComponents()) {
                all.addAll(each.getType().isRecord() ? get(each.getType()) : List.of());
            }
            return all;
        }
    };

    private Keys() {}

    /** Wraps a key for comparison by identity, because equal keys of its class may have different bytes. */
    private record Identity(@Nullable Object key) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Identity identity && identity.key == key;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(key);
        }
    }

    /**
     * Returns whether the changes of a collection can be saved key by key. That holds for an array, and for a map or
     * set that does not keep the order of insertion.
     */
    public static boolean areSavedFor(Object collection) {
        if (collection instanceof HashMap || collection instanceof HashSet) {
            return !(collection instanceof LinkedHashMap || collection instanceof LinkedHashSet);
        }
        return collection instanceof ConcurrentHashMap
                || collection instanceof TreeMap
                || collection instanceof TreeSet
                || collection instanceof EnumMap
                || collection.getClass().isArray();
    }

    /**
     * Returns the element that represents a key in a set of changed keys. Two tokens are equal only if their keys have
     * the same bytes. The token of a token, or of a {@link ChangedKey}, is that object itself.
     */
    public static @Nullable Object token(@Nullable Object key) {
        return isKeyEqualByBytes(key, /* sorted= */ false) || key instanceof Identity || key instanceof ChangedKey
                ? key
                : new Identity(key);
    }

    /** Returns the key that a {@link #token} represents. */
    public static @Nullable Object ofToken(@Nullable Object token) {
        if (isKeyEqualByBytes(token, /* sorted= */ false)) {
            return token;
        }
        return token instanceof Identity identity ? identity.key : token instanceof ChangedKey of ? of.key() : token;
    }

    /** Returns whether a collection treats another key as equal to this one exactly if their bytes are equal. */
    public static boolean isFoundByBytes(Object collection, @Nullable Object key) {
        if (collection instanceof TreeMap<?, ?> map) {
            return map.comparator() == null && isKeyEqualByBytes(key, /* sorted= */ true);
        } else if (collection instanceof TreeSet<?> set) {
            return set.comparator() == null && isKeyEqualByBytes(key, /* sorted= */ true);
        }
        return isKeyEqualByBytes(key, /* sorted= */ false);
    }

    /** Returns whether two keys are known to have the same bytes, without encoding them. */
    public static boolean haveSameBytes(@Nullable Object key, @Nullable Object other) {
        return isKeyEqualByBytes(key, /* sorted= */ false) && Objects.equals(key, other);
    }

    /**
     * Returns whether a key equals another exactly if their bytes are equal.
     *
     * @param sorted whether equality is defined by the natural order instead of {@code equals}
     */
    private static boolean isKeyEqualByBytes(@Nullable Object key, boolean sorted) {
        if (key == null || key instanceof String || key instanceof Enum) {
            return true;
        }
        Class<?> type = key.getClass();
        return EQUAL_BY_BYTES.contains(type) || (!sorted && isClassEqualByBytes(type));
    }

    /**
     * Returns whether instances of a class are equal by {@code equals} exactly if their bytes are equal. This includes
     * {@code BigDecimal}, although its natural order treats 1.0 and 1.00 as equal.
     */
    private static boolean isClassEqualByBytes(Class<?> type) {
        return EQUAL_BY_BYTES.contains(type)
                || type == BigDecimal.class
                || (type.isRecord() && IS_RECORD_EQUAL_BY_BYTES.get(type) && !mayHoldConstant(type));
    }

    /** A declared constant is written as its name, and so has other bytes than an equal record. */
    private static boolean mayHoldConstant(Class<?> record) {
        List<Serializer> within = RECORDS_WITHIN.get(record);
        for (int i = 0; i < within.size(); i++) {
            if (within.get(i).hasDeclaredConstants) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a record has the compiler-generated {@code equals}. That method is final, a modifier that is
     * redundant in a record and so is not written by hand.
     */
    private static boolean hasGeneratedEquals(Class<?> type) {
        try {
            Method equals = type.getMethod("equals", Object.class);
            return equals.getDeclaringClass() == type && Modifier.isFinal(equals.getModifiers());
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
