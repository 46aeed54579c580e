package dev.reknit.runtime.encoding;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a graph that is read: for each its number, where its newest record stands, and, once it is made, the object. Found by
 * number in an open hash table, in which eight neighbours in number are neighbours in memory, and each eight are somewhere else. All in a row would be
 * found faster, but in a state that has lived long there are many rows, and where two of them meet, each search goes through a whole one.
 */
final class Slots {
    private static final int FEWEST_BITS = 4;
    private static final int FEWEST = 1 << (FEWEST_BITS - 1);
    private static final int ROW_BITS = 3;
    private static final int IN_ROW = (1 << ROW_BITS) - 1;

    /** 2 to the power of 64, divided by the golden ratio: spreads numbers that rise by any step. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private int[] table = new int[1 << FEWEST_BITS];

    /** What takes a row's hash to its place among the rows of the table. */
    private int shift = Long.SIZE - FEWEST_BITS + ROW_BITS;

    private long[] numbers = new long[FEWEST];
    private int count;

    /** Where the record is: which part, and the place in it of what comes next: the fields, and when it is made, the other fields. */
    int[] parts = new int[FEWEST];

    int[] places = new int[FEWEST];

    /** Where the record's fields begin, for ever. */
    int[] starts = new int[FEWEST];

    int[] ends = new int[FEWEST];
    int[] classes = new int[FEWEST];

    @Nullable
    Object[] objects = new @Nullable Object[FEWEST];

    void clear() {
        Arrays.fill(table, 0);
        Arrays.fill(objects, 0, count, null);
        Arrays.fill(classes, 0, count, 0);
        count = 0;
    }

    int count() {
        return count;
    }

    long number(int slot) {
        return numbers[slot];
    }

    /** The slot of a number; -1 if it has none. */
    int find(long number) {
        int mask = table.length - 1;
        for (int at = place(number); ; at = (at + 1) & mask) {
            int slot = table[at] - 1;
            if (slot < 0 || numbers[slot] == number) {
                return slot;
            }
        }
    }

    /** Where a number belongs in the table. */
    private int place(long number) {
        int row = (int) ((number >>> ROW_BITS) * SPREAD >>> shift);
        return (row << ROW_BITS) + ((int) number & IN_ROW);
    }

    /** The slot of a number, which is made if it is not there. */
    int of(long number) {
        int found = find(number);
        if (found >= 0) {
            return found;
        }
        if (count == numbers.length) {
            grow();
        }
        numbers[count] = number;
        enter(count);
        return count++;
    }

    private void enter(int slot) {
        int mask = table.length - 1;
        int at = place(numbers[slot]);
        while (table[at] != 0) {
            at = (at + 1) & mask;
        }
        table[at] = slot + 1;
    }

    private void grow() {
        int size = count * 2;
        numbers = Arrays.copyOf(numbers, size);
        parts = Arrays.copyOf(parts, size);
        places = Arrays.copyOf(places, size);
        starts = Arrays.copyOf(starts, size);
        ends = Arrays.copyOf(ends, size);
        classes = Arrays.copyOf(classes, size);
        objects = Arrays.copyOf(objects, size);
        table = new int[size * 2];
        shift--;
        for (int i = 0; i < count; i++) {
            enter(i);
        }
    }

    void record(int slot, int type, int part, int place, int end) {
        classes[slot] = type;
        parts[slot] = part;
        places[slot] = place;
        starts[slot] = place;
        ends[slot] = end;
    }
}
