package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.EntryCursor;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UseLog;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.codecs.ThreadSafety;
import dev.reknit.runtime.state.codecs.TrackedFields;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.Buffer;
import java.util.Collection;
import java.util.EnumSet;
import java.util.Hashtable;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.Vector;
import java.util.concurrent.TimeUnit;

/**
 * The traits of a class and the budgets by which this package infers who has written an object, each with the program
 * that it serves. Programs rely on all of them, so a changed value changes results.
 *
 * @param isJdk whether it belongs to the JDK, whose methods write only to their receiver. A call that puts one key into
 *     a shared map then leaves the other keys alone
 * @param isConcurrent whether it is a thread-safe class of the JDK, or has a volatile field, a lock or a monitor. A
 *     failed call that has only read a ticket counter must not reset the tickets of other threads
 * @param hasCalls whether it has checkpointed methods, by which other threads may change it, as several carts change
 *     one stock
 */
record ThreadTraits(boolean isJdk, boolean isConcurrent, boolean hasCalls) {
    // ---- budgets

    /** The references that the windows on one object may compare. A loop over a shared queue would be quadratic. */
    static final int FREE_WORK = 4096;

    /** The copies of the object that they may cost besides, so that a few calls on a large client stay separate. */
    static final int FREE_COPIES = 3;

    /** A comparison of up to this many references is not charged, so that a loop over an atomic stays separate. */
    static final int SMALL = 8;

    /** The operands that wait for an alias search. An import that passes each row to a library must not retain all. */
    static final int MAX_OPERANDS = 64;

    /** The operands of one class that are noted. Searching the beans of a loop would slow each successful call down. */
    static final int MAX_OF_CLASS = 8;

    /** The references that the alias searches of one call follow. A client may lead to the whole application. */
    static final int MAX_SEARCH_WORK = 1 << 16;

    /**
     * The writes that the history of an object retains, while one call waits for a payment and others keep ordering. A
     * section that is older than all of them counts as overwritten.
     */
    static final int MAX_RETAINED_WRITES = 100_000;

    /** The log position up to which the written values are noted. A long batch drops its repeated entries from there. */
    static final int MAX_POSITION = EntryCursor.REPEATS_DROPPED_FROM;

    /** The writes to one array whose values are noted, so that a numeric loop does not pay for them. */
    static final int MAX_ELEMENT_WRITES = 256;

    /** The wait of a rollback for its locks. An owner may wait for the failed call by a future, which shows no cycle. */
    static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    // ---- the bits of bitsOf: what the use barriers need to know about an operand

    /** Its code has no use barriers, as in a library that fills a list which the call passes to it. */
    static final int OPAQUE = 1;

    /** A woven object, which a mapper may fill by reflection. */
    static final int TRACKED = 1 << 1;

    /** A collection that logs its changes, and so needs no window. */
    static final int TRACKED_COLLECTION = 1 << 2;

    /** See {@link #isJdk}. */
    static final int JDK = 1 << 3;

    /** An object of the JDK that may write to another object which it does not expose, such as a key set. */
    static final int VIEW = 1 << 4;

    /** A sorted set of the JDK, which may be a range of another. */
    static final int SORTED_SET = 1 << 5;

    /** A lambda of a class without use barriers, which may write to the objects in the static fields of that class. */
    static final int UNWOVEN_LAMBDA = 1 << 6;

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
                    | (type.isHidden() && !isMarked(type) ? UNWOVEN_LAMBDA : 0);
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

    private static boolean isView(Class<?> type) {
        boolean isContainer = Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || Map.Entry.class.isAssignableFrom(type);
        String name = type.getName();
        return Buffer.class.isAssignableFrom(type)
                || ((isContainer || Iterator.class.isAssignableFrom(type))
                        && (name.indexOf('$') > 0 || !Modifier.isPublic(type.getModifiers()))
                        && !EnumSet.class.isAssignableFrom(type)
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
                && (parent == null || TypeRules.isJdk(parent) || (hasUseBarriers(parent) && !hidesWrites(type)));
    }

    /** The logged writes of a woven library open no window, so they would seem foreign in a copied subclass. */
    private static boolean hidesWrites(Class<?> type) {
        return Libraries.isWovenLibrary(type) && !TrackedFields.of(type).woven();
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
        return new ThreadTraits(true, isConcurrent, false);
    }

    private static ThreadTraits ofOther(Class<?> type) {
        ThreadTraits parent = of(Objects.requireNonNullElse(type.getSuperclass(), Object.class));

        return new ThreadTraits(
                false,
                parent.isConcurrent
                        || declares(type, "reknit$locks")
                        || declaresSynchronization(type)
                        || (Libraries.isLibrary(type) && !type.isRecord() && ThreadSafety.synchronizes(type))
                        || CacheCodec.covers(type),
                parent.hasCalls || declares(type, "reknit$scopes"));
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
            for (Field each : ClassFields.declaredBy(type)) {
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
