package dev.reknit.runtime.state.collections;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps the entries of a {@link LinkedHashTable} to their indexes and back, in logarithmic time. Guarded by the same
 * lock as the table's {@link SpliceRecorder}.
 *
 * <p>The entries occupy ascending slots of an array, with gaps. A Fenwick tree counts the occupied slots. The array has
 * room for a number of appends proportional to its size, so rebuilding it takes amortized constant time.
 *
 * <p>An entry's index is the number of occupied slots before its own. In the slots [-, a, -, b, c], the entry b has
 * slot 3 and index 1. Removing a only empties its slot, which lowers the indexes of b and c without moving them. The
 * array never grows: if {@link #add} finds no room, the table discards this index, and builds another when it needs
 * one.
 */
final class LinkIndex {
    /** One slot in this many is left free, for entries that a rollback restores. */
    private static final int GAP_INTERVAL = 8;

    private static final int MAX_SHIFTED = 64;

    private final @Nullable Link<?, ?>[] slots;

    /**
     * Element {@code i} counts the entries in the {@code lowestOneBit(i)} slots that end with slot {@code i - 1}.
     * Element 0 is unused.
     */
    private final int[] fenwickTree;

    LinkIndex(@Nullable Link<?, ?> first, int size) {
        slots = new Link<?, ?>[Math.multiplyExact(2, size + GAP_INTERVAL)];
        fenwickTree = new int[slots.length + 1];
        int slot = size / GAP_INTERVAL; // Leaves room for insertions at the front.
        for (Link<?, ?> each = first; each != null; each = each.after) {
            slot += slot % GAP_INTERVAL == 0 ? 2 : 1;
            place(each, slot);
            fenwickTree[slot + 1] = 1;
        }
        // Build the tree in linear time, by adding each node to its parent.
        for (int i = 1; i < fenwickTree.length; i++) {
            if (Integer.lowestOneBit(i) < fenwickTree.length - i) {
                fenwickTree[i + Integer.lowestOneBit(i)] += fenwickTree[i];
            }
        }
    }

    /** Returns the index of an entry, or -1 if this index does not contain the entry. */
    int indexOf(Link<?, ?> link) {
        if (link.slot >= slots.length || slots[link.slot] != link) {
            return -1;
        }
        int before = 0;
        for (int i = link.slot; i > 0; i &= i - 1) {
            before += fenwickTree[i];
        }
        return before;
    }

    /** Returns the entry at an index. It follows the longest prefix of the slots that holds {@code index} entries. */
    Link<?, ?> get(int index) {
        int slot = 0;
        int remaining = index;
        for (int step = Integer.highestOneBit(slots.length); step > 0; step >>= 1) {
            if (step < fenwickTree.length - slot && fenwickTree[slot + step] <= remaining) {
                slot += step;
                remaining -= fenwickTree[slot];
            }
        }
        return Objects.requireNonNull(slots[slot]);
    }

    /** Adds an entry that was just linked; returns false if no slot near it is free. */
    boolean add(Link<?, ?> link) {
        int from = link.before == null ? 0 : link.before.slot + 1;
        int end = link.after == null ? slots.length : link.after.slot;
        if (from == end) { // No slot is free between the neighbours.
            return shiftIn(link, from);
        }
        if (link.after == null) {
            place(link, from);
        } else {
            // An entry in the middle returns to its former slot if that lies in the gap; others take the last one.
            place(link, link.slot >= from && link.slot < end && link.before != null ? link.slot : end - 1);
        }
        updateCount(link.slot, 1);
        return true;
    }

    /** Frees a slot for an entry by shifting its successors; returns false if too many would have to move. */
    private boolean shiftIn(Link<?, ?> link, int slot) {
        for (int free = slot; free < slots.length && free - slot < MAX_SHIFTED; free++) {
            if (slots[free] == null) {
                for (int i = free; i > slot; i--) {
                    place(Objects.requireNonNull(slots[i - 1]), i);
                }
                place(link, slot);
                updateCount(free, 1);
                return true;
            }
        }
        return false;
    }

    /** Removes an entry; returns false if this index does not contain the entry. */
    boolean remove(Link<?, ?> link) {
        if (link.slot >= slots.length || slots[link.slot] != link) {
            return false;
        }
        slots[link.slot] = null;
        updateCount(link.slot, -1);
        return true;
    }

    private void place(Link<?, ?> link, int slot) {
        slots[slot] = link;
        link.slot = slot;
    }

    private void updateCount(int slot, int change) {
        for (int i = slot + 1; i > 0 && i < fenwickTree.length; i += Integer.lowestOneBit(i)) {
            fenwickTree[i] += change;
        }
    }
}
