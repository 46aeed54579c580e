package dev.reknit.runtime.state.collections;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Maps the entries of a {@link LinkedHashTable} to their indexes and back, in logarithmic time. Guarded by the same
 * lock as the table's {@link SpliceRecorder}.
 *
 * <p>The entries occupy ascending slots of an array, with gaps. A Fenwick tree counts the occupied slots. The array has
 * room for a number of appends proportional to its size, so rebuilding it takes amortized constant time.
 */
final class LinkIndex {
    /** One slot in this many is left free, for entries that a rollback restores. */
    private static final int RUN = 8;

    private static final int MAX_SHIFTED = 64;

    private final @Nullable Link<?, ?>[] slots;
    private final int[] counts;

    LinkIndex(@Nullable Link<?, ?> first, int size) {
        slots = new Link<?, ?>[Math.multiplyExact(2, size + RUN)];
        counts = new int[slots.length + 1];
        int slot = size / RUN;
        for (Link<?, ?> each = first; each != null; each = each.after) {
            slot += slot % RUN == 0 ? 2 : 1;
            place(each, slot);
            counts[slot + 1] = 1;
        }
        for (int i = 1; i < counts.length; i++) {
            if (Integer.lowestOneBit(i) < counts.length - i) {
                counts[i + Integer.lowestOneBit(i)] += counts[i];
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
            before += counts[i];
        }
        return before;
    }

    Link<?, ?> get(int index) {
        int slot = 0;
        int left = index;
        for (int step = Integer.highestOneBit(slots.length); step > 0; step >>= 1) {
            if (step < counts.length - slot && counts[slot + step] <= left) {
                slot += step;
                left -= counts[slot];
            }
        }
        return Objects.requireNonNull(slots[slot]);
    }

    /** Adds an entry that was just linked; returns false if no slot near it is free. */
    boolean add(Link<?, ?> link) {
        int from = link.before == null ? 0 : link.before.slot + 1;
        int end = link.after == null ? slots.length : link.after.slot;
        if (from == end) {
            return shiftIn(link, from);
        }
        if (link.after == null) {
            place(link, from);
        } else {
            place(link, link.slot >= from && link.slot < end && link.before != null ? link.slot : end - 1);
        }
        count(link.slot, 1);
        return true;
    }

    private boolean shiftIn(Link<?, ?> link, int slot) {
        for (int free = slot; free < slots.length && free - slot < MAX_SHIFTED; free++) {
            if (slots[free] == null) {
                for (int i = free; i > slot; i--) {
                    place(Objects.requireNonNull(slots[i - 1]), i);
                }
                place(link, slot);
                count(free, 1);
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
        count(link.slot, -1);
        return true;
    }

    private void place(Link<?, ?> link, int slot) {
        slots[slot] = link;
        link.slot = slot;
    }

    private void count(int slot, int change) {
        for (int i = slot + 1; i > 0 && i < counts.length; i += Integer.lowestOneBit(i)) {
            counts[i] += change;
        }
    }
}
