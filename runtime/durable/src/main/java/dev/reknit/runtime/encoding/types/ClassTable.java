package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.ByteOutput;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the numbers by which encoded objects refer to their classes. Also checks that recovery would be allowed to
 * instantiate a class before it is written. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ClassTable extends DescriptorTable {
    /** The class numbers, indexed by serializer id; 0 for a class that has none yet. */
    private volatile int[] numbers = {};

    /** The types that recovery may instantiate; null for any. */
    private volatile @Nullable StateTypes types;

    /** The classes for which {@link #isExcluded} has returned true. */
    private volatile List<Serializer> excluded = List.of();

    /** Whether constants are written like other objects, instead of by name. */
    public boolean hasConstantsAsData;

    /** Creates an empty table. */
    public ClassTable() {}

    /** Sets the types that recovery may instantiate. Objects of other types must not be written. */
    public void allow(StateTypes readable) {
        types = readable;
        excluded = List.of();
    }

    @Nullable
    StateTypes types() {
        return types;
    }

    /** Returns the resolver for references to other durable objects. */
    public StateOwners owners() {
        StateTypes readable = types;
        return readable == null ? StateOwners.NONE : readable.owners();
    }

    /** Returns whether recovery can instantiate a class. A class that has a number was checked before. */
    boolean isReadable(Serializer serializer) {
        int[] now = numbers;
        StateTypes readable = types;
        return serializer.id < now.length && now[serializer.id] != 0
                || readable == null
                || serializer instanceof UnknownSerializer
                || readable.find(serializer.descriptor()) != null;
    }

    /** Returns whether a class is not {@linkplain #isReadable readable}, and caches a positive answer. */
    boolean isExcluded(Serializer serializer) {
        List<Serializer> known = excluded;
        if (known.contains(serializer)) {
            return true;
        }
        if (isReadable(serializer)) {
            return false;
        }
        excluded = Stream.concat(known.stream(), Stream.of(serializer)).toList();
        return true;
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

    /**
     * Encodes the descriptions of the newer classes, for {@link CallDecoding#classes}.
     *
     * @param from the number of earlier classes to omit
     */
    public byte[] describe(int from) {
        ByteOutput to = new ByteOutput();
        write(from, to);
        return Arrays.copyOf(to.bytes(), to.length());
    }
}
