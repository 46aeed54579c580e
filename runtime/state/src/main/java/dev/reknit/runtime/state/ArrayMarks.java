package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the writes to each array in a thread's open scopes. Elements are logged one by one until the entries take as
 * much memory as a copy; then the array is copied. So the cost is proportional to the writes, and at most a few times
 * that of a copy.
 */
final class ArrayMarks {
    /** An array of up to this many elements is copied at once, which is cheaper than counting. */
    private static final int SMALL = 32;

    /**
     * If the table of marks holds more arrays than this, it is replaced instead of cleared, because clearing costs time
     * for each slot.
     */
    private static final int KEPT = 64;

    /** The approximate size of an element's entry, in bytes. */
    private static final int ENTRY = 32;

    private final UndoLog log;
    private IdentityHashMap<Object, Mark> marks = new IdentityHashMap<>();

    /** The arrays whose element entries take as much memory as a copy. */
    private final ArrayList<Object> spent = new ArrayList<>(0);

    /**
     * The most recently written array, if the log has a full copy of it. {@code wholeIn} is the epoch of the scope to
     * which that copy belongs.
     */
    private @Nullable Object whole;

    private long wholeIn;

    private int saved;

    ArrayMarks(UndoLog log) {
        this.log = log;
    }

    private static final class Mark {
        long epoch;

        /** How many elements may be logged one by one. */
        final int budget;

        /** How many elements have been logged. */
        int elements;

        /** The epoch in which the array was copied, or {@code Long.MAX_VALUE}. */
        long copiedIn = Long.MAX_VALUE;

        /** The mark of the same array in an enclosing scope, or null. */
        final @Nullable Mark outer;

        /** The epoch in which the array and its elements were passed to unwoven code, or 0. */
        long letOut;

        Mark(long epoch, int budget, @Nullable Mark outer) {
            this.epoch = epoch;
            this.budget = budget;
            this.outer = outer;
        }

        boolean isCopied() {
            return copiedIn < Long.MAX_VALUE;
        }

        /** Returns whether logging another element would take more memory than copying the array. */
        boolean isSpent() {
            return !isCopied() && elements >= budget;
        }
    }

    /** How much of an array must be saved before a write. */
    enum Save {
        NOTHING,
        ELEMENT,
        WHOLE
    }

    /** The fast path: returns true if the array is known to have a full copy in this epoch. */
    boolean isSaved(Object array, long epoch) {
        return array == whole && epoch == wholeIn;
    }

    /** Notes the write of one element. */
    Save element(Object array, int length, long epoch) {
        Mark mark = mark(array, epoch, length <= SMALL ? 0 : (int) ((long) length * size(array) / ENTRY));
        if (mark.isCopied() || mark.isSpent()) {
            return whole(mark, array, epoch);
        }
        saved++;
        mark.elements++;
        return Save.ELEMENT;
    }

    /** How many bytes an element takes. */
    private static int size(Object array) {
        if (array instanceof long[] || array instanceof double[]) {
            return Long.BYTES;
        }
        if (array instanceof byte[] || array instanceof boolean[]) {
            return 1;
        }
        return array instanceof char[] || array instanceof short[] ? Short.BYTES : Integer.BYTES;
    }

    /** Notes that anything in the array may be written. */
    Save all(Object array, long epoch) {
        return whole(mark(array, epoch, 0), array, epoch);
    }

    private Save whole(Mark mark, Object array, long epoch) {
        if (mark.isCopied()) {
            log.interim().writtenAgain(array);
            remember(array, epoch);
            return Save.NOTHING;
        }
        saved++;
        return Save.WHOLE;
    }

    /** Notes that the log now has a full copy of the array. */
    void copied(Object array) {
        Mark mark = Objects.requireNonNull(marks.get(array));
        mark.copiedIn = log.scopeEpoch();
        remember(array, mark.epoch);
    }

    /**
     * Records that the array is passed to unwoven code. Returns whether this is the first time that the array is passed
     * with its current elements.
     */
    boolean letOut(Object array, long epoch) {
        Mark mark = mark(array, epoch, 0);
        boolean first = mark.letOut != epoch;
        mark.letOut = epoch;
        return first;
    }

    /** Notes that an array has received elements of unknown origin, which may not have been copied. */
    void filled(Object array) {
        for (Mark each = marks.get(array); each != null; each = each.outer) {
            each.letOut = 0;
        }
    }

    /** Returns the number of entries that were made for arrays and their elements. */
    int saved() {
        return saved;
    }

    /**
     * Transfers an array's mark from the innermost scope, which is ending, to the enclosing scope.
     *
     * @return whether the enclosing scope has an older copy
     */
    boolean handOver(Object array, long toEpoch) {
        Mark mark = marks.get(array);
        while (mark != null && mark.epoch > log.scopeEpoch()) {
            mark = mark.outer;
        }
        if (mark != null && mark.epoch == log.scopeEpoch()) {
            mark = handOver(mark, toEpoch);
            marks.put(array, mark);
            if (mark.isSpent() && mark.elements > 0) {
                spent.add(array);
            }
        }
        return mark != null && mark.epoch == toEpoch && mark.copiedIn < log.scopeEpoch();
    }

    /**
     * Makes full copies, for the enclosing scope, of the arrays whose element budget nested calls have used up. This
     * happens between the calls, so that the entries of a call do not depend on its enclosing scopes.
     */
    void saveSpent() {
        while (!spent.isEmpty()) {
            ArrayLog.whole(spent.remove(spent.size() - 1), log);
        }
    }

    private static Mark handOver(Mark mark, long toEpoch) {
        Mark outer = mark.outer;
        if (outer == null || outer.epoch != toEpoch) {
            mark.epoch = toEpoch;
            return mark;
        }
        if (!outer.isCopied()) {
            outer.elements += mark.elements;
            outer.copiedIn = mark.copiedIn;
        }
        return outer;
    }

    private void remember(Object array, long epoch) {
        whole = array;
        wholeIn = epoch;
    }

    private Mark mark(Object array, long epoch, int budget) {
        Mark mark = marks.get(array);
        while (mark != null && mark.epoch != epoch && !log.isOpen(mark.epoch)) {
            mark = mark.outer;
        }
        if (mark == null || mark.epoch != epoch) {
            mark = new Mark(epoch, budget, mark);
        }
        marks.put(array, mark);
        return mark;
    }

    /** Disables the fast path for the next write, even if its array is saved. */
    void forgetLast() {
        whole = null;
    }

    void clear() {
        forgetLast();
        if (!spent.isEmpty()) {
            spent.clear();
        }
        if (marks.size() > KEPT) {
            marks = new IdentityHashMap<>();
        } else if (!marks.isEmpty()) {
            marks.clear();
        }
    }
}
