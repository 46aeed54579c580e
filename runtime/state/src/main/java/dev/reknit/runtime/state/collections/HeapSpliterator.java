package dev.reknit.runtime.state.collections;

import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The spliterator of a {@link TrackedPriorityQueue}: late-binding, and split in halves. */
final class HeapSpliterator<E> implements Spliterator<E> {
    private final LoggedHeap<E> heap;
    private int next;

    /** The index after the last element; negative before the first use. */
    private int end;

    private int expectedModCount;

    HeapSpliterator(LoggedHeap<E> heap) {
        this(heap, 0, -1, 0);
    }

    private HeapSpliterator(LoggedHeap<E> heap, int next, int end, int expectedModCount) {
        this.heap = heap;
        this.next = next;
        this.end = end;
        this.expectedModCount = expectedModCount;
    }

    private int bindOnFirstUse() {
        if (end < 0) {
            end = heap.size();
            expectedModCount = heap.modCount();
        }
        return end;
    }

    @Override
    public boolean tryAdvance(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        if (next >= bindOnFirstUse()) {
            return false;
        }
        checkForComodification();
        action.accept(at(next++));
        return true;
    }

    @Override
    public void forEachRemaining(Consumer<? super E> action) {
        Objects.requireNonNull(action);
        int last = bindOnFirstUse();
        int index = next;
        next = last;
        while (index < last) {
            action.accept(at(index++));
        }
        checkForComodification();
    }

    private E at(int index) {
        if (index >= heap.size()) {
            throw new ConcurrentModificationException();
        }
        return heap.get(index);
    }

    private void checkForComodification() {
        if (expectedModCount != heap.modCount()) {
            throw new ConcurrentModificationException();
        }
    }

    @Override
    public @Nullable Spliterator<E> trySplit() {
        int from = next;
        int middle = (from + bindOnFirstUse()) >>> 1;
        if (from >= middle) {
            return null;
        }
        next = middle;
        return new HeapSpliterator<>(heap, from, middle, expectedModCount);
    }

    @Override
    public long estimateSize() {
        return bindOnFirstUse() - next;
    }

    @Override
    public int characteristics() {
        return SIZED | SUBSIZED | NONNULL;
    }
}
