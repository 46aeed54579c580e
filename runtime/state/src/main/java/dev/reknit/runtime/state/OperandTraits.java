package dev.reknit.runtime.state;

import java.nio.Buffer;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedSet;

/**
 * What the use barriers need to know about a class, as bits. One lookup replaces several tests for interfaces, each of
 * which takes longer than a getter if it fails.
 */
final class OperandTraits {
    /** Its code has no use barriers. */
    static final int OPAQUE = 1;

    static final int TRACKED = 1 << 1;
    static final int TRACKED_COLLECTION = 1 << 2;
    static final int JDK = 1 << 3;

    /** An object of the JDK that may write to another object which it does not expose. */
    static final int VIEW = 1 << 4;

    /** A sorted set of the JDK, which may be a range of another. */
    static final int SORTED_SET = 1 << 5;

    /** A lambda or an anonymous class. */
    static final int FUNCTION = 1 << 6;

    private static final ClassValue<Integer> OF = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            boolean isJdk = TypeRules.isJdk(type);
            return (ThreadTraits.hasUseBarriers(type) ? 0 : OPAQUE)
                    | (Tracked.class.isAssignableFrom(type) ? TRACKED : 0)
                    | (TrackedCollection.class.isAssignableFrom(type) ? TRACKED_COLLECTION : 0)
                    | (isJdk ? JDK : 0)
                    | (isJdk && isView(type) ? VIEW : 0)
                    | (isJdk && SortedSet.class.isAssignableFrom(type) ? SORTED_SET : 0)
                    | (isFunction(type) ? FUNCTION : 0);
        }
    };

    private OperandTraits() {}

    static int of(Class<?> type) {
        return OF.get(type);
    }

    /** Returns whether any of some bits is set. */
    static boolean has(int traits, int bits) {
        return (traits & bits) != 0;
    }

    private static boolean isFunction(Class<?> type) {
        try {
            return type.isHidden() || type.isAnonymousClass();
        } catch (LinkageError missingOuterClass) {
            return false;
        }
    }

    private static boolean isView(Class<?> type) {
        boolean isContainer = Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || Map.Entry.class.isAssignableFrom(type);
        String name = type.getName();
        return Buffer.class.isAssignableFrom(type)
                || ((isContainer || Iterator.class.isAssignableFrom(type))
                        && name.indexOf('$') > 0
                        && !name.startsWith("java.util.ImmutableCollections")
                        && !name.startsWith("java.util.Collections$Unmodifiable")
                        && !name.startsWith("java.util.Collections$Empty"));
    }
}
