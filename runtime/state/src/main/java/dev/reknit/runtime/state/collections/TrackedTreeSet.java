package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.KeyedTable;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A {@link TreeSet} that logs its changes, including those made through its views and iterators. As in
 * {@link TrackedTreeMap}, the superclass holds the tree. Before an element is changed, the stored object, found with
 * {@code floor}, or its absence is logged.
 *
 * @param <E> elements
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedTreeSet<E> extends TreeSet<E> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1L;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    /** See {@link ViewAccess#setLabel}. */
    transient @Nullable Object label;

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    private static final Undo PRESENT = new Present();
    private static final Undo ABSENT = new Absent();
    private static final Undo ABSENT_FROM_VIEW = new Absent(); // The element may be out of range.
    private static final Undo CLEARED = new Cleared();

    /**
     * Logs changes within a scope, reports others to the change tracker, and copies untracked objects that are
     * returned.
     */
    final transient OrderedContents<E> contents = new OrderedContents<>(this) {
        @Override
        protected void save(E element, UndoLog log) {
            if (isPresent(element)) {
                log(stored(element), PRESENT, log);
            } else {
                log(element, ABSENT, log);
            }
        }

        @Override
        protected void saveAbsent(E element, UndoLog log) {
            log(element, ABSENT_FROM_VIEW, log);
        }

        @Override
        int size() {
            return TrackedTreeSet.this.size();
        }

        @Override
        KeyedTable newMutableKeys() {
            return TreeKeys.of(this, raw());
        }
    };

    /** Creates an empty set in natural order. */
    public TrackedTreeSet() {}

    /** Creates an empty set; the order is the natural one if {@code comparator} is null. */
    public TrackedTreeSet(@Nullable Comparator<? super E> comparator) {
        super(comparator);
        if (!CopyRules.isStable(comparator)) {
            contents.noteUnstableOrder();
        }
    }

    /** Creates a set of the same elements in natural order. */
    public TrackedTreeSet(Collection<? extends E> elements) {
        addAll(elements);
    }

    /** Creates a set of the same elements in the same order. */
    public TrackedTreeSet(SortedSet<E> elements) {
        this(elements.comparator());
        addAll(elements);
    }

    // ---- the log

    private boolean isPresent(E element) {
        return super.contains(element);
    }

    /** Returns the object that the tree stores for an element that is present. */
    private @Nullable E stored(E element) {
        return super.floor(element);
    }

    private void log(@Nullable E element, Undo how, UndoLog log) {
        log.beginEntry(2, 1);
        log.put(this);
        log.put(element);
        log.put((long) size());
        log.endChange(how);
    }

    // ---- changes

    @Override
    public boolean add(E element) {
        UndoLog log = UndoLog.current(this);
        contents.saveBeforePut(element, log);
        return contents.report(super.add(element), element, log);
    }

    @Override
    public boolean addAll(Collection<? extends E> elements) {
        boolean changed = false;
        for (E each : elements) {
            changed |= add(each);
        }
        return changed;
    }

    @SuppressWarnings("unchecked")
    @Override
    public boolean remove(Object element) {
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChange((E) element, log);
        return contents.report(super.remove(element), element, log);
    }

    @Override
    public void clear() {
        UndoLog log = UndoLog.current(this);
        if (log != null && !isEmpty() && contents.logsByKeyElseCopy(log)) {
            TreeSet<E> copy = new TreeSet<>((SortedSet<E>) raw());
            log.beginEntry(2, 0);
            log.put(this);
            log.put(copy);
            log.endChange(CLEARED);
        }
        super.clear();
        contents.reportBulkWrite(log);
    }

    /** The whole set as a view of the superclass. */
    private NavigableSet<E> raw() {
        return super.descendingSet().descendingSet();
    }

    private void refill(TreeSet<E> elements) {
        super.addAll(elements);
    }

    @Override
    public @Nullable E pollFirst() {
        ScopeSlot.beforeRead(this);
        return isEmpty() ? null : polled(super.first(), /* first= */ true);
    }

    @Override
    public @Nullable E pollLast() {
        ScopeSlot.beforeRead(this);
        return isEmpty() ? null : polled(super.last(), /* first= */ false);
    }

    /** Logs and removes {@code next}, which the caller has found at the first or last position. */
    private @Nullable E polled(E next, boolean first) {
        UndoLog log = UndoLog.current(this);
        contents.saveBeforeChangeOfStored(next, /* value= */ null, log);
        E polled = first ? super.pollFirst() : super.pollLast();
        contents.reportWrite(next, log);
        return contents.trackReturned(polled);
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        return new SortedKeyIterator<>(contents, super.iterator());
    }

    @Override
    public Iterator<E> descendingIterator() {
        ScopeSlot.beforeRead(this);
        return new SortedKeyIterator<>(contents, super.descendingIterator());
    }

    // ---- reading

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
    public Spliterator<E> spliterator() {
        ScopeSlot.beforeRead(this);
        contents.trackAllReturned(raw());
        return new CopyingSpliterator<>(this, super.spliterator(), each -> each);
    }

    @Override
    public E first() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.first());
    }

    @Override
    public E last() {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.last());
    }

    @Override
    public @Nullable E lower(E element) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.lower(element));
    }

    @Override
    public @Nullable E floor(E element) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.floor(element));
    }

    @Override
    public @Nullable E ceiling(E element) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.ceiling(element));
    }

    @Override
    public @Nullable E higher(E element) {
        ScopeSlot.beforeRead(this);
        return contents.trackReturned(super.higher(element));
    }

    // ---- views

    private NavigableSet<E> view(NavigableSet<E> view) {
        return SortedKeys.ofSet(contents, view);
    }

    @Override
    public NavigableSet<E> descendingSet() {
        return view(super.descendingSet());
    }

    @Override
    public NavigableSet<E> subSet(E from, boolean fromInclusive, E to, boolean toInclusive) {
        return view(super.subSet(from, fromInclusive, to, toInclusive));
    }

    @Override
    public NavigableSet<E> headSet(E to, boolean inclusive) {
        return view(super.headSet(to, inclusive));
    }

    @Override
    public NavigableSet<E> tailSet(E from, boolean inclusive) {
        return view(super.tailSet(from, inclusive));
    }

    @Override
    public SortedSet<E> subSet(E from, E to) {
        return subSet(from, true, to, false);
    }

    @Override
    public SortedSet<E> headSet(E to) {
        return headSet(to, false);
    }

    @Override
    public SortedSet<E> tailSet(E from) {
        return tailSet(from, true);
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

    // ---- copies

    /** Returns a shallow copy of this set, which is also tracked. */
    @Override
    public Object clone() {
        return new TrackedTreeSet<>((SortedSet<E>) this);
    }

    /** Serializes a plain {@link TreeSet} instead. */
    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new TreeSet<>((SortedSet<E>) raw());
    }

    // ---- rollback, through the set's own methods, which do not log during a rollback

    private abstract static class SetUndo extends CollectionUndo {
        @SuppressWarnings("unchecked")
        static TrackedTreeSet<@Nullable Object> takeSet(UndoLog log) {
            return (TrackedTreeSet<@Nullable Object>) Objects.requireNonNull(log.takeReference());
        }

        @Override
        public String toString() {
            return "an element of a TreeSet";
        }
    }

    private static final class Present extends SetUndo {
        @SuppressWarnings("NullAway") // null may be a key and a value
        @Override
        protected void undo(UndoLog log) {
            log.takeNumber(); // Skips the old size.
            Object element = log.takeReference();
            takeSet(log).add(element);
        }

        @Override
        protected int keyAt() {
            return 1; // The key is the second reference of the undo entry.
        }
    }

    private static final class Absent extends SetUndo {
        @Override
        protected @Nullable Undo repeatsAs() {
            return this == ABSENT ? this : null;
        }

        @SuppressWarnings("NullAway") // null may be a key and a value
        @Override
        protected void undo(UndoLog log) {
            long size = log.takeNumber();
            Object element = log.takeReference();
            TrackedTreeSet<@Nullable Object> set = takeSet(log);
            // Another thread may have removed another element, so the size decides only if this one may have been
            // rejected.
            if (set.size() > size || (this == ABSENT && size > 0)) {
                set.remove(element);
            }
        }

        @Override
        protected int keyAt() {
            return 1; // The key is the second reference of the undo entry.
        }
    }

    private static final class Cleared extends SetUndo {
        @SuppressWarnings("unchecked")
        @Override
        protected void undo(UndoLog log) {
            Object copy = Objects.requireNonNull(log.takeReference());
            TrackedTreeSet<@Nullable Object> set = takeSet(log);
            if (set.isEmpty()) {
                set.refill((TreeSet<@Nullable Object>) copy);
            }
        }
    }
}
