package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes keys whose hash code or order never changes, but which {@link CopyRules#isStable} rejects: records of
 * immutable values, and objects that are hashed by identity. A map with such keys can log single changes instead of
 * being copied whole.
 *
 * <p>Calls that recovery replays (command logging) still copy such a map. A replay is checked against a stored hash of
 * the call's undo log, so the entries must be the same as in the release that stored the hash.
 */
final class KeyTypes {
    private static final ClassValue<Boolean> BY_IDENTITY = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("hashCode").getDeclaringClass() == Object.class
                        && type.getMethod("equals", Object.class).getDeclaringClass() == Object.class;
            } catch (NoSuchMethodException | LinkageError unknown) {
                return false;
            }
        }
    };

    private static final ClassValue<Boolean> OF_VALUES = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return isRecordOfValues(type, new HashSet<>());
            } catch (LinkageError missing) {
                return false;
            }
        }
    };

    private KeyTypes() {}

    static boolean hasIdentityHash(Object key) {
        return BY_IDENTITY.get(key.getClass());
    }

    /** Returns whether a key is a record of values, including BigDecimal, BigInteger and other such records. */
    static boolean isRecordOfValues(Object key) {
        return OF_VALUES.get(key.getClass());
    }

    private static boolean isRecordOfValues(Class<?> type, Set<Class<?>> seen) {
        return type.isRecord()
                && (!seen.add(type) // A type that recurs is decided by its first occurrence.
                        || Arrays.stream(type.getRecordComponents())
                                .map(RecordComponent::getType)
                                .allMatch(each -> each == BigDecimal.class
                                        || each == BigInteger.class
                                        || CopyRules.isValueType(each)
                                        || isRecordOfValues(each, seen)));
    }
}
