package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.ReplayException;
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
 * Preserves the identity of arguments that already belong to the durable object, such as the order in
 * {@code book.cancel(order)}. A replay must pass the book's own order, and not a copy. So for each
 * {@linkplain dev.reknit.runtime.durable part} that the arguments lead to, the call's journal entry stores the part's
 * id (its <i>number</i>) instead of its contents. Guarded by the lock of the durable object.
 *
 * @hidden Internal; not part of the API.
 */
public final class Identities implements CallEncoding.Known {
    private static final int BYTES_PER_PART = Integer.BYTES + Long.BYTES;

    /** The indexes of the parts among the objects that the arguments lead to; from 1 on, ascending. */
    private int[] indexes = new int[4];

    private long[] numbers = new long[4];
    private int count;

    private @Nullable JournalOwner owner;
    private @Nullable UndoLog log;

    Identities() {}

    /** Resets this instance for the next call. */
    void begin(JournalOwner owner, UndoLog log) {
        if (this.owner != owner || this.log != log) {
            this.owner = owner;
            this.log = log;
        }
        count = 0;
    }

    /**
     * Returns whether an object is a part of the state, and if so notes its index and number for the entry. A
     * checkpoint may be logged to give a number to a part that has none. A part with a number is {@linkplain
     * UndoLog#copyReadElement reported to the undo log}, since the call can change it without reading it from the
     * state.
     */
    @Override
    public boolean has(Object object, long index) {
        UndoLog log = Objects.requireNonNull(this.log);
        long number = Objects.requireNonNull(owner).numberOf(object, log);
        if (number == 0) {
            return false;
        }
        if (count == indexes.length) {
            indexes = Arrays.copyOf(indexes, count * 2);
            numbers = Arrays.copyOf(numbers, count * 2);
        }
        indexes[count] = (int) index;
        numbers[count++] = number;
        UndoLog.copyReadElement(object, log);
        return true;
    }

    /** Returns the given objects, except the parts of the state. */
    List<Object> without(List<Object> given) {
        if (count == 0) {
            return given;
        }
        List<Object> others = new ArrayList<>();
        for (int i = 0, next = 0; i < given.size(); i++) {
            if (next < count && indexes[next] == i + 1) {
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

    /** Returns the number of bytes that {@link #write} writes. */
    int length() {
        return Integer.BYTES + count * BYTES_PER_PART;
    }

    public void write(ByteBuffer to) {
        to.putInt(count);
        for (int i = 0; i < count; i++) {
            to.putInt(indexes[i]);
            to.putLong(numbers[i]);
        }
    }

    /** Reads the part numbers of an entry, by index. */
    public static Map<Integer, Long> read(ByteBuffer from) {
        int count = from.getInt();
        Map<Integer, Long> found = count == 0 ? Map.of() : new HashMap<>();
        for (int i = 0; i < count; i++) {
            Long _ = found.put(from.getInt(), from.getLong());
        }
        return found;
    }

    /**
     * Returns the parts with the given numbers, by index.
     *
     * @param objects finds a part of the state by its number; null if there is none
     * @throws ReplayException if one is missing
     */
    public static Map<Integer, Object> find(
            Map<Integer, Long> numbers, LongFunction<@Nullable Object> objects, long position, EntryInvoker invoker) {
        if (numbers.isEmpty()) {
            return Map.of();
        }
        Map<Integer, Object> found = new HashMap<>();
        numbers.forEach((index, number) -> {
            Object object = objects.apply(number);
            if (object == null) {
                throw new ReplayException(
                        position,
                        invoker.called(),
                        "it was given object " + number
                                + " of the state, which the remaining checkpoint lacks. Restore the damaged or"
                                + " missing files from a copy",
                        null);
            }
            found.put(index, object);
        });
        return found;
    }
}
