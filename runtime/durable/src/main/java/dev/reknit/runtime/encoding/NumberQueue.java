package dev.reknit.runtime.encoding;

import java.util.Arrays;

/** Numbers, first come, first served. Mostly each is one more than that before it, so they are kept as runs. */
final class NumberQueue {
    /** For each run its next number, and the one behind its last. */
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

    /** The first; there has to be one. */
    long peek() {
        return runs[first];
    }

    /** Takes the first away. */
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
