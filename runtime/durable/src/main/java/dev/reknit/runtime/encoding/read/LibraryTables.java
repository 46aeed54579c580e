package dev.reknit.runtime.encoding.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Rehashes the library maps and sets that were recovered field by field. Their tables have the order of the process
 * that saved them, in which enum constants and objects without a {@code hashCode} method had other hash codes.
 */
final class LibraryTables {
    private final List<Object> recovered = new ArrayList<>(0);

    /** Registers a recovered object, if it is a map or a set. */
    void add(Object object) {
        if (object instanceof Map<?, ?> || object instanceof Set<?>) {
            recovered.add(object);
        }
    }

    void clear() {
        recovered.clear();
    }

    /**
     * Refills the tables that cannot find their keys, and returns whether there were any.
     *
     * @param broken receives the class names of the tables that have lost entries, or that still cannot find their keys
     *     because they are unmodifiable
     */
    boolean rehash(Consumer<String> broken) {
        if (recovered.isEmpty()) {
            return false;
        }
        List<Object> stale =
                recovered.stream().filter(each -> !findsItsKeys(each)).toList();
        recovered.clear();
        for (Object each : stale) {
            int size = size(each);
            refill(each);
            if (size(each) < size) {
                broken.accept(each.getClass().getName());
            }
        }
        stale.stream()
                .filter(each -> !findsItsKeys(each))
                .forEach(each -> broken.accept(each.getClass().getName()));
        return !stale.isEmpty();
    }

    private static int size(Object table) {
        return table instanceof Map<?, ?> map ? map.size() : ((Set<?>) table).size();
    }

    private static boolean findsItsKeys(Object table) {
        try {
            Set<?> keys = table instanceof Map<?, ?> map ? map.keySet() : (Set<?>) table;
            return new ArrayList<>(keys).stream().allMatch(keys::contains);
        } catch (RuntimeException unreadable) {
            // An earlier version may have dropped the table's contents. The rest of the state must still load.
            return true;
        }
    }

    @SuppressWarnings("unchecked") // The cast is safe: the table is refilled with its own entries.
    private static void refill(Object table) {
        List<Runnable> insertions = new ArrayList<>();
        try {
            if (table instanceof Map<?, ?>) {
                Map<Object, Object> map = (Map<Object, Object>) table;
                map.forEach((key, value) -> insertions.add(() -> map.put(key, value)));
                map.clear();
            } else {
                Set<Object> set = (Set<Object>) table;
                set.forEach(each -> insertions.add(() -> set.add(each)));
                set.clear();
            }
        } catch (UnsupportedOperationException unmodifiable) {
            return; // An unmodifiable collection may be a view of another table, which is refilled itself.
        }
        insertions.forEach(Runnable::run);
    }
}
