package dev.reknit.runtime.state;

import dev.reknit.runtime.state.threads.ThreadWrites;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a write to an array logs one element or copies the whole array. It counts the writes to each array in
 * each of a thread's open {@linkplain dev.reknit.runtime.state scopes}. Elements are logged one by one until the
 * entries take as much memory as a copy; then the array is copied. So the cost is proportional to the writes, and at
 * most a few times that of a copy. A scope is identified by its <i>epoch</i>, which is higher for inner scopes. This
 * class is unrelated to the mark of a part.
 *
 * <p>For example, an {@code int[1000]} has 4,000 bytes, and so a budget of 125 entries. For the first 125 writes,
 * {@link #beforeElementWrite} answers {@code ELEMENT}. For the next it answers {@code WHOLE}; the caller logs a copy,
 * and confirms that by {@link #copied}. Later writes in that scope save nothing.
 *
 * <p>A nested scope must be able to roll back alone, so it counts from zero. An array therefore has a chain of usages,
 * the innermost first. When a nested scope succeeds, {@code handOver} runs for each of its array entries, and then
 * {@link #copyOverBudget} once. The usages of a failed scope are discarded when the array is next written.
 *
 * @hidden Internal; not part of the API.
 */
public final class ArrayMarks {
    /** An array of up to this many elements is copied at once, which is cheaper than counting. */
    private static final int SMALL = 32;

    /**
     * If the table holds more arrays than this, it is replaced instead of cleared, because clearing costs time
     * for each slot.
     */
    private static final int MAX_RETAINED = 64;

    /** The approximate size of an element's entry, in bytes. */
    private static final int ENTRY_BYTES = 32;

    /** Higher than every epoch. */
    private static final long NOT_COPIED = Long.MAX_VALUE;

    private final UndoLog log;
    private IdentityHashMap<Object, Usage> usages = new IdentityHashMap<>();

    /** The arrays whose element entries take as much memory as a copy. */
    private final ArrayList<Object> overBudget = new ArrayList<>(0);

    /**
     * The most recently written array, if the log has a full copy of it. {@code lastCopiedEpoch} is the epoch of the
     * scope to which that copy belongs.
     */
    private @Nullable Object lastCopied;

    private long lastCopiedEpoch;

    private ThreadWrites.@Nullable OfArray lastWritten;

    private int entryCount;

    final NewArrays created;

    /** Receives the writes that are skipped, so that they are not taken for writes to another array; null at first. */
    private ThreadWrites.@Nullable OfArray unlogged;

    ArrayMarks(UndoLog log) {
        this.log = log;
        created = new NewArrays(log);
    }

    /** How much of one array one scope has logged. */
    private static final class Usage {
        /** The scope that this usage belongs to; changes when it passes to the enclosing scope. */
        long epoch;

        /** How many elements may be logged one by one. */
        final int budget;

        /** How many elements have been logged. */
        int loggedElements;

        /** The epoch in which the array was copied, or {@code NOT_COPIED}. */
        long copiedIn = NOT_COPIED;

        /** The usage of the same array in an enclosing scope, or null. */
        final @Nullable Usage outer;

        /** The epoch in which the array and its elements were passed to unwoven code, or 0. */
        long exposedIn;

        final ThreadWrites.OfArray written;

        Usage(long epoch, int budget, @Nullable Usage outer, ThreadWrites threads) {
            this.epoch = epoch;
            this.written = outer == null ? threads.newArray() : outer.written;
            this.budget = budget;
            this.outer = outer;
        }

        boolean isCopied() {
            return copiedIn < NOT_COPIED;
        }

        /** Returns whether logging another element would take more memory than copying the array. */
        boolean isOverBudget() {
            return !isCopied() && loggedElements >= budget;
        }
    }

    /** How much of an array must be saved before a write. */
    enum Save {
        NOTHING,
        ELEMENT,
        WHOLE
    }

    // ---- new arrays

    /** Returns whether a write needs no entry, because the innermost scope has created the array. */
    boolean skipsWrite(Object array) {
        // The stored hash of a call that may be replayed includes the entries of new arrays.
        if (!created.contains(array) || log.newObjects.mayBeReplayed()) {
            return false;
        }
        unlogged = unlogged != null ? unlogged : log.threads.newArray();
        unlogged.writing(array, /* index= */ -1);
        return true;
    }

    /** Has all arrays count as old from now on, because a store may have saved them. */
    void forgetNew() {
        created.clear();
    }

    // ---- writes

    /** The fast path: returns true if the array is known to have a full copy in this epoch. */
    boolean isSaved(Object array, long epoch) {
        return array == lastCopied && epoch == lastCopiedEpoch;
    }

    /** Notes the write of one element. */
    Save beforeElementWrite(Object array, int length, long epoch) {
        int budget = length <= SMALL ? 0 : (int) ((long) length * bytesPerElement(array) / ENTRY_BYTES);
        Usage usage = findOrCreateUsage(array, epoch, budget);
        if (usage.isCopied() || usage.isOverBudget()) {
            return wholeUnlessCopied(usage, array, epoch);
        }
        entryCount++;
        usage.loggedElements++;
        return Save.ELEMENT;
    }

    private static int bytesPerElement(Object array) {
        if (array instanceof long[] || array instanceof double[]) {
            return Long.BYTES;
        }
        if (array instanceof byte[] || array instanceof boolean[]) {
            return 1;
        }
        return array instanceof char[] || array instanceof short[] ? Short.BYTES : Integer.BYTES;
    }

    /** Notes that anything in the array may be written. */
    Save beforeBulkWrite(Object array, long epoch) {
        return wholeUnlessCopied(findOrCreateUsage(array, epoch, /* budget= */ 0), array, epoch);
    }

    private Save wholeUnlessCopied(Usage usage, Object array, long epoch) {
        if (usage.isCopied()) {
            log.interim().writtenAgain(array); // No entry shows this write, but a nested journaled call may need it.
            cacheLastCopied(array, epoch);
            lastWritten = usage.written;
            return Save.NOTHING;
        }
        entryCount++;
        return Save.WHOLE;
    }

    /** Notes that the log now has a full copy of the array. */
    void copied(Object array) {
        Usage usage = Objects.requireNonNull(usages.get(array));
        usage.written.copied(array);
        usage.copiedIn = log.scopeEpoch();
        cacheLastCopied(array, usage.epoch);
        lastWritten = usage.written;
    }

    private void cacheLastCopied(Object array, long epoch) {
        lastCopied = array;
        lastCopiedEpoch = epoch;
    }

    /** Disables the fast path for the next write, even if its array is saved. */
    void forgetLast() {
        forgetNew(); // A journaled call may have stored them.
        lastCopied = null;
        if (lastWritten != null) {
            lastWritten = null;
        }
    }

    /** Returns the array's usage in a scope, creating it if needed. Discards the usages of scopes that have ended. */
    private Usage findOrCreateUsage(Object array, long epoch, int budget) {
        Usage usage = usages.get(array);
        while (usage != null && usage.epoch != epoch && !log.scopes().isEnclosing(usage.epoch)) {
            usage = usage.outer;
        }
        if (usage == null || usage.epoch != epoch) {
            usage = new Usage(epoch, budget, usage, log.threads);
        }
        usages.put(array, usage);
        return usage;
    }

    /** Notes the write of an element that is saved. A negative index stands for any element. */
    void wrote(Object array, int index) {
        (array == lastCopied && lastWritten != null ? lastWritten : writesTo(array)).writing(array, index);
    }

    /** Returns the record of the writes to an array; a blank one if none is known. */
    public ThreadWrites.OfArray writesTo(Object array) {
        Usage usage = usages.get(array);
        return usage == null ? log.threads.newArray() : usage.written;
    }

    public boolean isLogged(Object array) {
        return usages.containsKey(array);
    }

    // ---- arrays that are passed to unwoven code

    /**
     * Records that the array is passed to unwoven code. Returns whether this is the first time that the array is passed
     * with its current elements.
     */
    boolean expose(Object array, long epoch) {
        Usage usage = findOrCreateUsage(array, epoch, /* budget= */ 0);
        boolean first = usage.exposedIn != epoch;
        usage.exposedIn = epoch;
        return first;
    }

    /** Notes that an array has received elements of unknown origin, which may not have been copied. */
    void receivedElements(Object array) {
        for (Usage each = usages.get(array); each != null; each = each.outer) {
            each.exposedIn = 0;
        }
    }

    // ---- the end of a scope

    /** Returns a running count of the array entries. A scope has made such entries if the count has changed. */
    int entryCount() {
        return entryCount;
    }

    /**
     * Transfers an array's usage from the innermost scope, which is ending, to the enclosing scope.
     *
     * @param outerEpoch the epoch of the enclosing scope
     * @return whether the enclosing scope has an older copy, which makes the ending scope's entries redundant
     */
    boolean handOver(Object array, long outerEpoch) {
        long endingEpoch = log.scopeEpoch();
        Usage usage = usages.get(array);
        while (usage != null && usage.epoch > endingEpoch) { // Left over from inner scopes that have ended.
            usage = usage.outer;
        }
        // The first entry of an array transfers its usage, and the further entries find it transferred.
        if (usage != null && usage.epoch == endingEpoch) {
            usage = mergeIntoEnclosing(usage, outerEpoch);
            usages.put(array, usage);
            // A budget of 0 counts as used up even without an entry, which is no reason for a copy.
            if (usage.isOverBudget() && usage.loggedElements > 0) {
                overBudget.add(array);
            }
        }
        // A copy from a lower epoch was made before the ending scope opened.
        return usage != null && usage.epoch == outerEpoch && usage.copiedIn < endingEpoch;
    }

    /** Returns the enclosing scope's usage, with this one added; if it has none, this one becomes it. */
    private static Usage mergeIntoEnclosing(Usage usage, long outerEpoch) {
        Usage outer = usage.outer;
        if (outer == null || outer.epoch != outerEpoch) {
            usage.epoch = outerEpoch;
            return usage;
        }
        if (!outer.isCopied()) {
            outer.loggedElements += usage.loggedElements;
            outer.copiedIn = usage.copiedIn;
        }
        return outer;
    }

    /**
     * Makes full copies, for the enclosing scope, of the arrays whose element budget nested calls have used up. This
     * happens between the calls, so that the entries of a call do not depend on its enclosing scopes.
     */
    void copyOverBudget() {
        while (!overBudget.isEmpty()) {
            ArrayLog.logWhole(overBudget.removeLast(), log);
        }
    }

    void clear() {
        forgetLast();
        if (!overBudget.isEmpty()) {
            overBudget.clear();
        }
        if (usages.size() > MAX_RETAINED) {
            usages.clear();
            try {
                usages = new IdentityHashMap<>();
            } catch (OutOfMemoryError exhausted) {
                // The large table is kept, since the scope must end.
            }
        } else if (!usages.isEmpty()) {
            usages.clear();
        }
    }
}
