package dev.reknit.runtime.state.collections;

import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The undo entry for sorting a {@link CopyOnWriteArrayList}. Undoing it returns each element to its former position. If
 * other threads have changed the list since, the elements are instead sorted by their former positions, and the
 * elements that those threads added are placed at the end.
 */
final class Sorting extends Change {
    private final CopyOnWriteArrayList<@Nullable Object> list;

    /** The former order; null until the first comparison. If no comparison was made, there is nothing to undo. */
    @Nullable
    Object @Nullable [] before;

    @SuppressWarnings("unchecked")
    Sorting(CopyOnWriteArrayList<?> list) {
        this.list = (CopyOnWriteArrayList<@Nullable Object>) list;
    }

    @Override
    void rollBack() {
        @Nullable Object[] oldOrder = before;
        if (oldOrder == null) {
            return;
        }
        int[] index = {0};
        boolean[] sameElements = {true};
        // replaceAll holds the list's lock, so the check at the first element and the restoration are atomic.
        list.replaceAll(each -> {
            if (index[0] == 0) {
                sameElements[0] = haveSame(list.toArray(), oldOrder);
            }
            return sameElements[0] ? oldOrder[index[0]++] : each;
        });
        if (!sameElements[0]) {
            Map<@Nullable Object, Integer> oldIndexes = new IdentityHashMap<>();
            for (int i = 0; i < oldOrder.length; i++) {
                oldIndexes.putIfAbsent(oldOrder[i], i);
            }
            list.sort(Comparator.comparingInt(each -> oldIndexes.getOrDefault(each, Integer.MAX_VALUE)));
        }
    }

    /** Returns whether two arrays contain the same objects, each the same number of times. */
    private static boolean haveSame(@Nullable Object[] one, @Nullable Object[] other) {
        Map<@Nullable Object, Integer> surplus = new IdentityHashMap<>();
        for (Object each : one) {
            surplus.merge(each, 1, Integer::sum);
        }
        for (Object each : other) {
            surplus.merge(each, -1, Integer::sum);
        }
        return one.length == other.length && surplus.values().stream().allMatch(each -> each == 0);
    }
}
