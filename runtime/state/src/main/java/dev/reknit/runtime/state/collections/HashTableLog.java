package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.UndoLog;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MapLog} of a {@code HashMap} or {@code HashSet}. It also tracks the table's length and reports changes of
 * the iteration order, because a call that recovery replays must iterate {@linkplain IterationOrder in the same order}
 * as the original.
 *
 * <p>The order depends on the table's length, and on the order within each bin. It is reproduced only for <i>small</i>
 * tables, of up to {@link BinOrder#MAX_ENTRIES} entries. This class acts at three points:
 *
 * <ol>
 *   <li>At each insertion, it computes the length that the JDK has chosen, which is saved with the entries.
 *   <li>Before a replayable call iterates, {@link #hasSteadyOrder} decides whether a replay will see the same order.
 *   <li>A rollback restores the entries, but may leave a longer table or a reordered bin. A replay skips the failed
 *       call, and would have neither. {@link ChangeTracker#reordered} therefore has the table saved before the next
 *       command.
 * </ol>
 */
abstract class HashTableLog<K extends @Nullable Object, V extends @Nullable Object> extends MapLog<K, V> {
    /** Whether the table has the default load factor, so that its growth can be predicted. */
    private final boolean hasDefaultLoad;

    /** The length of the table; 0 if there is none yet, and negated if it is requested but not yet allocated. */
    private int length;

    /** Whether the table has grown since a rollback last reported it as oversized. */
    private boolean hasGrown;

    /** Whether an insertion may have changed the order within a bin since the last {@link #takeAdded}. */
    private boolean anyAdded;

    /** Whether another version of Java would have chosen a different table length. */
    private boolean sizedByVersion;

    /** Whether the order was found to be reproducible, and no key has been added since. */
    private boolean isKnownSteady;

    HashTableLog() {
        hasDefaultLoad = true;
    }

    /** Creates the log of a table with an initial capacity. */
    HashTableLog(int capacity, float load) {
        hasDefaultLoad = load == TableLength.LOAD;
        length = TableLength.requested(capacity);
    }

    /** Creates the log of a clone, whose table the JDK sizes as for {@code putAll}. */
    HashTableLog(HashTableLog<K, V> from, int size) {
        super(from);
        hasDefaultLoad = from.hasDefaultLoad;
        length = TableLength.afterPutAll(0, size);
        sizedByVersion = TableLength.dependsOnVersion(0, size);
    }

    /** Returns the number of entries. */
    abstract int count();

    @Override
    final KeyedTable newMutableKeys() {
        return HashedKeys.of(this);
    }

    // ---- insertions, and the length of the table

    /** Returns the length of the hash table, or {@link TableLength#UNKNOWN}. */
    final int tableLength() {
        return hasDefaultLoad ? length : TableLength.UNKNOWN;
    }

    /** Notes that this many entries are about to be added at once. */
    final void notePutAll(int incoming) {
        sizedByVersion |= TableLength.dependsOnVersion(length, incoming);
        setLength(TableLength.afterPutAll(length, incoming));
    }

    /**
     * Notifies the change tracker of a write outside a scope, after an operation that may have added an entry. A resize
     * moves all entries, and a concurrent checkpoint may miss any of them, so the whole table is reported then.
     *
     * @param log null outside a scope
     */
    final void reportAdded(@Nullable Object key, int oldSize, int newSize, @Nullable UndoLog log) {
        if (newSize > oldSize) {
            noteInsertion(newSize);
        }
        if (mayHaveGrown(oldSize, newSize)) {
            noteOutcome(key, log);
            reportBulkWrite(log);
        } else {
            reportWrite(key, log);
        }
    }

    /** Notes the size after an insertion. */
    final void noteInsertion(int newSize) {
        anyAdded = true;
        setLength(TableLength.afterPut(length, newSize));
    }

    private void setLength(int newLength) {
        hasGrown |= TableLength.differs(length, newLength);
        length = newLength;
        isKnownSteady = false;
    }

    /** Returns whether a table of any length would have been resized between these two sizes. */
    final boolean mayHaveGrown(int oldSize, int newSize) {
        if (newSize <= oldSize) {
            return false;
        }
        // A table grows when its size exceeds a threshold. With the default load factor, those are 1, 3, 6, 12, 24
        // and so on. So it may have grown if the old size was at most the highest threshold below the new size.
        int highestThresholdBelow = 3 * Integer.highestOneBit((newSize - 1) / 3);
        return !hasDefaultLoad || oldSize <= 1 || oldSize <= highestThresholdBelow;
    }

    /**
     * Returns whether the table has exceeded its threshold without growing: {@code computeIfAbsent} and similar methods
     * leave the resize to the next insertion. The map then resizes at once, to match a table that is loaded from a
     * store.
     */
    final boolean isResizePending(int oldSize, int newSize) {
        return newSize > oldSize && !TableLength.hasRoom(length, newSize);
    }

    /** Returns, and resets, whether a key was added. If so, {@link BinOrder} has a small table saved as a whole. */
    final boolean takeAdded() {
        boolean any = anyAdded;
        if (any) {
            anyAdded = false;
        }
        return any;
    }

    // ---- iteration

    /**
     * Returns whether the order is <i>steady</i>: the same in a process that loads the table. Caches a positive
     * result.
     */
    @Override
    final boolean hasSteadyOrder() {
        if (isKnownSteady || count() <= 1) {
            return true;
        }
        isKnownSteady = !sizedByVersion
                && count() <= BinOrder.MAX_ENTRIES
                && IterationOrder.isSteady(Arrays.asList(keys()), Math.abs(tableLength()));
        return isKnownSteady;
    }

    // ---- rollback

    /** Removes an entry in a rollback. The table does not shrink, so its order may differ from before the call. */
    @Override
    final void undoInsertion(@Nullable Object key) {
        remove(key);
        if (hasGrown && isSmallAndOversized()) { // A replay would not have grown the table.
            hasGrown = false;
            ChangeTracker.reordered(collection());
        }
    }

    /** Returns whether this is a small table that is longer than its entries need. */
    private boolean isSmallAndOversized() {
        return count() <= BinOrder.MAX_ENTRIES && (count() == 0 || TableLength.hasRoom(length / 2, count()));
    }

    /** Restores an entry in a rollback. A removed entry returns at the end of its bin, which may change the order. */
    @Override
    final void restoreEntry(@Nullable K key, @Nullable V value) {
        int oldSize = count();
        put(key, value);
        isKnownSteady = false;
        // A restored value moves nothing, a single entry has only one order, and a large table is never steady.
        if (count() > oldSize && oldSize > 0 && oldSize < BinOrder.MAX_ENTRIES) {
            anyAdded = true;
            ChangeTracker.reordered(collection());
        }
    }
}
