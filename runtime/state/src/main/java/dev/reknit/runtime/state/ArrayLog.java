package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.ElementsCodec;
import dev.reknit.runtime.state.threads.ThreadWrites;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The write barriers for arrays. Woven code calls them before it writes to an array, or passes one to unwoven code. An
 * array or index for which the write itself will throw is ignored.
 *
 * <p>A barrier asks {@link ArrayMarks} how much to save, and appends one of two kinds of entry to the undo log.
 * {@code ELEMENT} holds the old value of one element. {@code WHOLE} holds a copy of the array, after which the scope
 * logs no further writes to it. The {@code report} methods serve the replay hash instead: after a replayable call, they
 * read the new values of the elements that these entries cover.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ArrayLog {
    static final Undo ELEMENT = new ElementUndo();

    public static final Undo WHOLE = new WholeUndo();

    /** The longest array that is compared with its copy for the replay hash. Comparing is much slower than copying. */
    private static final int MAX_COMPARED = 1 << 12;

    /**
     * The number of elements that can be copied and compared in the time that it takes to log and commit one element.
     */
    private static final int ELEMENT_COST = 256;

    /** A range of up to this many elements is always logged element by element. */
    private static final int MAX_SHORT_RANGE = 4;

    private static final int ANY_INDEX = -1;

    private ArrayLog() {}

    // ---- barriers

    /**
     * Called after woven code has created an array with so many dimensions, or has received a new one from the JDK.
     * {@code log} is null outside of calls.
     */
    public static void created(Object array, int dimensions, @Nullable UndoLog log) {
        if (log != null) {
            log.arrays().created.add(array, dimensions);
        }
    }

    /** Called before {@code array[index] = ...}, for any element type. */
    public static void write(@Nullable Object array, int index, UndoLog log) {
        if (array == null) {
            return;
        }
        if (log.arrays().isSaved(array, log.scopeEpoch())) {
            log.arrays().wrote(array, index);
            return;
        }
        int length = Array.getLength(array);
        if (index < 0 || index >= length || log.arrays().skipsWrite(array)) {
            return;
        }
        save(array, index, log, log.arrays().beforeElementWrite(array, length, log.scopeEpoch()));
        log.arrays().wrote(array, index);
    }

    /**
     * Called by an object with array fields after it has written an element. Outside of calls, it is called only on
     * entry to such a method. Returns the object's new turn.
     */
    public static long stored(Object writer, long turn, @Nullable UndoLog log) {
        return ThreadWrites.OfArray.stored(writer, turn, log);
    }

    /** Called before {@code System.arraycopy} or a similar method writes to a range. */
    public static void write(@Nullable Object array, int from, int count, UndoLog log) {
        if (array == null || !array.getClass().isArray()) {
            return;
        }
        if (log.arrays().isSaved(array, log.scopeEpoch())) {
            log.arrays().wrote(array, ANY_INDEX);
            return;
        }
        int length = Array.getLength(array);
        if (from < 0 || count <= 0 || count > length - from) {
            return;
        }
        // The choice between a whole copy and element entries affects the hash of a replayable call, which must match
        // the hash that was stored for that call. So within a replayable call, every longer range is saved as a whole
        // copy.
        if (count > MAX_SHORT_RANGE && (count > length / ELEMENT_COST || log.isInRepeatable())) {
            all(array, log);
        } else {
            for (int i = from; i < from + count; i++) {
                write(array, i, log);
            }
        }
    }

    /** Called before unwoven code may write to the array or to its elements. */
    public static void all(@Nullable Object array, UndoLog log) {
        reading(array, log);
        if (array != null && log.arrays().isLogged(array)) {
            log.arrays().wrote(array, ANY_INDEX);
        }
    }

    /**
     * Called before a stream reads the array. It logs as {@link #all(Object, UndoLog)} does, since stored hashes
     * include that entry.
     */
    public static void reading(@Nullable Object array, UndoLog log) {
        if (array == null || !array.getClass().isArray() || Array.getLength(array) == 0) {
            return;
        }
        boolean holdsValues = array instanceof String[] || !(array instanceof Object[]);
        boolean isNew = log.arrays().skipsWrite(array);
        if (holdsValues && isNew) {
            return;
        }
        if (!isNew && !log.arrays().isSaved(array, log.scopeEpoch())) {
            save(array, /* index= */ 0, log, log.arrays().beforeBulkWrite(array, log.scopeEpoch()));
        }
        // Unwoven code may also change the objects in the array. They are copied only the first time, which also ends
        // the recursion for an array that contains itself.
        if (array instanceof @Nullable Object[] references) {
            boolean isFirstTime = log.arrays().expose(array, log.scopeEpoch());
            if (isFirstTime) {
                copyReferenced(references, log);
            }
        }
    }

    private static void copyReferenced(@Nullable Object[] references, UndoLog log) {
        for (Object each : references) {
            UndoLog.copyReadElement(references, each, log);
            all(each, log);
        }
    }

    /** {@code System.arraycopy} within a scope. */
    public static void arraycopy(Object from, int at, Object to, int toAt, int count, UndoLog log) {
        write(to, toAt, count, log);
        System.arraycopy(from, at, to, toAt, count);
        if (from != to && to instanceof Object[]) {
            log.arrays().receivedElements(to); // The next call of all() must copy the new elements too.
        }
    }

    /** Like {@link #write(Object, int, UndoLog)}, for callers that do not have the log, such as constructors. */
    public static void write(@Nullable Object array, int index) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            write(array, index, log);
        }
    }

    /** Like {@link #all(Object, UndoLog)}, for callers that do not have the log. */
    public static void all(@Nullable Object array) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            all(array, log);
        }
    }

    /** Like {@link #arraycopy(Object, int, Object, int, int, UndoLog)}, for callers that do not have the log. */
    public static void arraycopy(Object from, int at, Object to, int toAt, int count) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            arraycopy(from, at, to, toAt, count, log);
        } else {
            System.arraycopy(from, at, to, toAt, count);
        }
    }

    // ---- writing entries

    private static void save(Object array, int index, UndoLog log, ArrayMarks.Save save) {
        switch (save) {
            case NOTHING -> {}
            case ELEMENT -> logElement(array, index, log);
            case WHOLE -> logWhole(array, log);
        }
    }

    /**
     * Logs the references {@code old value, array} and the numbers {@code old bits, index}. Depending on the type of
     * the array, either the old value or the old bits are a placeholder. References and numbers are separate stacks,
     * which {@code ElementUndo} pops in reverse order.
     */
    private static void logElement(Object array, int index, UndoLog log) {
        log.beginEntry(/* moreReferences= */ 2, /* moreNumbers= */ 2);
        if (array instanceof Object[] references) {
            log.put(references[index]);
            log.put(0L);
        } else {
            log.put((Object) null);
            log.put(bitsAt(array, index));
        }
        log.put(array);
        log.put((long) index);
        log.endEntry(ELEMENT);
    }

    /** Logs the references {@code copy, array}. */
    static void logWhole(Object array, UndoLog log) {
        log.beginEntry(/* moreReferences= */ 2, /* moreNumbers= */ 0);
        log.put(copyOf(array));
        log.put(array);
        log.endEntry(WHOLE);
        log.arrays().copied(array);
    }

    // ---- the replay hash

    /** Adds an element's value to the hash that checks a replay, or notes that the hash omits this write. */
    static void report(Object array, int index, WrittenValues to) {
        if (to.follows(array)) {
            reportElement(array, index, to);
        } else {
            to.passedOver();
        }
    }

    /** Like {@link #report(Object, int, WrittenValues)}, for the elements that differ from a copy. */
    static void report(Object array, Object before, WrittenValues to) {
        int length = Array.getLength(array);
        if (length > MAX_COMPARED || !to.follows(array)) {
            to.passedOver();
            return;
        }
        for (int i = 0; i < length; i++) {
            if (differsAt(array, before, i)) {
                reportElement(array, i, to);
            }
        }
    }

    /** Returns whether an array differs from its copy in any element. */
    static boolean isChanged(Object array, @Nullable Object copy) {
        return array instanceof Object[] references
                ? !Arrays.equals(references, (Object[]) copy, (one, other) -> one == other ? 0 : 1)
                : !Objects.deepEquals(array, copy);
    }

    public static boolean differs(Object array, Object before) {
        return array instanceof Object[] references
                ? !ElementsCodec.isSubsequence(references, (Object[]) before)
                : !Objects.deepEquals(array, before);
    }

    private static boolean differsAt(Object array, Object before, int index) {
        if (array instanceof Object[] references) {
            return references[index] != ((Object[]) before)[index];
        }
        return bitsAt(array, index) != bitsAt(before, index);
    }

    private static void reportElement(Object array, int index, WrittenValues to) {
        if (array instanceof Object[] references) {
            to.element(index, references[index], 0);
        } else {
            to.element(index, null, bitsAt(array, index));
        }
    }

    // ---- arrays of any element type

    public static Object copyOf(Object array) {
        if (array instanceof Object[] references) {
            return references.clone();
        }
        int length = Array.getLength(array);
        Object copy = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        return copy;
    }

    public static long bitsAt(Object array, int index) {
        if (array instanceof int[] ints) {
            return ints[index];
        }
        if (array instanceof long[] longs) {
            return longs[index];
        }
        if (array instanceof double[] doubles) {
            return Double.doubleToRawLongBits(doubles[index]);
        }
        if (array instanceof byte[] bytes) {
            return bytes[index];
        }
        if (array instanceof boolean[] booleans) {
            return booleans[index] ? 1 : 0;
        }
        if (array instanceof char[] chars) {
            return chars[index];
        }
        if (array instanceof short[] shorts) {
            return shorts[index];
        }
        return Float.floatToRawIntBits(((float[]) array)[index]);
    }

    /** Returns whether an element has a value, which is given as a reference or as bits, depending on the array. */
    public static boolean holds(Object array, int index, @Nullable Object reference, long bits) {
        return array instanceof Object[] references ? references[index] == reference : bitsAt(array, index) == bits;
    }

    public static void set(Object array, int index, @Nullable Object reference, long bits) {
        if (array instanceof @Nullable Object[] references) {
            references[index] = reference;
        } else if (array instanceof int[] ints) {
            ints[index] = (int) bits;
        } else if (array instanceof long[] longs) {
            longs[index] = bits;
        } else if (array instanceof double[] doubles) {
            doubles[index] = Double.longBitsToDouble(bits);
        } else if (array instanceof byte[] bytes) {
            bytes[index] = (byte) bits;
        } else if (array instanceof boolean[] booleans) {
            booleans[index] = bits != 0;
        } else if (array instanceof char[] chars) {
            chars[index] = (char) bits;
        } else if (array instanceof short[] shorts) {
            shorts[index] = (short) bits;
        } else {
            ((float[]) array)[index] = Float.intBitsToFloat((int) bits);
        }
    }

    // ---- undoing entries

    /** An entry whose last reference is the array. */
    private abstract static class ArrayUndo extends Undo {
        /**
         * The entry is redundant if the enclosing scope has an older copy of the whole array. The log asks this for
         * each entry of an ending scope, so this is also where the array's write count passes to the enclosing scope.
         */
        @Override
        protected boolean isRedundant(UndoLog log, LogScope ending) {
            Object array = Objects.requireNonNull(log.takeReference());
            return log.arrays().handOver(array, ending.outerEpoch());
        }

        @Override
        protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
            return last;
        }
    }

    private static final class ElementUndo extends ArrayUndo {
        @Override
        protected @Nullable Object location(UndoLog log) {
            return log.takeNumber();
        }

        @Override
        protected void undo(UndoLog log) {
            int index = (int) log.takeNumber();
            Object array = Objects.requireNonNull(log.takeReference());
            long bits = log.takeNumber();
            Object reference = log.takeReference();
            log.arrays().writesTo(array).restore(array, index, reference, bits);
        }

        @Override
        protected boolean isReverted(UndoLog log, boolean isOldest, boolean isNewest) {
            int index = (int) log.takeNumber();
            Object array = Objects.requireNonNull(log.takeReference());
            boolean holdsLogged = holds(array, index, log.takeReference(), log.takeNumber());
            return !isOldest || (!isNewest && holdsLogged);
        }

        @Override
        public String toString() {
            return "an element of an array";
        }
    }

    private static final class WholeUndo extends ArrayUndo {
        @Override
        protected void undo(UndoLog log) {
            Object array = Objects.requireNonNull(log.takeReference());
            Object copy = Objects.requireNonNull(log.takeReference());
            log.arrays().writesTo(array).restore(array, copy);
        }

        @Override
        public String toString() {
            return "the elements of an array";
        }
    }
}
