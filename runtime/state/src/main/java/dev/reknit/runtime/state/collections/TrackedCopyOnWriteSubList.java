package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A sublist of a {@link TrackedCopyOnWriteArrayList}. It delegates to the JDK's sublist ({@code under}), which throws
 * if the list was changed by other means. So the sublist's contents before and after an operation describe the whole
 * change.
 */
final class TrackedCopyOnWriteSubList<E extends @Nullable Object> extends SubListView<E> {
    private final TrackedCopyOnWriteArrayList<E> list;

    /** The index in the list at which this sublist begins. */
    private final int offset;

    TrackedCopyOnWriteSubList(TrackedCopyOnWriteArrayList<E> list, List<E> under, int offset) {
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
    public boolean containsAll(Collection<?> c) {
        elements().beforeRead();
        return under.containsAll(c);
    }

    @Override
    public String toString() {
        elements().beforeRead();
        return under.toString();
    }

    @Override
    public List<E> subList(int fromIndex, int toIndex) {
        return new TrackedCopyOnWriteSubList<>(list, under.subList(fromIndex, toIndex), offset + fromIndex);
    }

    // ---- changes that the list itself logs

    @Override
    public E set(int index, E element) {
        elements().beforeRead();
        return under.set(index, element);
    }

    @Override
    public boolean add(E element) {
        elements().beforeRead();
        return under.add(element);
    }

    @Override
    public boolean remove(@Nullable Object o) {
        elements().beforeRead();
        return under.remove(o);
    }

    // ---- changes that the list does not log

    @Override
    public void clear() {
        runLogged(() -> runAndReturnTrue(under::clear));
    }

    @Override
    public boolean removeAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return runLogged(() -> under.removeAll(c));
    }

    @Override
    public boolean retainAll(Collection<?> c) {
        Objects.requireNonNull(c);
        return runLogged(() -> under.retainAll(c));
    }

    @Override
    public boolean removeIf(Predicate<? super E> filter) {
        Objects.requireNonNull(filter);
        return runLogged(() -> under.removeIf(filter));
    }

    @Override
    public void replaceAll(UnaryOperator<E> operator) {
        Objects.requireNonNull(operator);
        // given() notes whether the new element is untracked.
        runLogged(() -> runAndReturnTrue(() -> under.replaceAll(element -> list.given(operator.apply(element)))));
    }

    @Override
    public void sort(@Nullable Comparator<? super E> c) {
        runLogged(() -> runAndReturnTrue(() -> under.sort(c)));
    }

    private static boolean runAndReturnTrue(Runnable change) {
        change.run();
        return true;
    }

    private boolean runLogged(BooleanSupplier change) {
        trackAllReturned();
        UndoLog log = UndoLog.current(list);
        if (log == null) {
            boolean changed = change.getAsBoolean();
            if (changed) {
                list.reportWrite();
            }
            return changed;
        }
        List<@Nullable Object> before = Arrays.asList(under.toArray());
        Splice splice = Change.logged(list, new Splice(list, offset, before, new ArrayList<>()), log);
        boolean result = change.getAsBoolean();
        splice.after.addAll(Arrays.asList(under.toArray()));
        splice.done = true; // A rollback undoes only completed changes.
        return result;
    }
}
