package dev.reknit.runtime.state.collections;

import java.util.AbstractList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.RandomAccess;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The operations that the sublists of all tracked lists delegate to the JDK's sublist in the same way. */
abstract class SubListView<E extends @Nullable Object> extends AbstractList<E> implements RandomAccess {
    private final List<E> owner;

    /**
     * The JDK's sublist. It adds and removes through the methods of the backing list ({@code owner}), which log the
     * change.
     */
    List<E> under;

    SubListView(List<E> owner, List<E> under) {
        this.owner = owner;
        this.under = under;
    }

    /** Returns the JDK's sublist, which a subclass may have to renew. */
    List<E> under() {
        return under;
    }

    /** Returns the backing list's tracker, which copies returned elements that cannot log their own changes. */
    abstract Elements elements();

    @Override
    public int size() {
        elements().beforeRead();
        return under().size();
    }

    @Override
    public E get(int index) {
        elements().beforeRead();
        return elements().trackReturned(under().get(index));
    }

    @Override
    public boolean contains(@Nullable Object o) {
        elements().beforeRead();
        return under().contains(o);
    }

    @Override
    public int indexOf(@Nullable Object o) {
        elements().beforeRead();
        return under().indexOf(o);
    }

    @Override
    public int lastIndexOf(@Nullable Object o) {
        elements().beforeRead();
        return under().lastIndexOf(o);
    }

    @Override
    public boolean equals(@Nullable Object o) {
        elements().beforeRead();
        return o == this || under().equals(o);
    }

    @Override
    public int hashCode() {
        elements().beforeRead();
        return under().hashCode();
    }

    @Override
    public @Nullable Object[] toArray() {
        elements().beforeRead();
        return elements().trackAllReturned(under().toArray());
    }

    @Override
    public <T extends @Nullable Object> T[] toArray(T[] a) {
        elements().beforeRead();
        trackAllReturned();
        return under().toArray(a);
    }

    @Override
    public void forEach(Consumer<? super E> action) {
        elements().beforeRead();
        trackAllReturned();
        under().forEach(action);
    }

    final void trackAllReturned() {
        if (elements().mayHoldUntracked()) {
            elements().trackAllReturned(under().toArray());
        }
    }

    @Override
    public Iterator<E> iterator() {
        return listIterator(0);
    }

    @Override
    public ListIterator<E> listIterator(int index) {
        elements().beforeRead();
        return new ElementIterator<>(under().listIterator(index), elements());
    }

    @Override
    public Spliterator<E> spliterator() {
        elements().beforeRead();
        return new ElementSpliterator<>(under().spliterator(), elements(), owner);
    }

    @Override
    public void add(int index, E element) {
        elements().beforeRead();
        under().add(index, element);
    }

    @Override
    public E remove(int index) {
        elements().beforeRead();
        return under().remove(index);
    }

    @Override
    public boolean addAll(Collection<? extends E> c) {
        elements().beforeRead();
        return under().addAll(c);
    }

    @Override
    public boolean addAll(int index, Collection<? extends E> c) {
        elements().beforeRead();
        return under().addAll(index, c);
    }
}
