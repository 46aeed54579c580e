package dev.reknit.runtime.encoding.stored;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The objects of a graph that is being read. A slot has an object's number, the position of its newest record, and the
 * object itself once it is created.
 *
 * <p>Slots are found by number in an open-addressing table that keeps each row of eight consecutive numbers adjacent,
 * and scatters the rows. A fully sequential layout would be faster for new state, but long-lived state has many runs of
 * numbers, and where two runs collide each lookup would probe a whole run.
 */
public final class Slots {
    private static final int MIN_BITS = 4;
    private static final int INITIAL_CAPACITY = 1 << (MIN_BITS - 1);
    private static final int ROW_BITS = 3;
    private static final int IN_ROW = (1 << ROW_BITS) - 1;

    /** 2^64 divided by the golden ratio, which spreads numbers evenly whatever their stride. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** Each bucket holds a slot plus one; 0 if it is empty. */
    private int[] table = new int[1 << MIN_BITS];

    /** The right shift that turns a row's hash into its index among the rows. */
    private int shift = Long.SIZE - MIN_BITS + ROW_BITS;

    private long[] numbers = new long[INITIAL_CAPACITY];
    private int count;

    /**
     * The index of the byte array that contains the record. {@link #places} holds the read offset in that array:
     * initially the offset of the final fields and, once the object is created, the offset of the other fields.
     */
    public int[] parts = new int[INITIAL_CAPACITY];

    public int[] places = new int[INITIAL_CAPACITY];

    /** The offset at which the record's fields begin. Unlike {@link #places}, it does not advance. */
    public int[] starts = new int[INITIAL_CAPACITY];

    public int[] ends = new int[INITIAL_CAPACITY];
    /** The number of each object's stored class; 0 if the object has no record. */
    public int[] classes = new int[INITIAL_CAPACITY];

    public @Nullable Object[] objects = new @Nullable Object[INITIAL_CAPACITY];

    /** The slots whose objects were created from their records, and did not exist before. */
    private final BitSet created = new BitSet(0);

    void clear() {
        created.clear();
        Arrays.fill(table, 0);
        Arrays.fill(objects, 0, count, null);
        Arrays.fill(classes, 0, count, 0);
        count = 0;
    }

    public int count() {
        return count;
    }

    public long number(int slot) {
        return numbers[slot];
    }

    public void setCreated(int slot, Object object) {
        objects[slot] = object;
        created.set(slot);
    }

    /** Makes an existing object that of a number. */
    public void bind(long number, Object object) {
        int slot = of(number); // May replace the array.
        objects[slot] = object;
    }

    public boolean isCreated(int slot) {
        return created.get(slot);
    }

    public long highestNumber() {
        return Arrays.stream(numbers, 0, count).max().orElse(0);
    }

    /** Returns the slot of a number, or -1 if it has none. */
    public int find(long number) {
        int mask = table.length - 1;
        for (int at = bucket(number); ; at = (at + 1) & mask) {
            int slot = table[at] - 1;
            if (slot < 0 || numbers[slot] == number) {
                return slot;
            }
        }
    }

    /** Returns the preferred bucket of a number. */
    private int bucket(long number) {
        int row = (int) ((number >>> ROW_BITS) * SPREAD >>> shift);
        return (row << ROW_BITS) + ((int) number & IN_ROW);
    }

    /** Returns the slot of a number, and creates it if necessary. */
    public int of(long number) {
        int found = find(number);
        if (found >= 0) {
            return found;
        }
        if (count == numbers.length) {
            grow();
        }
        numbers[count] = number;
        addToTable(count);
        return count++;
    }

    private void addToTable(int slot) {
        int mask = table.length - 1;
        int at = bucket(numbers[slot]);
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
            addToTable(i);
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
