package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.UndoLog;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The JDK's iterator over keys in order, which logs a key before it removes it. Outside a scope, the removal is
 * reported to the change tracker instead. A returned key that cannot log its own changes is copied for a rollback.
 */
final class SortedKeyIterator<E> implements Iterator<E> {
    private final OrderedContents<E> contents;
    private final Iterator<E> keys;
    private @Nullable E last;
    private boolean removable;

    SortedKeyIterator(OrderedContents<E> contents, Iterator<E> keys) {
        this.contents = contents;
        this.keys = keys;
    }

    @Override
    public boolean hasNext() {
        contents.beforeRead();
        return keys.hasNext();
    }

    @Override
    public E next() {
        contents.beforeRead();
        E next = keys.next();
        last = next;
        removable = true;
        return contents.trackReturned(next);
    }

    @SuppressWarnings("NullAway") // The element is a key, which may be null if the comparator allows it.
    @Override
    public void remove() {
        UndoLog log = UndoLog.current(contents.collection());
        if (removable) { // Otherwise the JDK's iterator throws below.
            contents.saveBeforeChangeOfStored(last, KeyPlace.NONE, log);
        }
        keys.remove();
        contents.reportWrite(last, log);
        last = null;
        removable = false;
    }
}
