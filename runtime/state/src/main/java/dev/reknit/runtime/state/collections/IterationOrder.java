package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.internal.ScalarTypes;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.WrittenValues;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a hash table has a <i>steady</i> iteration order: one that is reproduced in another process that
 * loads the table from a store and makes the same changes. A call that iterates over any other table may behave
 * differently on replay, so such an iteration is reported to the call's journal, through {@link WrittenValues}.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class IterationOrder {
    /** The most keys that a bin may hold. A bin with more keys may become a tree, or make the table grow. */
    private static final int MAX_BIN_SIZE = 7;

    private static final int MAX_RECORD_DEPTH = 4;

    private static final Set<Class<?>> VALUES = ScalarTypes.with(Date.class);

    private static final ClassValue<Boolean> HASHED_BY_VALUE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isHashedByValue(type, MAX_RECORD_DEPTH);
        }
    };

    /** Untracked collections whose order cannot be predicted, and wrappers that may hide one. */
    private static final Set<Class<?>> NEVER_STEADY = Set.of(
            ConcurrentHashMap.class,
            ConcurrentHashMap.KeySetView.class,
            Hashtable.class,
            IdentityHashMap.class,
            WeakHashMap.class,
            Set.of(1, 2).getClass(),
            Set.of(1, 2, 3).getClass(),
            Map.of(1, 1, 2, 2).getClass(),
            Collections.unmodifiableSet(new HashSet<>()).getClass(),
            Collections.unmodifiableMap(new HashMap<>()).getClass(),
            Collections.synchronizedSet(new HashSet<>()).getClass(),
            Collections.synchronizedMap(new HashMap<>()).getClass(),
            Collections.newSetFromMap(new HashMap<>()).getClass());

    private IterationOrder() {}

    /** Reports an unsteady order before woven code iterates over an object. Tracked collections report their own. */
    public static void meet(@Nullable Object any) {
        WrittenValues call = UndoLog.replayableWrites(); // Null unless recovery will replay the running call.
        if (call != null && any != null && isUnsteady(any)) {
            call.metUnsteadyOrder();
        }
    }

    /** Replaces a method reference to {@link Collection#stream}. */
    public static <E extends @Nullable Object> Stream<E> stream(Collection<E> all) {
        meet(all);
        return all.stream();
    }

    /** Replaces a method reference to {@link Map#keySet}. */
    public static <K extends @Nullable Object> Set<K> keySet(Map<K, ?> map) {
        meet(map);
        return map.keySet();
    }

    /** Replaces a method reference to {@link Map#values}. */
    public static <V extends @Nullable Object> Collection<V> values(Map<?, V> map) {
        meet(map);
        return map.values();
    }

    /** Replaces a method reference to {@link Map#entrySet}. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Set<Map.Entry<K, V>> entrySet(
            Map<K, V> map) {
        meet(map);
        return map.entrySet();
    }

    /**
     * Returns whether an object is an untracked collection whose iteration order is not steady. Of a wrapper, only the
     * size is read, since requesting its keys could add a log entry for the wrapped collection.
     */
    private static boolean isUnsteady(Object any) {
        Class<?> type = any.getClass();
        if (type == HashMap.class) {
            return isUnsteadyTable(((Map<?, ?>) any).keySet());
        } else if (type == HashSet.class) {
            return isUnsteadyTable((Set<?>) any);
        }
        return NEVER_STEADY.contains(type) && (any instanceof Map<?, ?> map ? map.size() : ((Set<?>) any).size()) > 1;
    }

    private static boolean isUnsteadyTable(Set<?> keys) {
        try {
            return keys.size() > 1 && !isSteady(keys, TableLength.afterPut(0, keys.size()));
        } catch (ConcurrentModificationException byAnotherThread) {
            return true;
        }
    }

    /**
     * Returns whether inserting the keys, in this order, into a small table of this length reproduces the same order in
     * any process. The length is an assumption that is checked here: collisions may have made the table grow.
     */
    static boolean isSteady(Iterable<?> keys, int length) {
        if (length <= 0 || length > BinOrder.LONGEST_TABLE) {
            return false;
        }
        int lastBin = -1;
        int inBin = 0;
        for (Object key : keys) {
            if (key != null && !HASHED_BY_VALUE.get(key.getClass())) {
                return false;
            }
            int hash = key == null ? 0 : key.hashCode();
            int bin = (hash ^ hash >>> Character.SIZE) & (length - 1); // As HashMap chooses the bin.
            inBin = bin == lastBin ? inBin + 1 : 1;
            if (bin < lastBin || inBin > MAX_BIN_SIZE) { // Bins out of order disprove the assumed length.
                return false;
            }
            lastBin = bin;
        }
        return true;
    }

    /**
     * Returns whether a type's hash code depends only on its value. Application classes do not qualify: their hash code
     * may include that of an enum constant, which differs between processes.
     */
    private static boolean isHashedByValue(Class<?> type, int depth) {
        if (!type.isRecord()) {
            return type.isPrimitive()
                    || VALUES.contains(type)
                    || (type.getPackageName().equals("java.time") && !type.isEnum());
        }
        for (RecordComponent each : type.getRecordComponents()) {
            if (depth == 0 || !isHashedByValue(each.getType(), depth - 1)) {
                return false;
            }
        }
        return true;
    }
}
