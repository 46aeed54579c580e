package dev.reknit.runtime.state.collections;

import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The spliterator of a {@link TrackedLinkedList}: late-binding, and split into arrays. */
final class LinkedSpliterator<E extends @Nullable Object> implements Spliterator<E> {
    private static final int BATCH_INCREMENT = 1 << 10;

    private final TrackedLinkedList<E> list;
    private final LinkedNodes<E> nodes;

    /** The next node; null before the first use. */
    private LinkedNodes.@Nullable Node<E> next;

    private int remaining;
    private int batch;
    private int expectedModCount;

    LinkedSpliterator(TrackedLinkedList<E> list, LinkedNodes<E> nodes) {
        this.list = list;
        this.nodes = nodes;
    }

    private LinkedNodes.Node<E> bindOnFirstUse() {
        LinkedNodes.Node<E> node = next;
        if (node == null) {
            node = nodes.first();
            next = node;
            remaining = nodes.size();
            expectedModCount = list.changes();
        }
        return node;
    }

    @Override
    public boolean tryAdvance(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        LinkedNodes.Node<E> node = bindOnFirstUse();
        if (remaining == 0) {
            return false;
        }
        remaining--;
        next = node.next();
        action.accept(node.item);
        checkForComodification();
        return true;
    }

    @Override
    public void forEachRemaining(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        LinkedNodes.Node<E> node = bindOnFirstUse();
        int count = remaining;
        remaining = 0;
        next = nodes.end();
        for (; count > 0; count--) {
            E item = node.item;
            // Advance before running the action, which may remove the node.
            node = node.next();
            action.accept(item);
            if (expectedModCount != list.changes()) {
                break;
            }
        }
        checkForComodification();
    }

    private void checkForComodification() {
        if (expectedModCount != list.changes()) {
            throw new ConcurrentModificationException();
        }
    }

    @Override
    public @Nullable Spliterator<E> trySplit() {
        LinkedNodes.Node<E> node = bindOnFirstUse();
        if (remaining <= 1) {
            return null;
        }
        batch = Math.min(Math.min(batch + BATCH_INCREMENT, remaining), 1 << 25); // The limit of LinkedList.
        @Nullable Object[] split = new @Nullable Object[batch];
        for (int i = 0; i < batch; i++) {
            split[i] = node.item;
            node = node.next();
        }
        next = node;
        remaining -= batch;
        return Spliterators.spliterator(split, ORDERED);
    }

    @Override
    public long estimateSize() {
        bindOnFirstUse();
        return remaining;
    }

    @Override
    public int characteristics() {
        return ORDERED | SIZED | SUBSIZED;
    }
}
