package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link HashSet} that logs its changes, in the same way as {@link TrackedHashMap} logs the changes of its keys. It
 * is serialized as a {@code HashSet}.
 *
 * @param <E> the type of elements
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedHashSet<E extends @Nullable Object> extends HashSet<E> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /**
     * Logs changes within a scope, reports others to the change tracker, and copies untracked objects that are
     * returned.
     */
    private transient Log entries;

    /** As {@link HashSet#HashSet()}. */
    public TrackedHashSet() {
        entries = new Log();
    }

    /** As {@link HashSet#HashSet(int)}. */
    public TrackedHashSet(int initialCapacity) {
        super(initialCapacity);
        entries = new Log(initialCapacity, TableLength.LOAD);
    }

    /** As {@link HashSet#HashSet(int, float)}. */
    public TrackedHashSet(int initialCapacity, float loadFactor) {
        super(initialCapacity, loadFactor);
        entries = new Log(initialCapacity, loadFactor);
    }

    /** As {@link HashSet#HashSet(Collection)}. */
    public TrackedHashSet(Collection<? extends E> from) {
        this(Math.max((int) (from.size() / .75f) + 1, 16)); // As in Java 17; pending commands rely on that order.
        for (E each : from) {
            entries.noteKey(each);
            super.add(each);
        }
    }

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return super.size();
    }

    @Override
    public boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return super.isEmpty();
    }

    @Override
    public boolean contains(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.contains(o);
    }

    @Override
    public boolean add(E element) {
        entries.noteKey(element);
        UndoLog log = UndoLog.current(this);
        if (log != null && !super.contains(element)) {
            entries.saveValue(element, log);
        }
        int before = super.size();
        boolean added = super.add(element);
        if (added) {
            entries.reportAdded(element, before, super.size(), log);
        }
        return added;
    }

    @Override
    public boolean remove(@Nullable Object element) {
        UndoLog log = UndoLog.current(this);
        if (log != null && super.contains(element)) {
            entries.saveEntry(element, log);
        }
        boolean removed = super.remove(element);
        if (removed) {
            entries.reportWrite(element, log);
        }
        return removed;
    }

    @Override
    public void clear() {
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            entries.saveAll(log);
        }
        super.clear();
        entries.reportBulkWrite(log);
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        return TrackedIterator.keys(entries, super.iterator());
    }

    @Override
    public Spliterator<E> spliterator() {
        entries.trackReturnedKeys();
        return new CopyingSpliterator<>(this, super.spliterator(), entries::trackReturned);
    }

    @Override
    public @Nullable Object[] toArray() {
        entries.trackReturnedKeys();
        return super.toArray();
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] array) {
        entries.trackReturnedKeys();
        return super.toArray(array);
    }

    @Override
    @SuppressWarnings("unchecked") // A clone is of the same class.
    public TrackedHashSet<E> clone() {
        ScopeSlot.beforeRead(this);
        TrackedHashSet<E> copy = (TrackedHashSet<E>) super.clone();
        copy.entries = copy.new Log(entries);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new HashSet<>(this);
    }

    HashTableLog<E, ?> table() {
        return entries;
    }

    /** Grows the table of an empty set as if this many elements were added. */
    @SuppressWarnings("unchecked") // The placeholder elements are removed before any caller sees them.
    void growFor(int many) {
        for (int i = 0; i < many; i++) {
            super.add((E) Integer.valueOf(i));
        }
        super.clear();
        entries.noteInsertion(many);
    }

    // ---- the mark

    @Override
    public long reknit$birth() {
        return creation;
    }

    @Override
    public long reknit$mark() {
        return mark;
    }

    @Override
    public void reknit$mark(long now) {
        mark = now;
    }

    /** The log, with access to the unlogged operations of {@link HashSet}. */
    private final class Log extends HashTableLog<E, @Nullable Object> {
        Log() {}

        Log(int capacity, float load) {
            super(capacity, load);
        }

        Log(Log from) {
            super(from, size());
        }

        @Override
        Marked collection() {
            return TrackedHashSet.this;
        }

        @Override
        int count() {
            return size();
        }

        @Override
        boolean has(@Nullable Object key) {
            return TrackedHashSet.super.contains(key);
        }

        @Override
        @Nullable
        Object get(@Nullable Object key) {
            return null;
        }

        @Override
        void put(@Nullable E key, @Nullable Object value) {
            TrackedHashSet.super.add(key);
        }

        @Override
        void remove(@Nullable Object key) {
            TrackedHashSet.super.remove(key);
        }

        @Override
        @Nullable
        Object[] keys() {
            return TrackedHashSet.super.toArray();
        }

        @Override
        @Nullable
        Object[] values() {
            return new @Nullable Object[size()];
        }

        @Override
        boolean isAttached(Map.Entry<E, @Nullable Object> entry) {
            throw new AssertionError("a set has no entries");
        }
    }
}
