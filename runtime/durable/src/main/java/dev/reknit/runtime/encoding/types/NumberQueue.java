package dev.reknit.runtime.encoding.types;

import java.util.Arrays;

/** A FIFO queue of object numbers. They are mostly consecutive, so they are stored as runs. */
final class NumberQueue {
    /** For each run, its next number and its exclusive end. */
    private long[] runs = new long[2];

    private int first;
    private int end;

    void add(long number) {
        if (end > first && runs[end - 1] == number) {
            runs[end - 1]++;
            return;
        }
        if (end == runs.length) {
            runs = Arrays.copyOf(runs, end * 2);
        }
        runs[end++] = number;
        runs[end++] = number + 1;
    }

    /** Returns the first number. The queue must not be empty. */
    long peek() {
        return runs[first];
    }

    /** Removes the first number. */
    void drop() {
        if (++runs[first] == runs[first + 1]) {
            first += 2;
            if (first == end) {
                first = 0;
                end = 0;
            }
        }
    }
}
