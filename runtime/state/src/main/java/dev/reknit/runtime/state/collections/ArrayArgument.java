package dev.reknit.runtime.state.collections;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** Wraps an array as the argument of {@code addAll}, whose call of {@code toArray} then needs no copy. */
final class ArrayArgument<E extends @Nullable Object> extends AbstractCollection<E> {
    private final @Nullable Object[] elements;

    ArrayArgument(@Nullable Object[] elements) {
        this.elements = elements;
    }

    @Override
    public @Nullable Object[] toArray() {
        return elements;
    }

    @Override
    @SuppressWarnings("unchecked")
    public Iterator<E> iterator() {
        return (Iterator<E>) Arrays.asList(elements).iterator();
    }

    @Override
    public int size() {
        return elements.length;
    }
}
