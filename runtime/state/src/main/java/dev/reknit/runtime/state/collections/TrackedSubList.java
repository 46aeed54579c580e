package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sublist of a {@link TrackedArrayList}. It delegates to the JDK's sublist ({@code under}), which adds and removes
 * through the list's own, logging methods. Operations that write to the list's array directly are logged here.
 */
final class TrackedSubList<E extends @Nullable Object> extends SubListView<E> {
    private final TrackedArrayList<E> list;

    /** The index in the list at which this sublist begins. */
    private final int offset;

    TrackedSubList(TrackedArrayList<E> list, List<E> under, int offset) {
        super(list, under);
        this.list = list;
        this.offset = offset;
    }

    // ---- reading

    @Override
    Elements elements() {
        return list.elements();
    }

    @Override
    public List<E> subList(int fromIndex, int toIndex) {
        return new TrackedSubList<>(list, under.subList(fromIndex, toIndex), offset + fromIndex);
    }

    // ---- changes that the list itself logs

    @Override
    public void clear() {
        under.clear();
    }

    @Override
    protected void removeRange(int fromIndex, int toIndex) {
        under.subList(fromIndex, toIndex).clear();
    }

    // ---- changes that the list does not log

    @Override
    public E set(int index, E element) {
        list.elements().trackReturned(under.get(index));
        UndoLog log = list.saveElement(offset + index);
        E old = under.set(index, list.given(element)); // given() notes whether the new element is untracked.
        list.reportWrite(log, offset + index, /* removed= */ 1, /* added= */ 1);
        return old;
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        UndoLog log = save();
        try {
            return under.removeAll(c);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        UndoLog log = save();
        try {
            return under.retainAll(c);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        UndoLog log = save();
        try {
            return under.removeIf(filter);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public void sort(@Nullable Comparator<? super E> c) {
        UndoLog log = save();
        try {
            under.sort(c);
        } finally {
            list.reportWrite(log);
        }
    }

    /**
     * Logs each element after the operator has run. The operator may change the list, and the JDK stores the operator's
     * result even then.
     */
    @Override
    public void replaceAll(UnaryOperator<E> operator) {
        Objects.requireNonNull(operator);
        int[] index = {offset};
        try {
            under.replaceAll(element -> {
                E replacement = operator.apply(list.elements().trackReturned(element));
                list.saveElement(index[0]++);
                return list.given(replacement);
            });
        } finally {
            list.reportWrite(UndoLog.current());
        }
    }

    private @Nullable UndoLog save() {
        trackAllReturned();
        return list.saveRange(offset, offset + under.size());
    }
}
