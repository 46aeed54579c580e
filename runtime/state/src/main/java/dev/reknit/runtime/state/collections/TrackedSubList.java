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
 *
 * <p>A rollback of the list invalidates the JDK's sublist, which is then taken again. The numbers of elements before
 * and after it give its range, since no change through the sublist alters them.
 */
final class TrackedSubList<E extends @Nullable Object> extends SubListView<E> {
    private final TrackedArrayList<E> list;

    /** The index in the list at which this sublist begins. */
    private final int offset;

    /** The number of the list's elements after this sublist. */
    private final int tail;

    /** The sublist from which this one was taken; null if it was taken from the list. */
    private final @Nullable TrackedSubList<E> parent;

    /** The list's {@link TrackedArrayList#rollbackStamp} when {@code under} was taken. */
    private int stamp;

    TrackedSubList(TrackedArrayList<E> list, @Nullable TrackedSubList<E> parent, List<E> under, int offset) {
        super(list, under);
        this.list = list;
        this.parent = parent;
        this.offset = offset;
        this.tail = list.size() - offset - under.size();
        this.stamp = list.rollbackStamp();
    }

    @Override
    List<E> under() {
        int now = list.rollbackStamp();
        int end = list.size() - tail;
        if (now != 0 && now != stamp && offset <= end) {
            under = parent == null
                    ? list.plainSubList(offset, end)
                    : parent.under().subList(offset - parent.offset, end - parent.offset);
            stamp = now;
        }
        return under;
    }

    // ---- reading

    @Override
    Elements elements() {
        return list.elements();
    }

    @Override
    public List<E> subList(int fromIndex, int toIndex) {
        return new TrackedSubList<>(list, this, under().subList(fromIndex, toIndex), offset + fromIndex);
    }

    // ---- changes that the list itself logs

    @Override
    public void clear() {
        elements().beforeRead();
        under().clear();
    }

    @Override
    protected void removeRange(int fromIndex, int toIndex) {
        under().subList(fromIndex, toIndex).clear();
    }

    // ---- changes that the list does not log

    @Override
    public E set(int index, E element) {
        elements().beforeRead();
        list.elements().trackReturned(under().get(index));
        UndoLog log = list.saveElement(offset + index);
        E old = under().set(index, list.given(element)); // given() notes whether the new element is untracked.
        list.reportWrite(log, offset + index, /* removed= */ 1, /* added= */ 1);
        return old;
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        elements().beforeRead();
        UndoLog log = save();
        try {
            return under().removeAll(c);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        elements().beforeRead();
        UndoLog log = save();
        try {
            return under().retainAll(c);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        elements().beforeRead();
        UndoLog log = save();
        try {
            return under().removeIf(filter);
        } finally {
            list.reportWrite(log);
        }
    }

    @Override
    public void sort(@Nullable Comparator<? super E> c) {
        elements().beforeRead();
        UndoLog log = save();
        try {
            under().sort(c);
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
        elements().beforeRead();
        Objects.requireNonNull(operator);
        int[] index = {offset};
        try {
            under().replaceAll(element -> {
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
        return list.saveRange(offset, offset + under().size());
    }
}
