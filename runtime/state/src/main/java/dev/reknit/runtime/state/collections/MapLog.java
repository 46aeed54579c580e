package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.UndoLog;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a map or set logs its changes that belongs to one thread at a time: before a change, it logs
 * what there is for the key. Knows the operations of the JDK class that the tracked one extends,
 * which log nothing.
 */
abstract class MapLog<K extends @Nullable Object, V extends @Nullable Object> extends MapContents<K, V> {
    /** Whether it is known when the table grows. */
    private final boolean growsAsUsual;

    /** As {@link TableLength} has it. */
    private int table;

    /** Whether the table has grown, and no rollback has left it too long since. */
    private boolean grown;

    private boolean anyAdded;

    MapLog() {
        growsAsUsual = true;
    }

    /** Of a hash table with an initial capacity. */
    MapLog(int capacity, float load) {
        growsAsUsual = load == TableLength.LOAD;
        table = TableLength.asked(capacity);
    }

    MapLog(MapLog<K, V> from, int size) {
        super(from);
        growsAsUsual = from.growsAsUsual;
        table = TableLength.putAll(0, size);
    }

    /** How long the hash table is. */
    final int tableLength() {
        return growsAsUsual ? table : TableLength.UNKNOWN;
    }

    /** So many are about to be put in at once. */
    final void expect(int others) {
        tableIs(TableLength.putAll(table, others));
    }

    /** There are so many now. */
    final void added(int now) {
        anyAdded = true;
        tableIs(TableLength.put(table, now));
    }

    /** Whether a key was added since this was last asked. */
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
    }

    /** A rollback removes an entry. The table stays as long as it has become. */
    final void takeOut(@Nullable Object key) {
        remove(key);
        if (grown && count() <= BinOrder.MOST_ENTRIES && (count() == 0 || TableLength.hasRoom(table / 2, count()))) {
            grown = false;
            Keeper.reordered(owner());
        }
    }

    /** A rollback puts an entry back. If it was removed, it comes behind the others of its bin. */
    final void putBack(@Nullable K key, @Nullable V value) {
        int before = count();
        put(key, value);
        if (count() > before && before > 0 && before < BinOrder.MOST_ENTRIES && !(owner() instanceof EnumMap)) {
            anyAdded = true;
            Keeper.reordered(owner());
        }
    }

    /** Whether the table has become more than full, but has not grown: {@code computeIfAbsent} and its like leave that to the next one. */
    final boolean isToGrow(int before, int now) {
        return now > before && !TableLength.hasRoom(table, now);
    }

    /**
     * The same as {@link #told} where an entry may have been added. While a hash table grows, all its entries are moved, and a checkpoint that another thread
     * takes may miss any of them; so all are told then.
     *
     * @param before how many entries there were
     */
    final void toldAdded(@Nullable Object key, int before, int now, @Nullable UndoLog log) {
        if (now > before) {
            added(now);
        }
        if (mayHaveGrown(before, now)) {
            allTold(log);
        } else {
            told(key, log);
        }
    }

    /** Whether a table of some power of two has become more than full. */
    final boolean mayHaveGrown(int before, int now) {
        return now > before && (!growsAsUsual || before <= 1 || 3 * Integer.highestOneBit((now - 1) / 3) >= before);
    }

    /** How many entries there are. */
    abstract int count();

    abstract boolean has(@Nullable Object key);

    abstract @Nullable V get(@Nullable Object key);

    abstract void put(@Nullable K key, @Nullable V value);

    abstract void remove(@Nullable Object key);

    /** Before an entry is made or given another value. */
    final void saveValue(@Nullable Object key, UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else {
            save(key, key, log);
        }
    }

    /** Before a change after which there may be no entry for the key. */
    final void saveEntry(@Nullable Object key, UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else {
            save(key, stored(key), log);
        }
    }

    /** Before the value for a key is handed out, if there is a scope. */
    final void reachValue(@Nullable Object key, UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else if (hasForeignValues()) {
            UndoLog.reach(get(key), log);
        }
    }

    private void save(@Nullable Object key, @Nullable Object stored, UndoLog log) {
        V value = get(key);
        if (value == null && !has(key)) {
            MapUndo.absent(this, key, log);
            return;
        }
        if (hasForeignValues()) {
            // Whoever changes an entry is told what it was.
            UndoLog.reach(value, log);
        }
        MapUndo.present(this, stored, value, log);
    }

    /** The key object that the map has for a key; anything if it has none. */
    @Nullable
    Object stored(@Nullable Object key) {
        if (key == null) {
            return null;
        }
        StoredKey probe = new StoredKey(key);
        return has(probe) ? probe.found() : key;
    }

    /** Before all entries are changed or removed. */
    final void saveAll(UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else {
            MapUndo.all(this, keys(), values(), log);
        }
    }

    @Override
    void removing(@Nullable Object key, UndoLog log) {
        saveEntry(key, log);
    }

    @Override
    void setting(Map.Entry<K, V> entry, UndoLog log) {
        if (isUnstable()) {
            copy(log);
        } else if (isAttached(entry)) {
            save(entry.getKey(), entry.getKey(), log);
        } else {
            saveDetached(entry, log);
        }
    }

    /** Whether setting an entry object sets the value that the map has for the key. */
    abstract boolean isAttached(Map.Entry<K, V> entry);

    /** Before the value of an entry object is set that is in the map no more. */
    void saveDetached(Map.Entry<K, V> entry, UndoLog log) {
        MapUndo.detached(entry, entry.getValue(), log);
    }
}
