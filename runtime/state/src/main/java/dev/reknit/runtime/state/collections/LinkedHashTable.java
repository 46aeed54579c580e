package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.UndoLog;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A hash table whose entries form a doubly linked list. {@link TrackedLinkedHashMap} and {@link TrackedLinkedHashSet}
 * use it instead of their superclasses' tables, which cannot restore a removed entry to its former position.
 *
 * <p>Before an entry is changed, moved or removed, it is logged with its value and its successor ("k was v, before s").
 * By the time that is undone, all later changes have been undone, so the successor is present again. Entries are looked
 * up by key, since a table that was {@linkplain UndoLog#copy copied} is refilled with new entry objects.
 *
 * <p>Links are updated as in the JDK, so that {@code forEach} behaves the same if its action changes the map.
 *
 * <p>Each change is reported to the <i>recorder</i> ({@link SpliceRecorder}) as a <i>splice</i>: its index in the list,
 * and the numbers of entries removed and added there. So a store can save only the changed ranges.
 *
 * <p>Links do not know their indexes. Those of the head and the tail are obvious; any other is looked up in the
 * {@code linkIndex}, which is built on demand, and is then updated with each change. If an index cannot be found
 * cheaply, the recorder is invalidated, and the store compares all entries instead.
 *
 * <p>Each mutator logs first, then changes the table, and then calls {@code reportWrite}, which notifies the change
 * tracker if no scope is open. If a key's hash code may change, the superclass saves the key or the whole collection,
 * and this class logs no entry.
 */
final class LinkedHashTable<K, V> extends OrderedContents<K> {
    /** As returned by {@link LinkIndex#indexOf} for an entry that it lacks. */
    private static final int UNKNOWN_INDEX = -1;

    private HashMap<K, Link<K, V>> table;
    private @Nullable Link<K, V> head;
    private @Nullable Link<K, V> tail;

    /** The length of the list. The table may have another size if keys have become equal by changes in place. */
    int linkCount;

    /** The number of structural modifications. */
    private int modCount;

    /** Finds the index of each entry; null until the recorder first needs that of an entry in the middle. */
    private @Nullable LinkIndex linkIndex;

    /**
     * Creates an empty table.
     *
     * @param collection the collection whose contents it holds
     * @param table an empty map
     */
    LinkedHashTable(Marked collection, HashMap<K, Link<K, V>> table) {
        super(collection);
        this.table = table;
    }

    /** Also accepts a key that is hashed by identity, since changing its fields cannot move it to another bin. */
    @Override
    boolean keepsItsPlace(Object key) {
        return KeyTypes.hasIdentityHash(key) || super.keepsItsPlace(key);
    }

    @Override
    KeyedTable newMutableKeys() {
        return LinkedKeys.of(this);
    }

    // ---- reading

    @Override
    int size() {
        beforeRead();
        return table.size();
    }

    int modCount() {
        return modCount;
    }

    /** Throws {@link ConcurrentModificationException} if the table was structurally modified since the given count. */
    void checkUnchangedSince(int expectedModCount) {
        if (modCount != expectedModCount) {
            throw new ConcurrentModificationException();
        }
    }

    @Nullable
    Link<K, V> find(@Nullable Object key) {
        beforeRead();
        return table.get(key);
    }

    @Nullable
    Link<K, V> first() {
        beforeRead();
        return head;
    }

    @Nullable
    Link<K, V> last() {
        beforeRead();
        return tail;
    }

    void forEach(Consumer<? super Link<K, V>> action) {
        forEach(action, /* backwards= */ false);
    }

    void forEach(Consumer<? super Link<K, V>> action, boolean backwards) {
        beforeRead();
        int expectedModCount = modCount;
        for (Link<K, V> each = backwards ? tail : head; each != null; each = backwards ? each.before : each.after) {
            action.accept(each);
        }
        checkUnchangedSince(expectedModCount);
    }

    <T extends @Nullable Object> Iterator<T> iterator(Function<Link<K, V>, T> of, boolean backwards) {
        beforeRead();
        return new Links<>(of, backwards);
    }

    // ---- changing

    /** Adds an absent key before the given entry, or at the end if that is null. */
    void insert(K key, V value, @Nullable Link<K, V> successor) {
        UndoLog log = UndoLog.current(collection());
        noteKey(key, log);
        noteValue(key, value);
        Link<K, V> link = new Link<>(this, key, value);
        if (log != null && logsElseSave(key, /* expected= */ null, log)) {
            ChainUndo.logAbsent(this, key, log);
        }
        try {
            table.put(key, link);
        } catch (Throwable failure) {
            table.remove(key); // A failed resize leaves the key in the table.
            throw failure;
        }
        linkBefore(link, successor);
        modCount++;
        reportWrite(key, log);
    }

    /** Sets the value of an entry. */
    void set(Link<K, V> link, V value) {
        noteValue(link.key, value);
        UndoLog log = saveIfInScope(link, /* mayMove= */ false);
        link.value = value;
        reportValueSplice(link);
        reportWrite(link.key, log);
    }

    /** Reports the new value of an entry, which may have been removed. */
    void reportValueSplice(Link<K, V> link) {
        recordSplice(link, link, /* removed= */ 1, /* added= */ 1);
    }

    /** Moves an entry before another one, or to the end if that is null. */
    void move(Link<K, V> link, @Nullable Link<K, V> successor) {
        if (link != successor && link.after != successor) {
            UndoLog log = saveIfInScope(link, /* mayMove= */ true);
            unlink(link);
            linkBefore(link, successor);
            modCount++;
            reportWrite(link.key, log);
        }
    }

    void remove(Link<K, V> link) {
        UndoLog log = saveIfInScope(link, /* mayMove= */ true);
        drop(link);
        reportWrite(link.key, log);
    }

    /** Removes the entry for a key, and returns whether there was one. */
    boolean removeKey(@Nullable Object key) {
        Link<K, V> link = find(key);
        if (link != null) {
            remove(link);
        }
        return link != null;
    }

    void clear() {
        UndoLog log = UndoLog.current(collection());
        modCount++;
        if (log != null && !table.isEmpty() && logsByKeyElseCopy(log)) {
            // The undo entry takes over the old table with its links, so nothing is copied.
            HashMap<K, Link<K, V>> empty = new HashMap<>();
            ChainUndo.logAll(this, table, head, tail, log);
            table = empty;
        } else {
            table.clear();
        }
        head = null;
        tail = null;
        linkCount = 0;
        reportChangeAtUnknownIndex();
        reportBulkWrite(log);
    }

    /** Logs an entry before it is changed. Returns the log, or null outside a scope. */
    private @Nullable UndoLog saveIfInScope(Link<K, V> link, boolean mayMove) {
        UndoLog log = UndoLog.current(collection());
        if (log != null && logsElseSave(link.key, link, log)) {
            ChainUndo.logPresent(this, link, mayMove, log);
        }
        return log;
    }

    /** A key that has changed may no longer lead to the entry that is about to be written. */
    private boolean logsElseSave(K key, @Nullable Link<K, V> expected, UndoLog log) {
        return hasMutableKeys() && find(key) == expected ? logsByKeyElseSave(key, log) : logsByKeyElseCopy(log);
    }

    /** Logs an entry before its value is set. The entry may have been removed from the table. */
    void saveBeforeChange(Link<K, V> link, UndoLog log) {
        if (logsElseSave(link.key, link, log)) {
            if (find(link.key) == link) {
                ChainUndo.logPresent(this, link, /* mayMove= */ false, log);
            } else {
                ChainUndo.logDetached(link, log);
            }
        }
    }

    @Override
    protected void save(K key, UndoLog log) {
        Link<K, V> link = find(key);
        if (link == null) {
            saveAbsent(key, log);
        } else {
            ChainUndo.logPresent(this, link, /* mayMove= */ true, log);
        }
    }

    @Override
    protected void saveAbsent(K key, UndoLog log) {
        ChainUndo.logAbsent(this, key, log);
    }

    // ---- rollback

    /** Restores an entry's value and position. The table may meanwhile have other links for the same keys. */
    void restore(Link<K, V> link, V value, @Nullable Link<K, V> successor) {
        link.value = value; // Even if it is no longer in the table, the application may hold it as a Map.Entry.
        Link<K, V> present = table.get(link.key);
        if (present == null) {
            table.put(link.key, link);
            present = link;
        }
        present.value = value; // This is another link if the table was refilled from a copy.
        Link<K, V> next = successor == null ? null : table.get(successor.key);
        // An unlinked entry has no successor either, so check the tail too.
        boolean isInPlace = present.after == next && (next != null || tail == present);
        if (!isInPlace) {
            unlink(present);
            linkBefore(present, next);
            modCount++;
        }
        reportValueSplice(present);
    }

    /** Removes a key if it is present, without logging that. */
    void drop(K key) {
        Link<K, V> link = table.get(key);
        if (link != null) {
            drop(link);
        }
    }

    /** Restores all entries at once. */
    void restore(HashMap<K, Link<K, V>> table, @Nullable Link<K, V> head, @Nullable Link<K, V> tail) {
        this.table = table;
        this.head = head;
        this.tail = tail;
        linkCount = table.size();
        reportChangeAtUnknownIndex();
        modCount++;
    }

    // ---- the list

    /** Removes an entry from the table and the list, without logging that. */
    private void drop(Link<K, V> link) {
        Link<K, V> removed = table.remove(link.key);
        unlink(link);
        modCount++;
        if (removed != link) { // The key was changed in place, so the lookup has found no entry, or another one.
            if (removed != null) {
                table.put(removed.key, removed);
            }
            table.values().removeIf(each -> each.before == null && each != head); // The unlinked entry.
        }
    }

    private void linkBefore(Link<K, V> link, @Nullable Link<K, V> successor) {
        Link<K, V> before = successor == null ? tail : successor.before;
        link.before = before;
        link.after = successor;
        if (before == null) {
            head = link;
        } else {
            before.after = link;
        }
        if (successor == null) {
            tail = link;
        } else {
            successor.before = link;
        }
        linkCount++;
        recordSplice(link, link, /* removed= */ 0, /* added= */ 1);
    }

    private void unlink(Link<K, V> link) {
        Link<K, V> before = link.before;
        Link<K, V> after = link.after;
        if (before == null && after == null && head != link) {
            // A stack overflow prevented the entry from being linked.
            return;
        }
        if (before == null) {
            head = after;
        } else {
            before.after = after;
        }
        if (after == null) {
            tail = before;
        } else {
            after.before = before;
        }
        link.before = null;
        link.after = null;
        linkCount--;
        recordSplice(link, after, /* removed= */ 1, /* added= */ 0);
    }

    // ---- the recorder

    /**
     * Reports a change of an entry to the recorder. {@code nowAtIndex} is the entry that is now at the index of the
     * change, or null if that index is the end.
     */
    private void recordSplice(Link<K, V> link, @Nullable Link<K, V> nowAtIndex, int removed, int added) {
        SpliceRecorder to = recorder;
        if (to == null) {
            return;
        }
        int at = UNKNOWN_INDEX;
        try {
            if (to.canRecord()) {
                int growth = added - removed;
                boolean isCheapToLocate = updateLinkIndex(link, growth);
                if (isCheapToLocate) {
                    // Use the recorder's size: in the middle of a move, the table still counts the unlinked entry.
                    at = indexOf(nowAtIndex, to.size() + growth);
                }
            }
        } catch (RuntimeException | VirtualMachineError unindexed) {
            // Out of memory for the linkIndex, or another thread interfered. The store then compares the entries.
        }
        if (at < 0) {
            reportChangeAtUnknownIndex();
        } else {
            to.record(at, removed, added);
        }
    }

    /**
     * Adds an entry to the {@code linkIndex} if {@code growth} is 1, and removes it if that is -1. If this fails, as
     * when no slot is free, the {@code linkIndex} is discarded.
     *
     * @return false if it was discarded just now, and the entry is neither the head nor the tail
     */
    private boolean updateLinkIndex(Link<K, V> link, int growth) {
        LinkIndex known = linkIndex;
        if (known == null || growth == 0) {
            return true;
        }
        boolean isUpdated = growth > 0 ? known.add(link) : known.remove(link);
        if (isUpdated) {
            return true;
        }
        linkIndex = null;
        return link == head || link == tail;
    }

    /** Returns the index of an entry in a list of this size; null stands for the end of the list. */
    private int indexOf(@Nullable Link<K, V> link, int size) {
        if (link == null) {
            return size;
        }
        if (link == head) {
            return 0;
        }
        return link == tail ? size - 1 : linkIndex().indexOf(link);
    }

    private LinkIndex linkIndex() {
        LinkIndex known = linkIndex;
        if (known == null) {
            known = new LinkIndex(head, size());
            linkIndex = known;
        }
        return known;
    }

    @Override
    void releaseRecorderData() {
        linkIndex = null;
    }

    /** Passes a range of the keys to the recorder, each followed by its value if requested. */
    void read(int from, int count, boolean withValues, Consumer<@Nullable Object> to) {
        Link<?, ?> next = firstOfRange(from, count);
        for (int i = 0; i < count; i++) {
            Link<?, ?> link = Objects.requireNonNull(next);
            to.accept(link.key);
            if (withValues) {
                to.accept(link.value);
            }
            next = link.after;
        }
    }

    /** Needs no {@code linkIndex} for a range at the head or the tail. */
    private @Nullable Link<?, ?> firstOfRange(int from, int count) {
        if (from == 0) {
            return head;
        }
        return from + count == size() ? fromTail(count) : linkIndex().get(from);
    }

    private @Nullable Link<K, V> fromTail(int count) {
        Link<K, V> link = tail;
        for (int i = 1; i < count && link != null; i++) {
            link = link.before;
        }
        return link;
    }

    private final class Links<T extends @Nullable Object> implements Iterator<T> {
        private final Function<Link<K, V>, T> of;
        private final boolean backwards;
        private @Nullable Link<K, V> next;
        private @Nullable Link<K, V> current;
        private int expectedModCount = modCount;

        Links(Function<Link<K, V>, T> of, boolean backwards) {
            this.of = of;
            this.backwards = backwards;
            next = backwards ? tail : head;
        }

        @Override
        public boolean hasNext() {
            beforeRead();
            return next != null;
        }

        @Override
        public T next() {
            beforeRead();
            Link<K, V> link = next;
            checkUnchangedSince(expectedModCount);
            if (link == null) {
                throw new NoSuchElementException();
            }
            current = link;
            next = backwards ? link.before : link.after;
            return of.apply(link);
        }

        @Override
        public void remove() {
            Link<K, V> link = current;
            if (link == null) {
                throw new IllegalStateException();
            }
            checkUnchangedSince(expectedModCount);
            current = null;
            LinkedHashTable.this.remove(link);
            expectedModCount = modCount;
        }
    }
}
