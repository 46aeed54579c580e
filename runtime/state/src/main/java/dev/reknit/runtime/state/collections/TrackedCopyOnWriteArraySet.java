package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.ScopeSlot;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.util.Collection;
import java.util.Iterator;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@link CopyOnWriteArraySet} that logs its changes by delegating to a {@link TrackedCopyOnWriteArrayList}. The
 * superclass's list stays empty: it can only append, and so cannot restore an element's position.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class TrackedCopyOnWriteArraySet<E extends @Nullable Object> extends CopyOnWriteArraySet<E>
        implements TrackedCollection, Marked {
    private static final long serialVersionUID = 1;

    private transient volatile long mark;
    private final transient long creation = NewObjects.now();

    {
        long initialMark = UndoLog.initialMark(); // The initial mark; 0 unless created in a call on a durable object.
        if (initialMark != 0) {
            mark = initialMark;
        }
    }

    private final transient TrackedCopyOnWriteArrayList<E> list = new TrackedCopyOnWriteArrayList<>();

    {
        list.enclosingSet = this; // The list's undo entries then name this set as the changed collection.
    }

    /** Creates an empty set. */
    public TrackedCopyOnWriteArraySet() {}

    /** Creates a set of the elements of a collection. */
    public TrackedCopyOnWriteArraySet(Collection<? extends E> c) {
        list.addAllAbsent(c);
    }

    @Override
    public int size() {
        ScopeSlot.beforeRead(this);
        return list.size();
    }

    @Override
    public boolean isEmpty() {
        ScopeSlot.beforeRead(this);
        return list.isEmpty();
    }

    @Override
    public boolean contains(@Nullable Object o) {
        ScopeSlot.beforeRead(this);
        return list.contains(o);
    }

    @Override
    public boolean containsAll(Collection<?> c) {
        ScopeSlot.beforeRead(this);
        return list.containsAll(c);
    }

    @Override
    public @Nullable Object[] toArray() {
        ScopeSlot.beforeRead(this);
        return list.toArray();
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        ScopeSlot.beforeRead(this);
        return list.toArray(a);
    }

    @Override
    public Iterator<E> iterator() {
        ScopeSlot.beforeRead(this);
        return list.iterator();
    }

    @Override
    public Spliterator<E> spliterator() {
        ScopeSlot.beforeRead(this);
        return Spliterators.spliterator(list.toArray(), Spliterator.IMMUTABLE | Spliterator.DISTINCT);
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        ScopeSlot.beforeRead(this);
        list.forEach(action);
    }

    @Override
    public boolean add(E e) {
        ScopeSlot.beforeRead(this);
        return reportWrite(list.addIfAbsent(e));
    }

    @Override
    public boolean addAll(Collection<? extends E> c) {
        ScopeSlot.beforeRead(this);
        return reportWrite(list.addAllAbsent(c) > 0);
    }

    @Override
    public boolean remove(@Nullable Object o) {
        return reportWrite(list.remove(o));
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        return reportWrite(list.removeAll(c));
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        return reportWrite(list.retainAll(c));
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        return reportWrite(list.removeIf(filter));
    }

    @Override
    public void clear() {
        reportWrite(list.removeIf(element -> true));
    }

    @Override
    public boolean equals(@Nullable Object o) {
        return o == this || (o instanceof Set<?> set && set.size() == size() && containsAll(set));
    }

    @Override
    public int hashCode() {
        return super.hashCode();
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

    private boolean reportWrite(boolean changed) {
        if (changed && mark < 0 && UndoLog.current() == null) { // A negative mark means watched.
            ChangeTracker.written(this);
        }
        return changed;
    }

    private Object writeReplace() {
        if (WrappedObjects.isAsked()) { // Not a real serialization: the runtime is looking behind a JDK wrapper.
            return this;
        }
        return new CopyOnWriteArraySet<>(list);
    }
}
