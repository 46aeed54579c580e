package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CopyOnWriteArrayList} that logs its changes. Each change is recorded as a {@link Change}, under the
 * superclass's lock or from the result of its method. Undoing it preserves the changes that other threads have made
 * meanwhile.
 *
 * <p>The superclass's lock is inaccessible, so an old element that is read before a change may be stale. Only the
 * superclass can tell what it has replaced. Within a scope, a mutator therefore takes three steps:
 *
 * <ol>
 *   <li>It logs an entry that still lacks the old elements.
 *   <li>It calls the superclass, and fills in the old elements from the result.
 *   <li>It sets the entry's flag {@code done}, without which a rollback skips the entry.
 * </ol>
 *
 * <p>Outside of scopes, it notifies the change tracker instead. A mutator that returns old elements, or passes them to
 * a function, first calls {@link #trackAllElements}, because it cannot know in advance which ones those are.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedCopyOnWriteArrayList<E extends @Nullable Object> extends CopyOnWriteArrayList<E>
        implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private transient long creation = NewObjects.now();

    /** The set that stores its elements in this list; null if the list is used on its own. */
    transient @Nullable TrackedCopyOnWriteArraySet<E> enclosingSet;

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    /** Tracks returned elements that cannot log their own changes, such as dates, by copying or reporting them. */
    private transient Elements elements = new Elements(this);

    /** Creates an empty list. */
    public TrackedCopyOnWriteArrayList() {}

    /** Creates a list of the elements of a collection. */
    public TrackedCopyOnWriteArrayList(Collection<? extends E> c) {
        super(c);
        elements.noteAdded(super.toArray());
    }

    /** Creates a list of the elements of an array. */
    public TrackedCopyOnWriteArrayList(E[] toCopyIn) {
        super(toCopyIn);
        elements.noteAdded(super.toArray());
    }

    // ---- reading

    @Override
    public int size() {
        elements.beforeRead();
        return super.size();
    }

    @Override
    public boolean isEmpty() {
        elements.beforeRead();
        return super.isEmpty();
    }

    @Override
    public boolean contains(@Nullable Object o) {
        elements.beforeRead();
        return super.contains(o);
    }

    @Override
    public boolean containsAll(Collection<?> c) {
        elements.beforeRead();
        return super.containsAll(c);
    }

    @Override
    public int indexOf(@Nullable Object o) {
        elements.beforeRead();
        return super.indexOf(o);
    }

    @Override
    public int lastIndexOf(@Nullable Object o) {
        elements.beforeRead();
        return super.lastIndexOf(o);
    }

    @Override
    public int indexOf(E element, int from) {
        elements.beforeRead();
        return super.indexOf(element, from);
    }

    @Override
    public int lastIndexOf(E element, int from) {
        elements.beforeRead();
        return super.lastIndexOf(element, from);
    }

    @Override
    public boolean equals(@Nullable Object o) {
        elements.beforeRead();
        return super.equals(o);
    }

    @Override
    public int hashCode() {
        elements.beforeRead();
        return super.hashCode();
    }

    @Override
    public String toString() {
        elements.beforeRead();
        return super.toString();
    }

    @Override
    public E get(int index) {
        elements.beforeRead();
        return elements.trackReturned(super.get(index));
    }

    @Override
    public E getFirst() {
        return iterator().next();
    }

    @Override
    public E getLast() {
        while (true) {
            int size = size();
            if (size == 0) {
                throw new NoSuchElementException();
            }
            try {
                return get(size - 1);
            } catch (IndexOutOfBoundsException shrunk) {
                // Another thread has removed an element; retry.
            }
        }
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        elements.beforeRead();
        Objects.requireNonNull(action);
        super.forEach(element -> action.accept(elements.trackReturned(element)));
    }

    @Override
    public @Nullable Object[] toArray() {
        elements.beforeRead();
        return elements.trackAllReturned(super.toArray());
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        elements.beforeRead();
        trackAllElements();
        return super.toArray(a);
    }

    /** Copies or reports all untracked elements, before a method returns one or passes it to application code. */
    private void trackAllElements() {
        if (elements.mayHoldUntracked()) {
            elements.trackAllReturned(super.toArray());
        }
    }

    @Override
    public Iterator<E> iterator() {
        return listIterator();
    }

    @Override
    public ListIterator<E> listIterator() {
        elements.beforeRead();
        return new ElementIterator<>(super.listIterator(), elements);
    }

    @Override
    public ListIterator<E> listIterator(int index) {
        elements.beforeRead();
        return new ElementIterator<>(super.listIterator(index), elements);
    }

    @Override
    public Spliterator<E> spliterator() {
        elements.beforeRead();
        return new ElementSpliterator<>(super.spliterator(), elements, this);
    }

    @Override
    public List<E> subList(int fromIndex, int toIndex) {
        elements.beforeRead();
        return new TrackedCopyOnWriteSubList<>(this, super.subList(fromIndex, toIndex), fromIndex);
    }

    Elements elements() {
        return elements;
    }

    // ---- changes of one element

    @Override
    public E set(int index, E element) {
        trackAllElements();
        elements.noteAdded(element);
        UndoLog log = UndoLog.current(owner());
        if (log == null) {
            E old = super.set(index, element);
            reportWrite();
            return old;
        }
        @Nullable Object[] before = new @Nullable Object[1]; // The entry sees the later write to this array.
        Splice change = Change.logged(
                owner(), new Splice(this, index, Arrays.asList(before), Collections.singletonList(element)), log);
        E old = super.set(index, element);
        before[0] = old;
        change.done = true;
        return old;
    }

    @Override
    public boolean add(E element) {
        elements.noteAdded(element);
        Splice change = logInsertion(size(), element);
        super.add(element);
        complete(change);
        return true;
    }

    @Override
    public void add(int index, E element) {
        elements.noteAdded(element);
        Splice change = logInsertion(index, element);
        super.add(index, element);
        complete(change);
    }

    @Override
    public boolean addIfAbsent(E element) {
        elements.noteAdded(element);
        Splice change = logInsertion(size(), element);
        boolean isAdded = super.addIfAbsent(element);
        if (isAdded) {
            complete(change);
        }
        return isAdded;
    }

    /** Logs an insertion that is about to be made; returns null outside a scope. */
    private @Nullable Splice logInsertion(int index, @Nullable Object... added) {
        UndoLog log = UndoLog.current(owner());
        return log == null
                ? null
                : Change.logged(owner(), new Splice(this, index, List.of(), Arrays.asList(added)), log);
    }

    /**
     * Marks the entry of an insertion as done. Outside a scope, where there is none, it notifies the change tracker.
     */
    private void complete(@Nullable Change change) {
        if (change != null) {
            change.done = true;
        } else {
            reportWrite();
        }
    }

    @Override
    public E remove(int index) {
        trackAllElements();
        UndoLog log = UndoLog.current(owner());
        if (log == null) {
            E old = super.remove(index);
            reportWrite();
            return old;
        }
        @Nullable Object[] before = new @Nullable Object[1]; // The entry sees the later write to this array.
        Splice change = Change.logged(owner(), new Splice(this, index, Arrays.asList(before), List.of()), log);
        E old = super.remove(index);
        before[0] = old;
        change.done = true;
        return old;
    }

    @Override
    public boolean remove(@Nullable Object o) {
        boolean[] found = {false};
        return removeMatching(each -> {
            if (found[0]) {
                return false; // Only the first match is removed.
            }
            found[0] = Objects.equals(o, each);
            return found[0];
        });
    }

    // ---- changes of several elements

    @Override
    public boolean addAll(Collection<? extends E> c) {
        @Nullable Object[] added = c.toArray();
        elements.noteAdded(added);
        Splice change = logInsertion(size(), added);
        // The superclass must add exactly the logged elements, so it gets their array, and not the collection.
        boolean isAdded = super.addAll(new ArrayArgument<E>(added));
        if (isAdded) {
            complete(change);
        }
        return isAdded;
    }

    @Override
    public boolean addAll(int index, Collection<? extends E> c) {
        @Nullable Object[] added = c.toArray();
        elements.noteAdded(added);
        Splice change = logInsertion(index, added);
        boolean isAdded = super.addAll(index, new ArrayArgument<E>(added));
        if (isAdded) {
            complete(change);
        }
        return isAdded;
    }

    @Override
    public int addAllAbsent(Collection<? extends E> c) {
        @Nullable Object[] offered = c.toArray();
        elements.noteAdded(offered);
        if (UndoLog.current(owner()) == null) {
            int added = super.addAllAbsent(new ArrayArgument<E>(offered));
            if (added > 0) {
                reportWrite();
            }
            return added;
        }
        // Add the elements one by one, since the superclass does not report which ones it added.
        int added = 0;
        for (Object each : offered) {
            @SuppressWarnings("unchecked")
            E element = (E) each;
            added += addIfAbsent(element) ? 1 : 0;
        }
        return added;
    }

    @Override
    public void clear() {
        removeMatching(each -> true);
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return removeMatching(c::contains);
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return removeMatching(each -> !c.contains(each));
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        Objects.requireNonNull(filter);
        return removeMatching(filter);
    }

    /**
     * Removes the elements that match a filter. Relies on the superclass calling the filter for each element in order,
     * under the list's lock.
     */
    private boolean removeMatching(Predicate<? super E> filter) {
        trackAllElements();
        UndoLog log = UndoLog.current(owner());
        if (log == null) {
            boolean removed = super.removeIf(filter);
            if (removed) {
                reportWrite();
            }
            return removed;
        }
        Removal change = Change.logged(owner(), new Removal(this), log);
        change.done = super.removeIf(each -> {
            boolean remove = filter.test(each);
            change.next(each, remove);
            return remove;
        });
        return change.done;
    }

    @Override
    public void replaceAll(UnaryOperator<E> operator) {
        Objects.requireNonNull(operator);
        trackAllElements();
        UndoLog log = UndoLog.current(owner());
        if (log == null) {
            super.replaceAll(each -> given(operator.apply(each)));
            reportWrite();
            return;
        }
        Splice change = Change.logged(owner(), new Splice(this, 0, new ArrayList<>(), new ArrayList<>()), log);
        super.replaceAll(each -> {
            E replacement = given(operator.apply(each));
            change.before.add(each);
            change.after.add(replacement);
            return replacement;
        });
        change.done = true;
    }

    /** Notes an element that an operator has produced, and returns it. */
    E given(E element) {
        elements.noteAdded(element);
        return element;
    }

    @Override
    public void sort(@Nullable Comparator<? super E> c) {
        trackAllElements();
        UndoLog log = UndoLog.current(owner());
        if (log == null) {
            super.sort(c);
            reportWrite();
            return;
        }
        @SuppressWarnings("unchecked")
        Comparator<? super E> order = c != null ? c : (Comparator<? super E>) Comparator.naturalOrder();
        Sorting change = Change.logged(owner(), new Sorting(this), log);
        super.sort((one, other) -> {
            if (change.before == null) {
                // The superclass holds its lock while it compares, so no other thread can change the list here.
                change.before = super.toArray();
            }
            return order.compare(one, other);
        });
        change.done = true;
    }

    /** Notifies the change tracker after a change outside a scope. */
    void reportWrite() {
        if (mark < 0) { // A negative mark means watched.
            ChangeTracker.written(this);
        }
    }

    /** Returns the collection that the application sees, and a store saves. */
    private TrackedCollection owner() {
        return enclosingSet == null ? this : enclosingSet;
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
        elements.beforeRead();
        TrackedCopyOnWriteArrayList<?> copy = (TrackedCopyOnWriteArrayList<?>) super.clone();
        copy.elements = new Elements(copy, elements);
        copy.mark = UndoLog.initialMark();
        copy.creation = NewObjects.now();
        return copy;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new CopyOnWriteArrayList<>(this);
    }
}
