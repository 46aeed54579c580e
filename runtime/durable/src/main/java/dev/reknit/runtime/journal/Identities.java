package dev.reknit.runtime.journal;

import dev.reknit.runtime.encoding.CallEncoding;
import dev.reknit.runtime.journal.commands.EntryInvoker;
import dev.reknit.runtime.state.UndoLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Which of the objects that a call was given, directly or not, are objects of the state: these are the same objects when it is made again. An entry
 * has the number of each in the state, in the place of a copy. For whoever has the object's lock.
 *
 * @hidden Internal; not part of the API.
 */
public final class Identities implements CallEncoding.Known {
    private static final int EACH = Integer.BYTES + Long.BYTES;

    /** By their places among what was given, from 1 on; rising. */
    private int[] places = new int[4];

    private long[] numbers = new long[4];
    private int count;

    private @Nullable JournalOwner owner;
    private @Nullable UndoLog log;

    Identities() {}

    /** Begins with what the next call is given. */
    void begin(JournalOwner owner, UndoLog log) {
        if (this.owner != owner || this.log != log) {
            this.owner = owner;
            this.log = log;
        }
        count = 0;
    }

    /**
     * An object that has no number yet may get one by a checkpoint that is written to the log. One that has a number is
     * {@linkplain UndoLog#reachElement reached}, since the call can change it without reading the state.
     */
    @Override
    public boolean has(Object object, long place) {
        UndoLog log = Objects.requireNonNull(this.log);
        long number = Objects.requireNonNull(owner).numberOf(object, log);
        if (number == 0) {
            return false;
        }
        if (count == places.length) {
            places = Arrays.copyOf(places, count * 2);
            numbers = Arrays.copyOf(numbers, count * 2);
        }
        places[count] = (int) place;
        numbers[count++] = number;
        UndoLog.reachElement(object, log);
        return true;
    }

    /** The others of what was given. */
    List<Object> without(List<Object> given) {
        if (count == 0) {
            return given;
        }
        List<Object> others = new ArrayList<>();
        for (int i = 0, next = 0; i < given.size(); i++) {
            if (next < count && places[next] == i + 1) {
                next++;
            } else {
                others.add(given.get(i));
            }
        }
        return others;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    /** How long they are in an entry. */
    int length() {
        return Integer.BYTES + count * EACH;
    }

    public void write(ByteBuffer to) {
        to.putInt(count);
        for (int i = 0; i < count; i++) {
            to.putInt(places[i]);
            to.putLong(numbers[i]);
        }
    }

    /** Reads those of an entry: the numbers in the state by the places. */
    public static Map<Integer, Long> read(ByteBuffer from) {
        int count = from.getInt();
        Map<Integer, Long> found = count == 0 ? Map.of() : new HashMap<>();
        for (int i = 0; i < count; i++) {
            Long unused = found.put(from.getInt(), from.getLong());
        }
        return found;
    }

    /**
     * Finds the objects.
     *
     * @param objects finds an object of the state by its number; null if that is not there
     * @return by the places
     * @throws ReplayException if one is not there
     */
    public static Map<Integer, Object> find(
            Map<Integer, Long> numbers, LongFunction<@Nullable Object> objects, long position, EntryInvoker runner) {
        if (numbers.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Object> found = new HashMap<>();
        numbers.forEach((place, number) -> {
            Object object = objects.apply(number);
            if (object == null) {
                throw new ReplayException(
                        position,
                        runner.called(),
                        "it was given object " + number
                                + " of the state, which the remaining checkpoint lacks. Restore the damaged or"
                                + " missing files from a copy",
                        null);
            }
            found.put(place, object);
        });
        return found;
    }
}
