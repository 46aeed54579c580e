package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.UndoLog;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The {@link MapLog} of a {@code HashMap} or {@code HashSet}. It also tracks the table's length and reports changes of
 * the iteration order, because a call that recovery replays must iterate {@linkplain IterationOrder in the same order}
 * as the original.
 */
abstract class HashTableLog<K extends @Nullable Object, V extends @Nullable Object> extends MapLog<K, V> {
    /** Whether the table has the default load factor, so that its growth can be predicted. */
    private final boolean growsAsUsual;

    /** The length of the table, in the encoding of {@link TableLength}. */
    private int table;

    /** Whether the table has grown since a rollback last reported it as oversized. */
    private boolean grown;

    private boolean anyAdded;

    /** Whether another version of Java would have chosen a different table length. */
    private boolean sizedByVersion;

    /** Whether the order was found to be reproducible, and no key has been added since. */
    private boolean steady;

    HashTableLog() {
        growsAsUsual = true;
    }

    /** Creates the log of a table with an initial capacity. */
    HashTableLog(int capacity, float load) {
        growsAsUsual = load == TableLength.LOAD;
        table = TableLength.asked(capacity);
    }

    HashTableLog(HashTableLog<K, V> from, int size) {
        super(from);
        growsAsUsual = from.growsAsUsual;
        table = TableLength.putAll(0, size);
        sizedByVersion = TableLength.dependsOnVersion(0, size);
    }

    /** Returns the length of the hash table, or {@link TableLength#UNKNOWN}. */
    final int tableLength() {
        return growsAsUsual ? table : TableLength.UNKNOWN;
    }

    /** Notes that this many entries are about to be added at once. */
    final void expect(int others) {
        sizedByVersion |= TableLength.dependsOnVersion(table, others);
        tableIs(TableLength.putAll(table, others));
    }

    /** Notes the size after an insertion. */
    final void added(int now) {
        anyAdded = true;
        tableIs(TableLength.put(table, now));
    }

    /** Returns, and resets, whether a key was added. */
    final boolean takeAdded() {
        boolean any = anyAdded;
        if (any) {
            anyAdded = false;
        }
        return any;
    }

    private void tableIs(int length) {
        grown |= TableLength.differs(table, length);
        table = length;
        steady = false;
    }

    @Override
    final boolean hasSteadyOrder() {
        if (!steady && count() > 1) {
            steady = !sizedByVersion
                    && count() <= BinOrder.MAX_ENTRIES
                    && IterationOrder.isSteady(Arrays.asList(keys()), Math.abs(tableLength()));
            return steady;
        }
        return true;
    }

    /** Removes an entry in a rollback. The table does not shrink, so its order may differ from before the call. */
    @Override
    final void takeOut(@Nullable Object key) {
        remove(key);
        if (grown && count() <= BinOrder.MAX_ENTRIES && (count() == 0 || TableLength.hasRoom(table / 2, count()))) {
            grown = false;
            Keeper.reordered(owner());
        }
    }

    /** Restores an entry in a rollback. A removed entry returns at the end of its bin, which may change the order. */
    @Override
    final void restoreEntry(@Nullable K key, @Nullable V value) {
        int before = count();
        put(key, value);
        steady = false;
        if (count() > before && before > 0 && before < BinOrder.MAX_ENTRIES) {
            anyAdded = true;
            Keeper.reordered(owner());
        }
    }

    /**
     * Returns whether the table has exceeded its threshold without growing: {@code computeIfAbsent} and similar methods
     * leave the resize to the next insertion.
     */
    final boolean isToGrow(int before, int now) {
        return now > before && !TableLength.hasRoom(table, now);
    }

    /**
     * Like {@link #reportWrite}, after an operation that may have added an entry. A resize moves all entries, and a
     * concurrent checkpoint may miss any of them, so the whole table is reported then.
     *
     * @param before the size before the operation
     */
    final void reportAdded(@Nullable Object key, int before, int now, @Nullable UndoLog log) {
        if (now > before) {
            added(now);
        }
        if (mayHaveGrown(before, now)) {
            reportAll(log);
        } else {
            reportWrite(key, log);
        }
    }

    /** Returns whether the size has crossed the threshold of any power-of-two table length. */
    final boolean mayHaveGrown(int before, int now) {
        return now > before && (!growsAsUsual || before <= 1 || 3 * Integer.highestOneBit((now - 1) / 3) >= before);
    }

    /** Returns the number of entries. */
    abstract int count();
}
