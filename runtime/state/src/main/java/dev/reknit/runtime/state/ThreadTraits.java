package dev.reknit.runtime.state;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassCache;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.Collection;
import java.util.Hashtable;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.Vector;

/**
 * What a class declares about its use by several threads.
 *
 * @param isConcurrent whether it is a thread-safe class of the JDK, or has a volatile field, a lock or a monitor
 * @param hasCalls whether it has checkpointed methods, by which other threads may change it
 * @param isMeter whether it is a meter or a registry of Micrometer or Dropwizard Metrics
 * @param mayBeService whether it is unwoven, so that its synchronized blocks are unknown, and is no collection, record
 *     or other serializable data
 */
record ThreadTraits(boolean isJdk, boolean isConcurrent, boolean hasCalls, boolean isMeter, boolean mayBeService) {
    // The bits of bitsOf: what the use barriers need to know about an operand.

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

    private static final ClassValue<Integer> BITS = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            boolean isJdk = TypeRules.isJdk(type);
            return (findUseBarriers(type) ? 0 : OPAQUE)
                    | (Tracked.class.isAssignableFrom(type) ? TRACKED : 0)
                    | (TrackedCollection.class.isAssignableFrom(type) ? TRACKED_COLLECTION : 0)
                    | (isJdk ? JDK : 0)
                    | (isJdk && isView(type) ? VIEW : 0)
                    | (isJdk && SortedSet.class.isAssignableFrom(type) ? SORTED_SET : 0)
                    | (isFunction(type) ? FUNCTION : 0);
        }
    };

    private static final ClassValue<ThreadTraits> OF = new ClassCache<>() {
        @Override
        protected ThreadTraits computeValue(Class<?> type) {
            return TypeRules.isJdk(type) || type.isArray() ? ofJdk(type) : ofOther(type);
        }
    };

    static ThreadTraits of(Class<?> type) {
        return OF.get(type);
    }

    /** Returns whether a class and its superclasses outside the JDK call {@link UseLog}. */
    static boolean hasUseBarriers(Class<?> type) {
        return !has(bitsOf(type), OPAQUE);
    }

    /** One lookup replaces several tests for interfaces, each of which takes longer than a getter if it fails. */
    static int bitsOf(Class<?> type) {
        return BITS.get(type);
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

    private static boolean findUseBarriers(Class<?> type) {
        if (TypeRules.isJdk(type) || type.isArray()) {
            return false;
        }
        if (type.isHidden()) { // A serializable method reference keeps its original target.
            return isMarked(type) && !Serializable.class.isAssignableFrom(type);
        }
        Class<?> parent = type.getSuperclass();
        return isMarked(GeneratedClasses.bean(type))
                && (parent == null || TypeRules.isJdk(parent) || hasUseBarriers(parent));
    }

    /** Returns whether the code that a class itself declares has use barriers. */
    static boolean isMarked(Class<?> type) {
        return declares(type.isHidden() || type.isInterface() ? type.getNestHost() : type, "reknit$uses");
    }

    private static ThreadTraits ofJdk(Class<?> type) {
        boolean isConcurrent = type.getName().startsWith("java.util.concurrent.")
                || type.getName().startsWith("java.util.Collections$Synchronized")
                || type.getName().equals("java.util.Collections$SetFromMap")
                || Vector.class.isAssignableFrom(type)
                || Hashtable.class.isAssignableFrom(type)
                || type == StringBuffer.class;
        return new ThreadTraits(true, isConcurrent, false, false, false);
    }

    private static ThreadTraits ofOther(Class<?> type) {
        ThreadTraits parent = of(Objects.requireNonNullElse(type.getSuperclass(), Object.class));

        return new ThreadTraits(
                false,
                parent.isConcurrent
                        || declares(type, "reknit$locks")
                        || declaresSynchronization(type)
                        || CacheCodec.covers(type),
                parent.hasCalls || declares(type, "reknit$scopes"),
                parent.isMeter
                        || type.getName().equals("io.micrometer.core.instrument.AbstractMeter")
                        || type.getName().equals("io.micrometer.core.instrument.MeterRegistry")
                        || type.getName().equals("com.codahale.metrics.MetricRegistry")
                        || type.getName().equals("com.codahale.metrics.Timer"),
                !(Tracked.class.isAssignableFrom(type)
                        || Serializable.class.isAssignableFrom(type)
                        || Iterable.class.isAssignableFrom(type)
                        || Map.class.isAssignableFrom(type)
                        || type.isRecord()));
    }

    /** Returns whether the weaver has added a marker. Reading its value would initialize the class. */
    private static boolean declares(Class<?> type, String marker) {
        try {
            return type.getDeclaredField(marker).isSynthetic();
        } catch (NoSuchFieldException | LinkageError unwoven) {
            return false;
        }
    }

    private static boolean declaresSynchronization(Class<?> type) {
        try {
            for (Field each : type.getDeclaredFields()) {
                boolean synchronizes = Modifier.isVolatile(each.getModifiers())
                        || each.getType().getPackageName().equals("java.util.concurrent.locks");
                if (synchronizes && !each.isSynthetic() && !Modifier.isStatic(each.getModifiers())) {
                    return true;
                }
            }
            for (Method each : type.getDeclaredMethods()) {
                if (Modifier.isSynchronized(each.getModifiers()) && !Modifier.isStatic(each.getModifiers())) {
                    return true;
                }
            }
        } catch (LinkageError missing) {
            // A member has the type of an optional dependency that is missing.
        }
        return false;
    }
}
