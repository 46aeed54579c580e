package dev.reknit.runtime.state;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassCache;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Hashtable;
import java.util.Map;
import java.util.Objects;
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
    private static final ClassValue<Boolean> HAS_USE_BARRIERS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (TypeRules.isJdk(type) || type.isArray()) {
                return false;
            }
            if (type.isHidden()) { // A serializable method reference keeps its original target.
                return isMarked(type) && !Serializable.class.isAssignableFrom(type);
            }
            Class<?> parent = type.getSuperclass();
            return isMarked(GeneratedClasses.bean(type)) && (parent == null || TypeRules.isJdk(parent) || get(parent));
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
        return HAS_USE_BARRIERS.get(type);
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
