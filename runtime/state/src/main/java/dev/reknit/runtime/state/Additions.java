package dev.reknit.runtime.state;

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
 * Finds what a collection has that its copy has not, by identity: elements, keys, and values. A collection that logs its changes would have told of
 * each of these, too, and perhaps of more; so if two processes tell of equally many, they tell of the same.
 *
 * @hidden Internal; not part of the API.
 */
public final class Additions {
    /** Exactly these: to read them runs no code of the application, and they are not made for several threads. */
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

    /** How far it looks for the place where both go on in the same way. */
    private static final int MOST_SKIPPED = 8;

    private final Contents before;
    private final Contents now;

    /** What is not matched yet: the values of the copy by their keys, and the places of the collection. */
    private final Map<@Nullable Object, List<@Nullable Object>> gone = new IdentityHashMap<>(4);

    private final List<Integer> come = new ArrayList<>();

    private Additions(Saved<?, ?> copy) {
        before = new Contents(copy);
        now = new Contents(copy.anew());
    }

    /** Whether an object is a collection of the platform that is not made for several threads, and that no woven code has constructed. */
    public static boolean isPlainCollection(Object object) {
        return PLAIN.contains(object.getClass());
    }

    /** Tells what an object has got since it was copied, if it is such a collection. */
    static void tell(Saved<?, ?> copy, WrittenValues to) {
        if (isPlainCollection(copy.object()) && (copy.asksOthers() || !copy.holds())) {
            Additions additions = new Additions(copy);
            additions.match();
            additions.tell(to, copy.object() instanceof Map);
        }
    }

    /** Goes through both side by side, which is enough for nearly all and asks for no hash. */
    private void match() {
        int old = 0;
        int at = 0;
        while (at < now.size()) {
            if (isSame(old, at)) {
                old++;
                at++;
            } else if (old == before.size() || isAdded(old, at)) {
                come.add(at++);
            } else {
                gone(old++);
            }
        }
        while (old < before.size() && !come.isEmpty()) {
            gone(old++);
        }
    }

    /** A guess, for a place where the two differ. */
    private boolean isAdded(int old, int at) {
        for (int skipped = 1; skipped <= MOST_SKIPPED; skipped++) {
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

    private void gone(int old) {
        gone.computeIfAbsent(before.keys[old], any -> new ArrayList<>(1)).add(before.value(old));
    }

    private void tell(WrittenValues to, boolean isMap) {
        for (int at : come) {
            Object key = now.keys[at];
            List<@Nullable Object> had = gone.get(key);
            if (had == null || had.isEmpty()) {
                to.given(key);
                if (isMap) {
                    to.mapped(key, now.value(at));
                }
            } else if (had.remove(had.size() - 1) != now.value(at)) {
                to.mapped(key, now.value(at));
            }
        }
    }

    /** Elements count as keys without values. */
    private static final class Contents {
        private final @Nullable Object[] keys;
        private final @Nullable Object @Nullable [] values;

        Contents(Saved<?, ?> saved) {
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
