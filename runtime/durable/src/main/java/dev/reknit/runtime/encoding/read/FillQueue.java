package dev.reknit.runtime.encoding.read;

import java.util.Arrays;

/**
 * A FIFO queue of the {@linkplain dev.reknit.runtime.encoding slots} whose objects are created, but whose fields and
 * contents are not yet loaded.
 */
final class FillQueue {
    private int[] slots = new int[8];
    private int first;
    private int last;

    void add(int slot) {
        if (last == slots.length) {
            System.arraycopy(slots, first, slots, 0, last - first);
            last -= first;
            first = 0;
            if (last > slots.length / 2) {
                slots = Arrays.copyOf(slots, slots.length * 2);
            }
        }
        slots[last++] = slot;
    }

    boolean isEmpty() {
        return first == last;
    }

    int take() {
        return slots[first++];
    }

    void clear() {
        first = 0;
        last = 0;
    }
}
