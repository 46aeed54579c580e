package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An {@link ArrayList} that logs its changes. The superclass provides storage and reading. A change of one element logs
 * that element; a change of a range logs the range's old elements, which costs no more than the change itself. The
 * superclass's iterators change the list only through its public methods, so they need no logging of their own.
 *
 * <p>Each mutator logs the old contents if a scope is open, lets the superclass make the change, and calls
 * {@code reportWrite}. With an index, that report lets a store save only the changed range; without one, the store
 * compares the whole list. The {@code log} that connects these steps is null outside of scopes.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedArrayList<E extends @Nullable Object> extends ArrayList<E>
        implements TrackedCollection, Marked {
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

    /** The {@code modCount} after the last rollback. */
    private transient int rolledBackAt;

    /** Creates an empty list. */
    public TrackedArrayList() {}

    /** Creates an empty list with room for some elements. */
    public TrackedArrayList(int initialCapacity) {
        super(initialCapacity);
    }

    /** Creates a list of the elements of a collection. */
    public TrackedArrayList(Collection<? extends E> c) {
        super(c);
        for (int i = 0; i < super.size() && !elements.mayHoldUntracked(); i++) {
            elements.noteAdded(super.get(i));
        }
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
    public int indexOf(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.indexOf(o);
    }

    @Override
    public int lastIndexOf(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.lastIndexOf(o);
    }

    @Override
    public boolean equals(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return super.equals(o);
    }

    @Override
    public int hashCode() {
        ScopeSlot.beforeRead(this);
        return super.hashCode();
    }

    @Override
    public E get(int index) {
        ScopeSlot.beforeRead(this);
        return elements.trackReturned(super.get(index));
    }

    @Override
    public E getFirst() {
        return get(indexIfNotEmpty(0));
    }

    @Override
    public E getLast() {
        return get(indexIfNotEmpty(size() - 1));
    }

    /** Returns the given index, or throws if the list is empty. */
    private int indexIfNotEmpty(int index) {
        if (isEmpty()) {
            throw new NoSuchElementException();
        }
        return index;
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        ScopeSlot.beforeRead(this);
        trackAllElements();
        super.forEach(action);
    }

    @Override
    public @Nullable Object[] toArray() {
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
        return new ElementIterator<>(super.listIterator(), elements);
    }

    @Override
    public ListIterator<E> listIterator() {
        ScopeSlot.beforeRead(this);
        return new ElementIterator<>(super.listIterator(), elements);
    }

    @Override
    public ListIterator<E> listIterator(int index) {
        ScopeSlot.beforeRead(this);
        return new ElementIterator<>(super.listIterator(index), elements);
    }

    @Override
    public Spliterator<E> spliterator() {
        return new ElementSpliterator<>(super.spliterator(), elements, this);
    }

    @Override
    public List<E> subList(int fromIndex, int toIndex) {
        ScopeSlot.beforeRead(this);
        return new TrackedSubList<>(this, /* parent= */ null, plainSubList(fromIndex, toIndex), fromIndex);
    }

    List<E> plainSubList(int fromIndex, int toIndex) {
        return super.subList(fromIndex, toIndex);
    }

    /** Identifies the rollback that has made the last structural change; 0 if anything else has made it. */
    int rollbackStamp() {
        return modCount == rolledBackAt ? modCount : 0;
    }

    void rolledBack() {
        rolledBackAt = modCount;
    }

    Elements elements() {
        return elements;
    }

    // ---- changes of one element

    @Override
    public E set(int index, E element) {
        ScopeSlot.beforeRead(this);
        elements.trackReturned(super.get(index));
        UndoLog log = saveElement(index);
        elements.noteAdded(element);
        E old = super.set(index, element);
        reportWrite(log, index, /* removed= */ 1, /* added= */ 1);
        return old;
    }

    /** Returns an element without copying it; null if the list has become shorter. */
    @Nullable
    Object stored(int index) {
        return index < super.size() ? super.get(index) : null;
    }

    /** Logs an element before it is replaced. Returns the log to pass to {@link #reportWrite} afterwards. */
    @Nullable
    UndoLog saveElement(int index) {
        UndoLog log = UndoLog.current(this);
        if (log != null && index < super.size() && NewObjects.logs(this, log)) {
            log.beginEntry(2, 1);
            log.put(this);
            log.put(super.get(index));
            log.put((long) index);
            log.endChange(ArrayListUndo.SET);
        }
        return log;
    }

    @Override
    public boolean add(E element) {
        UndoLog log = saveAppend(ArrayListUndo.ADDED);
        elements.noteAdded(element);
        super.add(element);
        reportWrite(log, super.size() - 1, /* removed= */ 0, /* added= */ 1);
        return true;
    }

    @Override
    public void add(int index, E element) {
        UndoLog log = saveInsertion(index, ArrayListUndo.ADDED);
        elements.noteAdded(element);
        super.add(index, element);
        reportWrite(log, index, /* removed= */ 0, /* added= */ 1);
    }

    @Override
    public void addFirst(E element) {
        add(0, element);
    }

    @Override
    public void addLast(E element) {
        add(element);
    }

    @Override
    public E remove(int index) {
        ScopeSlot.beforeRead(this);
        E old = elements.trackReturned(super.get(index));
        UndoLog log = UndoLog.current(this);
        if (log != null && NewObjects.logs(this, log)) {
            log.beginEntry(2, 2);
            log.put(this);
            log.put(old);
            log.put((long) index);
            log.put((long) super.size());
            log.endChange(ArrayListUndo.REMOVED);
        }
        super.remove(index);
        reportWrite(log, index, /* removed= */ 1, /* added= */ 0);
        return old;
    }

    @Override
    public boolean remove(@Nullable Object o) {
        int index = indexOf(o);
        if (index >= 0) {
            remove(index);
        }
        return index >= 0;
    }

    @Override
    public E removeFirst() {
        return remove(indexIfNotEmpty(0));
    }

    @Override
    public E removeLast() {
        return remove(indexIfNotEmpty(size() - 1));
    }

    // ---- changes of several elements

    @Override
    public boolean addAll(Collection<? extends E> c) {
        @Nullable Object[] added = c.toArray();
        UndoLog log = saveAppend(ArrayListUndo.SPLICED);
        elements.noteAdded(added);
        super.addAll(new ArrayArgument<E>(added));
        reportWrite(log, super.size() - added.length, /* removed= */ 0, /* added= */ added.length);
        return added.length > 0;
    }

    @Override
    public boolean addAll(int index, Collection<? extends E> c) {
        if (index < 0 || index > size()) {
            throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + super.size());
        }
        @Nullable Object[] added = c.toArray();
        UndoLog log = saveInsertion(index, ArrayListUndo.SPLICED);
        elements.noteAdded(added);
        super.addAll(index, new ArrayArgument<E>(added));
        reportWrite(log, index, /* removed= */ 0, /* added= */ added.length);
        return added.length > 0;
    }

    @Override
    protected void removeRange(int fromIndex, int toIndex) {
        UndoLog log = saveRange(fromIndex, toIndex);
        super.removeRange(fromIndex, toIndex);
        reportWrite(log, fromIndex, /* removed= */ toIndex - fromIndex, /* added= */ 0);
    }

    @Override
    public void clear() {
        UndoLog log = saveAll();
        super.clear();
        reportWrite(log);
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        Objects.requireNonNull(c);
        UndoLog log = saveAll();
        try {
            return super.removeAll(c);
        } finally {
            reportWrite(log); // The other collection may have thrown half-way.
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

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        trackAllElements();
        UndoLog log = saveAll();
        try {
            return super.removeIf(filter);
        } finally {
            reportWrite(log);
        }
    }

    @Override
    public void replaceAll(UnaryOperator<E> operator) {
        Objects.requireNonNull(operator);
        trackAllElements();
        UndoLog log = saveAll();
        try {
            super.replaceAll(element -> given(operator.apply(element)));
        } finally {
            reportWrite(log);
        }
    }

    /** Notes an element that an operator has produced, and returns it. */
    E given(E element) {
        elements.noteAdded(element);
        return element;
    }

    @Override
    public void sort(@Nullable Comparator<? super E> c) {
        trackAllElements();
        UndoLog log = saveAll();
        try {
            super.sort(c);
        } finally {
            reportWrite(log);
        }
    }

    /** Reads the size only after the write barrier, which may wait for another call. */
    private @Nullable UndoLog saveAppend(Undo kind) {
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            logSplice(super.size(), Elements.NONE, kind, log);
        }
        return log;
    }

    private @Nullable UndoLog saveAll() {
        return UndoLog.current(this) == null ? null : saveRange(0, super.size());
    }

    private @Nullable UndoLog saveInsertion(int index, Undo kind) {
        UndoLog log = UndoLog.current(this);
        if (log != null) {
            logSplice(index, Elements.NONE, kind, log);
        }
        return log;
    }

    /**
     * Logs a range before its elements are changed or removed. Returns the log to pass to {@link #reportWrite}
     * afterwards.
     */
    @Nullable
    UndoLog saveRange(int from, int to) {
        UndoLog log = UndoLog.current(this);
        if (log != null && from < to) {
            logSplice(from, super.subList(from, to).toArray(), ArrayListUndo.SPLICED, log);
        }
        return log;
    }

    /** Logs the old elements of a range that is about to be replaced; there are none for an insertion. */
    private void logSplice(int from, @Nullable Object[] before, Undo kind, UndoLog log) {
        if (NewObjects.logs(this, log)) {
            log.beginEntry(2, 2);
            log.put(this);
            log.put(before);
            log.put((long) from);
            log.put((long) super.size());
            log.endChange(kind);
        }
    }

    /** Reports a completed change to the {@link SpliceRecorder}, and to the change tracker if no scope is open. */
    void reportWrite(@Nullable UndoLog log) {
        elements.reportChangeAtUnknownIndex();
        notifyTracker(log);
    }

    /** Reports a completed change at a known index. */
    void reportWrite(@Nullable UndoLog log, int index, int removed, int added) {
        elements.reportSplice(index, removed, added);
        notifyTracker(log);
    }

    private void notifyTracker(@Nullable UndoLog log) {
        elements.noteWriter(this, log);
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
    public Object clone() {
        ScopeSlot.beforeRead(this);
        TrackedArrayList<?> copy = (TrackedArrayList<?>) super.clone();
        copy.elements = new Elements(copy, elements);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new ArrayList<>(this);
    }

    /**
     * Undoes a change of the range that begins at {@code from} and held the elements {@code before}. All later changes
     * are already undone, so the range has grown or shrunk by as much as the list has.
     */
    void restoreEntry(int from, @Nullable Object[] before, int oldSize) {
        int rangeLength = before.length + super.size() - oldSize;
        if (rangeLength != before.length) {
            super.removeRange(from, from + rangeLength);
            super.addAll(from, new ArrayArgument<E>(before));
        } else {
            for (int i = 0; i < rangeLength; i++) {
                @SuppressWarnings("unchecked")
                E old = (E) before[i];
                super.set(from + i, old);
            }
        }
        if (before.length <= oldSize / 16) { // A small range is simply saved again.
            elements.reportSplice(from, rangeLength, before.length);
        } else {
            // Without an index, the store compares the list with its saved contents, and so does not write the
            // restored elements again.
            elements.reportChangeAtUnknownIndex();
        }
    }
}
