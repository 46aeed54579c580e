package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ScopeSlot;
import java.util.Comparator;
import java.util.Objects;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a JDK spliterator over a tracked map, and passes its elements through a function that lets the undo log copy
 * each element that cannot log its own changes. A split may run on another thread, outside the checkpointed call, so
 * the creator of this spliterator must first have all such elements copied.
 */
final class CopyingSpliterator<S extends @Nullable Object, T extends @Nullable Object> implements Spliterator<T> {
    private final Marked collection;
    private final Spliterator<S> real;
    private final Function<S, T> tracking;

    CopyingSpliterator(Marked collection, Spliterator<S> real, Function<S, T> tracking) {
        this.collection = collection;
        this.real = real;
        this.tracking = tracking;
    }

    @Override
    public boolean tryAdvance(Consumer<? super T> action) {
        ScopeSlot.beforeRead(collection);
        Objects.requireNonNull(action);
        return real.tryAdvance(each -> action.accept(tracking.apply(each)));
    }

    @Override
    public void forEachRemaining(Consumer<? super T> action) {
        ScopeSlot.beforeRead(collection);
        Objects.requireNonNull(action);
        real.forEachRemaining(each -> action.accept(tracking.apply(each)));
    }

    @Override
    public @Nullable Spliterator<T> trySplit() {
        ScopeSlot.beforeRead(collection);
        Spliterator<S> prefix = real.trySplit();
        return prefix == null ? null : new CopyingSpliterator<>(collection, prefix, tracking);
    }

    @Override
    public long estimateSize() {
        ScopeSlot.beforeRead(collection);
        return real.estimateSize();
    }

    @Override
    public int characteristics() {
        return real.characteristics();
    }

    @Override
    @SuppressWarnings("unchecked") // Only keys are sorted, and their type is the same.
    public @Nullable Comparator<? super T> getComparator() {
        return (Comparator<? super T>) real.getComparator();
    }
}
