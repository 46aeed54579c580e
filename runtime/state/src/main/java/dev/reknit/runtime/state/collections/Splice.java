package dev.reknit.runtime.state.collections;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The undo entry for a range of a {@link CopyOnWriteArrayList} that was replaced by other elements. Other threads may
 * have changed the list since. Undoing therefore uses {@code replaceAll} and {@code removeIf}, which visit the elements
 * in order under the list's lock.
 *
 * <p>If the range has kept its length, its old elements are written back in place. Otherwise the inserted elements are
 * removed, by identity, and the old ones are inserted at {@code start}. An inserted element that is no longer at its
 * index is searched for from the end of the list.
 */
final class Splice extends Change {
    private final CopyOnWriteArrayList<@Nullable Object> list;
    private final int start;

    /** The removed elements. May be filled in while the change is made. */
    final List<@Nullable Object> before;

    /** The inserted elements. May be filled in while the change is made. */
    final List<@Nullable Object> after;

    @SuppressWarnings("unchecked")
    Splice(CopyOnWriteArrayList<?> list, int start, List<?> before, List<?> after) {
        this.list = (CopyOnWriteArrayList<@Nullable Object>) list;
        this.start = start;
        this.before = (List<@Nullable Object>) before;
        this.after = (List<@Nullable Object>) after;
    }

    @Override
    void rollBack() {
        if (before.size() == after.size()) {
            restoreInPlace();
            return;
        }
        List<@Nullable Object> notFound = new ArrayList<>(after);
        if (!after.isEmpty() && !removeInPlace(notFound)) {
            notFound.removeIf(this::removeLastOccurrence); // Another thread may have shifted them.
        }
        // An element that the change kept is in both "before" and "after". If it was not found, another thread has
        // removed it, and it stays removed.
        List<@Nullable Object> toRestore = new ArrayList<>(before);
        for (Object each : notFound) {
            removeSame(toRestore, each);
        }
        insert(toRestore);
    }

    private void insert(List<@Nullable Object> toRestore) {
        while (true) {
            try {
                list.addAll(Math.min(start, list.size()), toRestore);
                return;
            } catch (IndexOutOfBoundsException shrunk) {
                // Another thread removed elements between size() and addAll(); try again.
            }
        }
    }

    /** Restores the range in one step. A position whose element another thread has replaced is left alone. */
    private void restoreInPlace() {
        int[] index = {-start}; // Counts relative to the start of the range.
        list.replaceAll(each -> {
            int i = index[0]++;
            return i >= 0 && i < after.size() && each == after.get(i) ? before.get(i) : each;
        });
    }

    /** Removes the inserted elements that have not moved, also from {@code notFound}. Returns whether that was all. */
    private boolean removeInPlace(List<@Nullable Object> notFound) {
        int[] index = {-start}; // Counts relative to the start of the range.
        boolean[] found = new boolean[after.size()];
        list.removeIf(each -> {
            int i = index[0]++;
            return i >= 0 && i < after.size() && (found[i] = each == after.get(i));
        });
        for (int i = after.size() - 1; i >= 0; i--) {
            if (found[i]) {
                notFound.remove(i);
            }
        }
        return notFound.isEmpty();
    }

    private boolean removeLastOccurrence(@Nullable Object element) {
        @Nullable Object[] now = list.toArray();
        int last = now.length - 1;
        while (last >= 0 && now[last] != element) {
            last--;
        }
        int at = last;
        int[] index = {0};
        return last >= 0 && list.removeIf(each -> index[0]++ == at && each == element);
    }

    private static void removeSame(List<@Nullable Object> from, @Nullable Object element) {
        for (int i = 0; i < from.size(); i++) {
            if (from.get(i) == element) {
                from.remove(i);
                return;
            }
        }
    }
}
