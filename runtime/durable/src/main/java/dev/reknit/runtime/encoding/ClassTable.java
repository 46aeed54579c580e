package dev.reknit.runtime.encoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of the classes in what is written: 2, 3, 4 …. A class has the same number for as long as its description stays the same. Safe for use by
 * several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class ClassTable {
    /** In the place of a class's number: more contents for an object that was begun in a record before. */
    static final int MORE = 0;

    /** In the place of a class's number: changes of an object that was written before. */
    static final int CHANGES = 1;

    static final int FIRST = 2;

    private final List<Descriptor> described = new ArrayList<>();

    /** Of that list; each call asks for it. */
    private volatile int size;

    private final Map<Descriptor, Integer> known = new HashMap<>();

    /** By the numbers of serializers in this process. */
    private volatile int[] numbers = {};

    /** Those of which objects may come back; null for any. */
    private volatile @Nullable StateTypes types;

    /** Creates an empty one. */
    public ClassTable() {}

    /** Says of which classes objects may come back: of no others are they to be written. */
    public void allow(StateTypes readable) {
        types = readable;
    }

    @Nullable
    StateTypes types() {
        return types;
    }

    /** Who finds what is referred to when it is read. */
    StateOwners owners() {
        StateTypes readable = types;
        return readable == null ? StateOwners.NONE : readable.owners();
    }

    /** Whether objects of a class that is written for the first time can be made again. */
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

    /** Takes a description that stands in what was read; in the order in which they stand there. */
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

    /** How many classes there are. */
    public int size() {
        return size;
    }

    /**
     * Describes all classes but some, for {@link CallDecoding#classes}.
     *
     * @param from how many to leave out, of those that were first
     */
    public byte[] describe(int from) {
        StateWriter to = new StateWriter(this, new CallNumbers());
        write(from, to);
        return Arrays.copyOf(to.bytes(), to.length());
    }

    /**
     * Writes the descriptions of all classes but some.
     *
     * @param from how many to leave out, of those that were first
     */
    synchronized void write(int from, StateWriter to) {
        to.putCount(from + FIRST);
        for (Descriptor each : described.subList(from, described.size())) {
            each.write(to);
        }
    }
}
