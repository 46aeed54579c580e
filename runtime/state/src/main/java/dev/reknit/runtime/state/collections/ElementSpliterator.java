package dev.reknit.runtime.state.collections;

import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A spliterator that lets the undo log copy each element that cannot log its own changes, before the action gets it;
 * see {@link Elements}. A split may run on another thread, outside the checkpointed call, so splitting first does this
 * for all elements.
 */
record ElementSpliterator<E extends @Nullable Object>(Spliterator<E> under, Elements elements, Collection<E> source)
        implements Spliterator<E> {
    @Override
    public boolean tryAdvance(Consumer<? super E> action) {
        elements.beforeRead();
        Objects.requireNonNull(action);
        return under.tryAdvance(
                elements.mayHoldUntracked() ? element -> action.accept(elements.trackReturned(element)) : action);
    }

    @Override
    public void forEachRemaining(Consumer<? super E> action) {
        elements.beforeRead();
        Objects.requireNonNull(action);
        under.forEachRemaining(
                elements.mayHoldUntracked() ? element -> action.accept(elements.trackReturned(element)) : action);
    }

    @Override
    public @Nullable Spliterator<E> trySplit() {
        elements.beforeRead();
        if (elements.mayHoldUntracked()) {
            elements.trackAllReturned(source.toArray());
        }
        Spliterator<E> split = under.trySplit();
        return split == null ? null : new ElementSpliterator<>(split, elements, source);
    }

    @Override
    public long estimateSize() {
        elements.beforeRead();
        return under.estimateSize();
    }

    @Override
    public long getExactSizeIfKnown() {
        elements.beforeRead();
        return under.getExactSizeIfKnown();
    }

    @Override
    public int characteristics() {
        return under.characteristics();
    }

    @Override
    public Comparator<? super E> getComparator() {
        return under.getComparator();
    }
}
