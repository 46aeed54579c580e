package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches a tracked collection during an operation, and detects unreported changes. It reads the collection at each
 * notification, as an immediate checkpoint would, so any later change needs a later notification.
 */
final class ToldChanges extends ChangeTracker {
    private final List<@Nullable Object> keys = new ArrayList<>();
    private boolean whole;

    /** The contents at the last notification. */
    private List<Object[]> seen = List.of();

    private ToldChanges() {}

    @Override
    protected void notified(Marked object) {
        whole = true;
        keep(object, 1);
        seen = contents(object);
    }

    @Override
    protected boolean notified(Marked collection, @Nullable Object key) {
        keys.add(key);
        seen = contents(collection);
        return true;
    }

    /**
     * Applies an operation to a collection, or to a view, which is not checked. A change in a scope must not be
     * reported.
     */
    static <R> R during(Object collection, Supplier<R> step) {
        if (!(collection instanceof Marked marked)) {
            return step.get();
        }
        ToldChanges told = new ToldChanges();
        boolean inScope = UndoLog.current() != null;
        List<Object[]> before = inScope ? List.of() : contents(collection);
        told.keep(marked, 1);
        try {
            return step.get();
        } finally {
            told.retire();
            if (inScope) {
                told.check(!told.isAny(), "told what the log of the scope has: " + told.keys);
            } else {
                told.compare(before, contents(collection), collection instanceof ConcurrentHashMap);
            }
        }
    }

    /** Returns whether a watched collection reports a change during an operation. */
    static boolean isTold(Marked collection, Runnable step) {
        ToldChanges told = new ToldChanges();
        told.keep(collection, 1);
        step.run();
        told.retire();
        return told.isAny();
    }

    private boolean isAny() {
        return whole || !keys.isEmpty();
    }

    /**
     * Removals through the key set of a concurrent map are not reported; the map reports that it has exposed the set.
     */
    private void compare(List<Object[]> before, List<Object[]> after, boolean concurrent) {
        if (concurrent && after.size() < before.size()) {
            return;
        }
        if (isAny() && !isSame(seen, after)) {
            throw new AssertionError("changed after it was told: " + shown(seen) + " became " + shown(after));
        }
        if (whole) {
            return;
        }
        Map<Object, Object> old = byKey(before);
        Map<Object, Object> now = byKey(after);
        old.forEach((key, value) -> check(now.containsKey(key) && now.get(key) == value, key));
        now.forEach((key, value) -> check(old.containsKey(key) && old.get(key) == value, key));
        if (keys.isEmpty()) {
            check(isSame(before, after), "the order was changed, and nothing told");
        }
    }

    private void check(boolean same, Object key) {
        if (!same && keys.stream().noneMatch(each -> each == key || Objects.equals(each, key))) {
            throw new AssertionError("not told: " + key + ", but " + keys);
        }
    }

    private static Map<Object, Object> byKey(List<Object[]> contents) {
        Map<Object, Object> byKey = new IdentityHashMap<>();
        contents.forEach(each -> byKey.put(each[0], each[1]));
        return byKey;
    }

    private static boolean isSame(List<Object[]> one, List<Object[]> other) {
        boolean same = one.size() == other.size();
        for (int i = 0; same && i < one.size(); i++) {
            same = one.get(i)[0] == other.get(i)[0] && one.get(i)[1] == other.get(i)[1];
        }
        return same;
    }

    private static String shown(List<Object[]> contents) {
        return Arrays.deepToString(contents.toArray());
    }

    /** Returns the entries or elements; list elements include their index. */
    private static List<Object[]> contents(Object collection) {
        List<Object[]> contents = new ArrayList<>();
        if (collection instanceof Map<?, ?> map) {
            map.forEach((key, value) -> contents.add(new Object[] {key, value}));
        } else if (collection instanceof Set<?> set) {
            set.forEach(each -> contents.add(new Object[] {each, null}));
        } else {
            List<?> all = collection instanceof BitSet bits
                    ? bits.stream()
                            .mapToObj(each -> String.valueOf(each).intern())
                            .toList()
                    : Arrays.asList(((Collection<?>) collection).toArray());
            for (int i = 0; i < all.size(); i++) {
                contents.add(new Object[] {String.valueOf(i).intern(), all.get(i)});
            }
        }
        return contents;
    }
}
