package dev.reknit.runtime.encoding.types;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of the objects that remain to be written. It is paged: a single array for millions of objects would be
 * copied as it grows, and would be allocated in the old generation, where each stored reference costs the collector
 * work.
 *
 * <p>By default, {@link #take} releases its object, and an empty queue starts over at index 0. After {@link #keep}, the
 * taken objects stay at their indexes until {@link #forget}, so that the queue also lists all that was written. {@link
 * #all}, {@link #size} and {@link #at} are meant for that mode, and include the taken objects.
 *
 * @hidden Internal; not part of the API.
 */
public final class ObjectQueue {
    private static final int PAGE_BITS = 12;
    private static final int PAGE = 1 << PAGE_BITS;

    /** The initial size of the first page, which grows by doubling. */
    private static final int INITIAL_CAPACITY = 4;

    private final NumberQueue numbers = new NumberQueue();
    private @Nullable Object[][] pages = {new @Nullable Object[INITIAL_CAPACITY]};
    private int capacity = INITIAL_CAPACITY;

    /** The index of the next object to take; {@link #end} is the index after the last one. */
    private int first;

    private int end;

    /** Whether taken objects are retained for {@link #all}. */
    private boolean retainsTaken;

    private @Nullable List<Object> all;

    /** Retains taken objects from now on. */
    public void keep() {
        retainsTaken = true;
    }

    /** Adds an object, with the number under which it is written. */
    public void add(Object object, long number) {
        int at = end;
        if (at == capacity) {
            grow();
        }
        pages[page(at)][indexInPage(at)] = object;
        numbers.add(number);
        end = at + 1;
    }

    private void grow() {
        int page = page(capacity);
        if (page == 0) {
            pages[0] = Arrays.copyOf(pages[0], capacity * 2);
            capacity *= 2;
            return;
        }
        if (page == pages.length) {
            pages = Arrays.copyOf(pages, page * 2);
        }
        pages[page] = new @Nullable Object[PAGE];
        capacity = Math.addExact(capacity, PAGE);
    }

    public boolean isEmpty() {
        return first == end;
    }

    /** Returns the number of the object that {@link #take} returns next. */
    public long number() {
        return numbers.peek();
    }

    public Object take() {
        Object taken = at(first);
        numbers.drop();
        if (retainsTaken) {
            first++;
            return taken;
        }
        pages[page(first)][indexInPage(first)] = null;
        first++;
        if (first == end) {
            first = 0;
            end = 0;
        }
        return taken;
    }

    /** Returns a view of the taken and the queued objects, in order. */
    public List<Object> all() {
        if (all == null) {
            all = new AbstractList<>() {
                @Override
                public Object get(int index) {
                    return at(index);
                }

                @Override
                public int size() {
                    return end;
                }
            };
        }
        return all;
    }

    /** Takes all queued objects. */
    public void clear() {
        while (!isEmpty()) {
            Object _ = take();
        }
    }

    /** Releases the retained objects. The queue must be empty. */
    public void forget() {
        while (end > 0) {
            end--;
            pages[page(end)][indexInPage(end)] = null;
        }
        first = 0;
    }

    /** Returns the length of {@link #all}. */
    public int size() {
        return end;
    }

    public Object at(int index) {
        return Objects.requireNonNull(pages[page(index)][indexInPage(index)]);
    }

    private static int page(int index) {
        return index >>> PAGE_BITS;
    }

    private static int indexInPage(int index) {
        return index & (PAGE - 1);
    }
}
