package dev.reknit.runtime.encoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the classes in an encoding: 2, 3, 4 …. A class keeps its number as long as its description is unchanged.
 * Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ClassTable {
    /**
     * A marker in place of a class number: the entry has further contents of an object that an earlier record began.
     */
    static final int MORE = 0;

    /** A marker in place of a class number: the entry has changes to an object that was written earlier. */
    static final int CHANGES = 1;

    static final int FIRST = 2;

    private final List<Descriptor> described = new ArrayList<>();

    /** The size of {@code described}. Volatile, so that journaled calls can read it without taking the lock. */
    private volatile int size;

    private final Map<Descriptor, Integer> known = new HashMap<>();

    /** The class numbers, indexed by serializer id. */
    private volatile int[] numbers = {};

    /** The types that recovery may instantiate; null for any. */
    private volatile @Nullable StateTypes types;

    /** Creates an empty table. */
    public ClassTable() {}

    /** Sets the types that recovery may instantiate. Objects of other types must not be written. */
    public void allow(StateTypes readable) {
        types = readable;
    }

    @Nullable
    StateTypes types() {
        return types;
    }

    /** Returns the resolver for references to other durable objects. */
    StateOwners owners() {
        StateTypes readable = types;
        return readable == null ? StateOwners.NONE : readable.owners();
    }

    /** Returns whether recovery can instantiate a class that is written for the first time. */
    boolean mayComeBack(Serializer serializer) {
        int[] now = numbers;
        StateTypes readable = types;
        return serializer.id < now.length && now[serializer.id] != 0
                || readable == null
                || serializer instanceof UnknownSerializer
                || readable.find(serializer.descriptor()) != null;
    }

    int number(Serializer serializer) {
        int[] now = numbers;
        if (serializer.id < now.length && now[serializer.id] != 0) {
            return now[serializer.id];
        }
        return add(serializer);
    }

    private synchronized int add(Serializer serializer) {
        int number = add(serializer.descriptor());
        int[] now = Arrays.copyOf(numbers, Math.max(numbers.length, serializer.id + 1));
        now[serializer.id] = number;
        numbers = now;
        return number;
    }

    /** Adds a description, and returns its number. Stored descriptions must be added in their stored order. */
    synchronized int add(Descriptor descriptor) {
        return known.computeIfAbsent(descriptor, any -> {
            described.add(any);
            size = described.size();
            return size + FIRST - 1;
        });
    }

    synchronized Descriptor descriptor(int number) {
        return described.get(number - FIRST);
    }

    /** Returns the number of classes in the table. */
    public int size() {
        return size;
    }

    /**
     * Encodes the descriptions of the newer classes, for {@link CallDecoding#classes}.
     *
     * @param from the number of earlier classes to omit
     */
    public byte[] describe(int from) {
        StateWriter to = new StateWriter(this, new CallNumbers());
        write(from, to);
        return Arrays.copyOf(to.bytes(), to.length());
    }

    /**
     * Writes the descriptions of the newer classes.
     *
     * @param from the number of earlier classes to omit
     */
    synchronized void write(int from, StateWriter to) {
        to.putCount(from + FIRST);
        for (Descriptor each : described.subList(from, described.size())) {
            each.write(to);
        }
    }
}
