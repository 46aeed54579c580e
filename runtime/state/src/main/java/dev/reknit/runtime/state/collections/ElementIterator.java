package dev.reknit.runtime.state.collections;

import java.util.ListIterator;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An iterator that lets the undo log copy each element that cannot log its own changes, before the caller can change
 * it; see {@link Elements}.
 */
record ElementIterator<E extends @Nullable Object>(ListIterator<E> under, Elements elements)
        implements ListIterator<E> {
    @Override
    public boolean hasNext() {
        elements.beforeRead();
        return under.hasNext();
    }

    @Override
    public E next() {
        elements.beforeRead();
        return elements.trackReturned(under.next());
    }

    @Override
    public boolean hasPrevious() {
        elements.beforeRead();
        return under.hasPrevious();
    }

    @Override
    public E previous() {
        elements.beforeRead();
        return elements.trackReturned(under.previous());
    }

    @Override
    public int nextIndex() {
        return under.nextIndex();
    }

    @Override
    public int previousIndex() {
        return under.previousIndex();
    }

    @Override
    public void remove() {
        under.remove();
    }

    @Override
    public void set(E element) {
        under.set(element);
    }

    @Override
    public void add(E element) {
        under.add(element);
    }

    @Override
    public void forEachRemaining(Consumer<? super E> action) {
        elements.beforeRead();
        Objects.requireNonNull(action);
        under.forEachRemaining(element -> action.accept(elements.trackReturned(element)));
    }
}
