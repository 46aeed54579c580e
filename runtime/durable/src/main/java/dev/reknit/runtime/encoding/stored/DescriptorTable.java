package dev.reknit.runtime.encoding.stored;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Numbers the class descriptions of an encoding: 2, 3, 4 …. A class keeps its number as long as its description is
 * unchanged. Thread-safe.
 */
public class DescriptorTable {
    /**
     * A marker in place of a class number: the entry has further contents of an object that an earlier record began.
     */
    public static final int MORE = 0;

    /** A marker in place of a class number: the entry has changes to an object that was written earlier. */
    public static final int CHANGES = 1;

    /** The number of the first class. */
    public static final int FIRST = 2;

    @GuardedBy("this")
    private final List<Descriptor> described = new ArrayList<>();

    /** The size of {@code described}. Volatile, so that journaled calls can read it without taking the lock. */
    private volatile int size;

    @GuardedBy("this")
    private final Map<Descriptor, Integer> known = new HashMap<>();

    /** Adds a description, and returns its number. Stored descriptions must be added in their stored order. */
    public synchronized int add(Descriptor descriptor) {
        return known.computeIfAbsent(descriptor, any -> {
            described.add(any);
            size = described.size();
            return size + FIRST - 1;
        });
    }

    public synchronized Descriptor descriptor(int number) {
        return described.get(number - FIRST);
    }

    /** Returns the number of classes in the table. */
    public int size() {
        return size;
    }

    /**
     * Writes the descriptions of the newer classes.
     *
     * @param from the number of earlier classes to omit
     */
    public synchronized void write(int from, ByteOutput to) {
        to.putCount(from + FIRST);
        for (Descriptor each : described.subList(from, described.size())) {
            each.write(to);
        }
    }
}
