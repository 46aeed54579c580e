package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An {@link ArrayDeque} that logs its changes. The superclass provides storage and reading, and many methods that only
 * call the ones overridden here. An element that was removed from the middle is restored from the nearer end.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedArrayDeque<E> extends ArrayDeque<E> implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /** Tracks returned elements that cannot log their own changes, such as dates, by copying or reporting them. */
    private transient Elements elements = new Elements(this);

    /** The number of modifications, by which an iterator detects that its index is stale. */
    private transient int changes;

    /** Creates an empty deque. */
    public TrackedArrayDeque() {}

    /** Creates an empty deque with room for some elements. */
    public TrackedArrayDeque(int numElements) {
        super(numElements);
    }

    /** Creates a deque of the elements of a collection. */
    public TrackedArrayDeque(Collection<? extends E> c) {
        super(c.size());
        addAll(c);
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
    public E getFirst() {
        ScopeSlot.beforeRead(this);
        return elements.trackReturned(super.getFirst());
    }

    @Override
    public E getLast() {
        ScopeSlot.beforeRead(this);
        return elements.trackReturned(super.getLast());
    }

    @Override
    public @Nullable E peekFirst() {
        ScopeSlot.beforeRead(this);
        return elements.<@Nullable E>trackReturned(super.peekFirst());
    }

    @Override
    public @Nullable E peekLast() {
        ScopeSlot.beforeRead(this);
        return elements.<@Nullable E>trackReturned(super.peekLast());
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        ScopeSlot.beforeRead(this);
        trackAllElements();
        super.forEach(action);
    }

    @Override
    public Object[] toArray() {
        ScopeSlot.beforeRead(this);
        return elements.trackAllReturned(super.toArray());
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        ScopeSlot.beforeRead(this);
        trackAllElements();
        return super.toArray(a);
    }

    /** Copies or reports all untracked elements, before application code gets access to them. */
    private void trackAllElements() {
        if (elements.mayHoldUntracked()) {
            elements.trackAllReturned(super.toArray());
        }
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        return new Cursor(super.iterator(), 0, /* step= */ 1);
    }

    @Override
    public Iterator<E> descendingIterator() {
        ScopeSlot.beforeRead(this);
        return new Cursor(super.descendingIterator(), super.size() - 1, /* step= */ -1);
    }

    @Override
    public Spliterator<E> spliterator() {
        return new ElementSpliterator<>(super.spliterator(), elements, this);
    }

    Elements elements() {
        return elements;
    }

    // ---- changes at the ends

    @Override
    public void addFirst(E element) {
        UndoLog log = saveAddition(/* first= */ true);
        elements.noteAdded(element);
        super.addFirst(element);
        reportWrite(log, 0, /* removed= */ 0, /* added= */ 1);
    }

    @Override
    public void addLast(E element) {
        UndoLog log = saveAddition(/* first= */ false);
        elements.noteAdded(element);
        super.addLast(element);
        reportWrite(log, super.size() - 1, /* removed= */ 0, /* added= */ 1);
    }

    private @Nullable UndoLog saveAddition(boolean first) {
        changes++;
        UndoLog log = UndoLog.current(this);
        if (log != null && NewObjects.logs(this, log)) {
            log.beginEntry(1, 2);
            log.put(this);
            log.put((long) super.size());
            log.put(first ? 1L : 0L);
            log.endEntry(ArrayDequeUndo.ADDED);
        }
        return log;
    }

    @Override
    public @Nullable E pollFirst() {
        ScopeSlot.beforeRead(this);
        E first = elements.<@Nullable E>trackReturned(super.peekFirst());
        if (first == null) {
            return null;
        }
        UndoLog log = saveRemoval(0, first);
        super.pollFirst();
        reportWrite(log, 0, /* removed= */ 1, /* added= */ 0);
        return first;
    }

    @Override
    public @Nullable E pollLast() {
        ScopeSlot.beforeRead(this);
        E last = elements.<@Nullable E>trackReturned(super.peekLast());
        if (last == null) {
            return null;
        }
        UndoLog log = saveRemoval(super.size() - 1, last);
        super.pollLast();
        reportWrite(log, super.size(), /* removed= */ 1, /* added= */ 0);
        return last;
    }

    private @Nullable UndoLog saveRemoval(int index, E element) {
        changes++;
        UndoLog log = UndoLog.current(this);
        if (log != null && NewObjects.logs(this, log)) {
            log.beginEntry(2, 2);
            log.put(this);
            log.put(element);
            log.put((long) super.size());
            log.put((long) index);
            log.endEntry(ArrayDequeUndo.REMOVED);
        }
        return log;
    }

    // ---- other changes

    @Override
    public boolean removeFirstOccurrence(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return o != null && removeNext(o, super.iterator(), 0, /* step= */ 1);
    }

    @Override
    public boolean removeLastOccurrence(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return o != null && removeNext(o, super.descendingIterator(), super.size() - 1, /* step= */ -1);
    }

    private boolean removeNext(Object o, Iterator<E> each, int index, int step) {
        for (; each.hasNext(); index += step) {
            E element = each.next();
            if (o.equals(element)) {
                UndoLog log = saveRemoval(index, element);
                each.remove();
                reportWrite(log, index, /* removed= */ 1, /* added= */ 0);
                return true;
            }
        }
        return false;
    }

    @Override
    public void clear() {
        UndoLog log = saveAll();
        super.clear();
        reportWrite(log);
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        Objects.requireNonNull(filter);
        UndoLog log = saveAll();
        try {
            return super.removeIf(filter);
        } finally {
            reportWrite(log); // The filter may have thrown half-way.
        }
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        Objects.requireNonNull(c);
        UndoLog log = saveAll();
        try {
            return super.removeAll(c);
        } finally {
            reportWrite(log);
        }
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        Objects.requireNonNull(c);
        UndoLog log = saveAll();
        try {
            return super.retainAll(c);
        } finally {
            reportWrite(log);
        }
    }

    private @Nullable UndoLog saveAll() {
        changes++;
        trackAllElements();
        UndoLog log = UndoLog.current(this);
        if (log != null && !super.isEmpty() && NewObjects.logs(this, log)) {
            log.beginEntry(2, 0);
            log.put(this);
            log.put(super.toArray());
            log.endEntry(ArrayDequeUndo.ALL);
        }
        return log;
    }

    /** Reports a completed change to the {@link SpliceRecorder}, and to the change tracker if no scope is open. */
    private void reportWrite(@Nullable UndoLog log) {
        elements.reportChangeAtUnknownIndex();
        notifyTracker(log);
    }

    /** Reports a completed change at a known index. */
    private void reportWrite(@Nullable UndoLog log, int index, int removed, int added) {
        elements.reportSplice(index, removed, added);
        notifyTracker(log);
    }

    private void notifyTracker(@Nullable UndoLog log) {
        if (log == null && mark < 0) { // A negative mark means watched.
            ChangeTracker.written(this);
        }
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

    // ---- the rest

    @Override
    public TrackedArrayDeque<E> clone() {
        ScopeSlot.beforeRead(this);
        TrackedArrayDeque<E> copy = (TrackedArrayDeque<E>) super.clone();
        copy.elements = new Elements(copy, elements);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new ArrayDeque<>(this);
    }

    /**
     * Wraps an iterator of the superclass, which removes elements without calling any overridable method, and tracks
     * its index.
     */
    private final class Cursor implements Iterator<E> {
        private final Iterator<E> under;
        private final int step;

        /**
         * The index, counted from the head, of the next element; valid while {@code expected} equals {@code changes}.
         */
        private int index;

        private @Nullable E last;
        private int expected = changes;

        Cursor(Iterator<E> under, int index, int step) {
            this.under = under;
            this.index = index;
            this.step = step;
        }

        @Override
        public boolean hasNext() {
            elements.beforeRead();
            return under.hasNext();
        }

        @Override
        public E next() {
            elements.beforeRead();
            E next = elements.trackReturned(under.next());
            last = next;
            index += step;
            return next;
        }

        @Override
        public void remove() {
            E removed = last;
            last = null;
            UndoLog log;
            // The element is unknown after forEachRemaining, and its index after a change that bypassed this iterator.
            // The JDK's iterator may still remove it, so all elements are logged then.
            if (removed == null || expected != changes) {
                log = saveAll();
            } else {
                log = saveRemoval(index - step, removed);
                index = Math.min(index, index - step); // Only an ascending iterator's next element shifts.
                expected = changes;
            }
            under.remove();
            reportWrite(log);
        }

        @Override
        public void forEachRemaining(Consumer<? super E> action) {
            elements.beforeRead();
            Objects.requireNonNull(action);
            trackAllElements();
            last = null;
            under.forEachRemaining(action);
        }
    }
}
