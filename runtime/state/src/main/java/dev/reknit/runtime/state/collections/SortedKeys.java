package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.KeyPlace;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.io.Serializable;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/**
 * The key set of a {@link TrackedTreeMap} or of a submap, or a subset of a {@link TrackedTreeSet}. It wraps the JDK's
 * view, and logs through the collection's {@link OrderedContents}. That also copies returned objects that cannot log
 * their own changes, and reports writes outside of scopes to the change tracker.
 */
final class SortedKeys<E> extends AbstractSet<E> implements NavigableSet<E>, TrackedCollection, Serializable {
    private static final long serialVersionUID = 1L;

    private final transient OrderedContents<E> contents;
    private final transient NavigableSet<E> view;

    /**
     * The same keys as {@code view}, for deriving views. The JDK's key set of a whole map would derive them through the
     * tracked map's methods, so they would be wrapped twice.
     */
    private final transient NavigableSet<E> derivable;

    /** Whether the keys belong to a map, in which case no key can be added. */
    private final transient boolean ofMap;

    /**
     * Wraps a view.
     *
     * @param view the JDK's view
     * @param derivable a view of the same keys, whose derived views do not call methods of a tracked collection
     */
    private SortedKeys(OrderedContents<E> contents, NavigableSet<E> view, NavigableSet<E> derivable, boolean ofMap) {
        this.contents = contents;
        this.view = view;
        this.derivable = derivable;
        this.ofMap = ofMap;
    }

    /** Wraps a subset of a set. */
    static <E> SortedKeys<E> ofSet(OrderedContents<E> contents, NavigableSet<E> part) {
        return new SortedKeys<>(contents, part, part, /* ofMap= */ false);
    }

    /** Wraps the keys of a submap. */
    static <E> SortedKeys<E> ofMap(OrderedContents<E> contents, NavigableSet<E> keys) {
        return ofMap(contents, keys, keys);
    }

    /**
     * Wraps the keys of a whole map. {@code asPart} holds the same keys in the form of a submap's key set, and is used
     * to derive further views.
     */
    static <E> SortedKeys<E> ofMap(OrderedContents<E> contents, NavigableSet<E> keys, NavigableSet<E> asPart) {
        return new SortedKeys<>(contents, keys, asPart, /* ofMap= */ true);
    }

    private SortedKeys<E> part(NavigableSet<E> part) {
        return new SortedKeys<>(contents, part, part, ofMap);
    }

    // ---- changes

    @Override
    public boolean add(E element) {
        if (ofMap) {
            throw new UnsupportedOperationException();
        }
        UndoLog log = UndoLog.current(contents.collection());
        contents.noteKey(element, log);
        saveBeforeChange(element, log);
        return contents.report(view.add(element), element, log);
    }

    /**
     * Logs an element before it is changed. Queries the view first, since the view may reject an element that is not
     * comparable with the others.
     */
    private void saveBeforeChange(E element, @Nullable UndoLog log) {
        if (log != null) {
            contents.saveBeforeChange(element, /* present= */ contents.size() > 0 && view.contains(element), log);
        }
    }

    @SuppressWarnings("unchecked")
    @Override
    public boolean remove(Object element) {
        UndoLog log = UndoLog.current(contents.collection());
        saveBeforeChange((E) element, log);
        return contents.report(view.remove(element), element, log);
    }

    @Override
    public @Nullable E pollFirst() {
        contents.beforeRead();
        return view.isEmpty() ? null : pollLogged(view.first(), /* first= */ true);
    }

    @Override
    public @Nullable E pollLast() {
        contents.beforeRead();
        return view.isEmpty() ? null : pollLogged(view.last(), /* first= */ false);
    }

    /** Logs and removes {@code next}, which the caller has found at the first or last position. */
    private @Nullable E pollLogged(E next, boolean first) {
        UndoLog log = UndoLog.current(contents.collection());
        contents.saveBeforeChangeOfStored(next, KeyPlace.NONE, log);
        E polled = first ? view.pollFirst() : view.pollLast();
        contents.reportWrite(next, log);
        return contents.trackReturned(polled);
    }

    @Override
    public Iterator<E> iterator() {
        contents.beforeRead();
        return new SortedKeyIterator<>(contents, view.iterator());
    }

    @Override
    public Iterator<E> descendingIterator() {
        contents.beforeRead();
        return new SortedKeyIterator<>(contents, view.descendingIterator());
    }

    // ---- reading

    @Override
    public int size() {
        contents.beforeRead();
        return view.size();
    }

    @Override
    public boolean isEmpty() {
        contents.beforeRead();
        return view.isEmpty();
    }

    @Override
    public boolean contains(Object element) {
        contents.beforeRead();
        return view.contains(element);
    }

    @Override
    public Spliterator<E> spliterator() {
        contents.beforeRead();
        contents.trackAllReturned(view);
        return new CopyingSpliterator<>(contents.collection(), view.spliterator(), each -> each);
    }

    @Override
    public @Nullable Comparator<? super E> comparator() {
        return view.comparator();
    }

    @Override
    public E first() {
        contents.beforeRead();
        return contents.trackReturned(view.first());
    }

    @Override
    public E last() {
        contents.beforeRead();
        return contents.trackReturned(view.last());
    }

    @Override
    public @Nullable E lower(E element) {
        contents.beforeRead();
        return contents.trackReturned(view.lower(element));
    }

    @Override
    public @Nullable E floor(E element) {
        contents.beforeRead();
        return contents.trackReturned(view.floor(element));
    }

    @Override
    public @Nullable E ceiling(E element) {
        contents.beforeRead();
        return contents.trackReturned(view.ceiling(element));
    }

    @Override
    public @Nullable E higher(E element) {
        contents.beforeRead();
        return contents.trackReturned(view.higher(element));
    }

    // ---- views

    @Override
    public NavigableSet<E> descendingSet() {
        return part(derivable.descendingSet());
    }

    @Override
    public NavigableSet<E> subSet(E from, boolean fromInclusive, E to, boolean toInclusive) {
        return part(derivable.subSet(from, fromInclusive, to, toInclusive));
    }

    @Override
    public NavigableSet<E> headSet(E to, boolean inclusive) {
        return part(derivable.headSet(to, inclusive));
    }

    @Override
    public NavigableSet<E> tailSet(E from, boolean inclusive) {
        return part(derivable.tailSet(from, inclusive));
    }

    @Override
    public SortedSet<E> subSet(E from, E to) {
        return subSet(from, true, to, false);
    }

    @Override
    public SortedSet<E> headSet(E to) {
        return headSet(to, false);
    }

    @Override
    public SortedSet<E> tailSet(E from) {
        return tailSet(from, true);
    }

    /** Serializes the JDK's view instead, which is not always serializable. */
    private Object writeReplace() {
        return view;
    }
}
