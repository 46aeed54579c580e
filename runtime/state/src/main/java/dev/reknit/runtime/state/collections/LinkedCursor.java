package dev.reknit.runtime.state.collections;

import java.util.ConcurrentModificationException;
import java.util.ListIterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The iterator of a {@link TrackedLinkedList}. */
final class LinkedCursor<E extends @Nullable Object> implements ListIterator<E> {
    private final TrackedLinkedList<E> list;
    private final LinkedNodes<E> nodes;
    private LinkedNodes.Node<E> next;
    private LinkedNodes.@Nullable Node<E> lastReturned;
    private int index;
    private int expectedModCount;

    LinkedCursor(TrackedLinkedList<E> list, LinkedNodes<E> nodes, int index) {
        this.list = list;
        this.nodes = nodes;
        this.index = index;
        next = nodes.at(index);
        expectedModCount = list.changes();
    }

    @Override
    public boolean hasNext() {
        return index < nodes.size();
    }

    @Override
    public boolean hasPrevious() {
        return index > 0;
    }

    @Override
    public int nextIndex() {
        return index;
    }

    @Override
    public int previousIndex() {
        return index - 1;
    }

    @Override
    public E next() {
        checkForComodification();
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        LinkedNodes.Node<E> node = next;
        lastReturned = node;
        next = node.next();
        index++;
        return node.item;
    }

    @Override
    public E previous() {
        checkForComodification();
        if (!hasPrevious()) {
            throw new NoSuchElementException();
        }
        LinkedNodes.Node<E> node = next.previous();
        lastReturned = node;
        next = node;
        index--;
        return node.item;
    }

    @Override
    public void forEachRemaining(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        while (expectedModCount == list.changes() && hasNext()) {
            LinkedNodes.Node<E> node = next;
            action.accept(node.item);
            if (expectedModCount == list.changes()) {
                lastReturned = node;
                next = node.next();
                index++;
            }
        }
        checkForComodification();
    }

    @Override
    public void remove() {
        checkForComodification();
        LinkedNodes.Node<E> node = requireLastReturned();
        if (next == node) { // The node was returned by previous().
            next = node.next();
        } else {
            index--;
        }
        nodes.remove(node);
        lastReturned = null;
        expectedModCount = list.changes();
    }

    @Override
    public void set(E element) {
        LinkedNodes.Node<E> node = requireLastReturned();
        checkForComodification();
        list.replace(node, element);
    }

    @Override
    public void add(E element) {
        checkForComodification();
        lastReturned = null;
        list.insert(next, element);
        index++;
        expectedModCount = list.changes();
    }

    private LinkedNodes.Node<E> requireLastReturned() {
        LinkedNodes.Node<E> node = lastReturned;
        if (node == null) {
            throw new IllegalStateException();
        }
        return node;
    }

    private void checkForComodification() {
        if (expectedModCount != list.changes()) {
            throw new ConcurrentModificationException();
        }
    }
}
