package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.MapCodec;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the elements, keys and values that a call has added to an ordinary JDK collection, by comparing the collection
 * with its earlier copy, by identity. They become part of the {@linkplain WrittenValues hash} that checks a replay.
 *
 * <p>In the other process, the same collection may be a tracked one, which reports each addition as it happens. It
 * reports all that this class finds, and perhaps more, such as an element that the call has removed again. So if both
 * processes report the same number of additions, they report the same ones, and their hashes can be compared.
 *
 * @hidden Internal; not part of the API.
 */
public final class Additions {
    /**
     * The supported classes, without subclasses. Reading them runs no application code, and they are not thread-safe.
     */
    private static final Set<Class<?>> PLAIN = Set.of(
            ArrayList.class,
            LinkedList.class,
            ArrayDeque.class,
            PriorityQueue.class,
            HashSet.class,
            LinkedHashSet.class,
            TreeSet.class,
            HashMap.class,
            LinkedHashMap.class,
            TreeMap.class,
            EnumMap.class);

    /** How far to look ahead for the position from which the copy and the collection match again. */
    private static final int MAX_SKIPPED = 8;

    private final Contents before;
    private final Contents now;

    /** The entries of the copy that have no match in the collection, as values by key. */
    private final Map<@Nullable Object, List<@Nullable Object>> removed = new IdentityHashMap<>(4);

    /** The positions of the collection's entries that have no match in the copy. */
    private final List<Integer> added = new ArrayList<>();

    private Additions(SavedContents<?, ?> copy) {
        before = new Contents(copy);
        now = new Contents(copy.copyAgain());
    }

    /** Returns whether an object is an ordinary JDK collection: not thread-safe, and not replaced by a tracked one. */
    public static boolean isPlainCollection(Object object) {
        return PLAIN.contains(object.getClass());
    }

    /** Reports the additions to an object since it was copied, if it is a plain collection. */
    public static void report(SavedContents<?, ?> copy, WrittenValues to) {
        if (!isPlainCollection(copy.object())) {
            return;
        }
        // isUnchanged() may call the application's hashCode or comparator, so such a collection is matched without it.
        boolean callsItsKeys = copy.dependsOnOthers();
        if (callsItsKeys || !copy.isUnchanged()) {
            Additions additions = new Additions(copy);
            additions.match();
            additions.report(to, copy.object() instanceof Map);
        }
    }

    /**
     * Fills {@code added} and {@code removed}. It iterates over the copy, at the index {@code old}, and the collection,
     * at the index {@code at}, side by side. That matches nearly all entries without hashing.
     */
    private void match() {
        int old = 0;
        int at = 0;
        while (at < now.size()) {
            if (isSame(old, at)) {
                old++;
                at++;
            } else if (old == before.size() || looksInserted(old, at)) {
                added.add(at++);
            } else {
                noteRemoved(old++);
            }
        }
        // Removed entries serve only to recognize added ones that have merely moved.
        while (old < before.size() && !added.isEmpty()) {
            noteRemoved(old++);
        }
    }

    /** Guesses whether a mismatch is an insertion rather than a removal. */
    private boolean looksInserted(int old, int at) {
        for (int skipped = 1; skipped <= MAX_SKIPPED; skipped++) {
            if (isSame(old + skipped, at)) {
                return false;
            }
            if (isSame(old, at + skipped)) {
                return true;
            }
        }
        return now.size() - at > before.size() - old;
    }

    private boolean isSame(int old, int at) {
        return old < before.size()
                && at < now.size()
                && before.keys[old] == now.keys[at]
                && before.value(old) == now.value(at);
    }

    private void noteRemoved(int old) {
        removed.computeIfAbsent(before.keys[old], _ -> new ArrayList<>(1)).add(before.value(old));
    }

    /**
     * Reports each new key or element as {@code given}, and each new value as {@code mapped}. A key that is also in
     * {@code removed} is not new: it has only moved, or has a new value.
     */
    private void report(WrittenValues to, boolean isMap) {
        for (int at : added) {
            Object key = now.keys[at];
            List<@Nullable Object> oldValues = removed.get(key);
            if (oldValues == null || oldValues.isEmpty()) {
                to.given(key);
                if (isMap) {
                    to.mapped(key, now.value(at));
                }
            } else {
                Object oldValue = oldValues.removeLast(); // Each removal explains only one addition.
                if (oldValue != now.value(at)) {
                    to.mapped(key, now.value(at));
                }
            }
        }
    }

    /**
     * The contents of a map or collection, as keys and values. The elements of a collection are treated as keys without
     * values.
     */
    private static final class Contents {
        private final @Nullable Object[] keys;
        private final @Nullable Object @Nullable [] values;

        Contents(SavedContents<?, ?> saved) {
            if (saved.contents() instanceof MapCodec.Entries entries) {
                keys = entries.keys();
                values = entries.values();
            } else {
                keys = (Object[]) saved.contents();
                values = null;
            }
        }

        int size() {
            return keys.length;
        }

        @Nullable
        Object value(int at) {
            return values == null ? null : values[at];
        }
    }
}
