package org.shelves;

import java.util.Arrays;

/** A library class with transient contents and no serialized form. */
public class Tally {
    private transient int[] counts = {};

    public void add(int count) {
        counts = Arrays.copyOf(counts, counts.length + 1);
        counts[counts.length - 1] = count;
    }

    @Override
    public String toString() {
        return Arrays.toString(counts);
    }
}
