package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes keys whose hash code and order never change, in addition to the keys that {@link CopyRules#isStable}
 * accepts.
 *
 * <p>A call that is logged as a command must still copy the same collections as in earlier releases, because stored
 * commands are verified by a hash of their undo log.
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

    /** Returns whether a key is a record of values, which may be big numbers or other such records. */
    static boolean isRecordOfValues(Object key) {
        return OF_VALUES.get(key.getClass());
    }

    private static boolean isRecordOfValues(Class<?> type, Set<Class<?>> seen) {
        return type.isRecord()
                && (!seen.add(type)
                        || Arrays.stream(type.getRecordComponents())
                                .map(RecordComponent::getType)
                                .allMatch(each -> each == BigDecimal.class
                                        || each == BigInteger.class
                                        || CopyRules.isValueType(each)
                                        || isRecordOfValues(each, seen)));
    }
}
