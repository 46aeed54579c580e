package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a linked list, in a ring with one sentinel. Every structural change replaces the run of nodes between
 * two neighbours. So the old run is logged, and undoing the change sets four references.
 */
final class LinkedNodes<E extends @Nullable Object> extends SpliceSource {
    private static final Undo LINKS = new LinksUndo();
    private static final Undo ITEM = new ItemUndo();

    private final TrackedLinkedList<E> list;
    private final Node<E> end = new Node<>(null);
    private int size;

    LinkedNodes(TrackedLinkedList<E> list) {
        this.list = list;
        join(end, end);
    }

    /** A node of the list. A node that is not in a list has no neighbours. */
    static final class Node<E extends @Nullable Object> {
        E item;
        private @Nullable Node<E> previous;
        private @Nullable Node<E> next;

        @SuppressWarnings({"unchecked", "NullAway"}) // Only the sentinel holds null even if E is not nullable.
        Node(@Nullable Object item) {
            this.item = (E) item;
        }

        Node<E> previous() {
            return Objects.requireNonNull(previous);
        }

        Node<E> next() {
            return Objects.requireNonNull(next);
        }
    }

    int size() {
        return size;
    }

    Node<E> first() {
        return end.next();
    }

    Node<E> last() {
        return end.previous();
    }

    /** Returns the sentinel, which precedes the first node and follows the last. */
    Node<E> end() {
        return end;
    }

    /** Returns the node at an index, or the sentinel at the size. Starts from the nearer end. */
    Node<E> at(int index) {
        Node<E> node = end;
        if (index < size >> 1) {
            for (int i = 0; i <= index; i++) {
                node = node.next();
            }
        } else {
            for (int i = size; i > index; i--) {
                node = node.previous();
            }
        }
        return node;
    }

    /** Copies the elements to an array that is long enough. */
    @Nullable
    Object[] into(@Nullable Object[] to) {
        int i = 0;
        for (Node<E> each = first(); each != end; each = each.next()) {
            to[i++] = each.item;
        }
        return to;
    }

    // ---- changes

    void set(Node<E> node, E item) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            log.begin(3, 0);
            log.put(this);
            log.put(node);
            log.put(node.item);
            log.end(ITEM);
        }
        node.item = item;
        splicedAtEnd(node.previous == end, node.next == end, 1, 1);
        list.reportWrite(log);
    }

    /** Inserts elements before a node, and returns whether there were any. */
    boolean insert(Node<E> before, @Nullable Object[] items) {
        if (items.length == 0) {
            return false;
        }
        Node<E> last = new Node<>(items[0]);
        Node<E> first = last;
        for (int i = 1; i < items.length; i++) {
            Node<E> next = new Node<>(items[i]);
            join(last, next);
            last = next;
        }
        Node<E> left = before.previous();
        UndoLog log = save(left, null, null, before);
        put(left, first, last, before, size + items.length);
        splicedAtEnd(left == end, before == end, 0, items.length);
        list.reportWrite(log);
        return true;
    }

    void remove(Node<E> node) {
        Node<E> left = node.previous();
        Node<E> right = node.next();
        UndoLog log = save(left, node, node, right);
        put(left, null, null, right, size - 1);
        node.previous = null;
        node.next = null;
        splicedAtEnd(left == end, right == end, 1, 0);
        list.reportWrite(log);
    }

    void clear() {
        UndoLog log = size > 0 ? save(end, first(), last(), end) : UndoLog.current();
        put(end, null, null, end, 0);
        changedAnywhere();
        list.reportWrite(log);
    }

    private @Nullable UndoLog save(Node<E> left, @Nullable Node<E> first, @Nullable Node<E> last, Node<E> right) {
        UndoLog log = UndoLog.current();
        if (log != null) {
            log.begin(5, 1);
            log.put(this);
            log.put(left);
            log.put(first);
            log.put(last);
            log.put(right);
            log.put((long) size);
            log.end(LINKS);
        }
        return log;
    }

    private void put(Node<E> left, @Nullable Node<E> first, @Nullable Node<E> last, Node<E> right, int newSize) {
        if (first == null || last == null) {
            join(left, right);
        } else {
            join(left, first);
            join(last, right);
        }
        size = newSize;
        list.changed();
    }

    private static <E extends @Nullable Object> void join(Node<E> one, Node<E> next) {
        one.next = next;
        next.previous = one;
    }

    private static final class ItemUndo extends CollectionUndo {
        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // The item came from this node.
        protected void undo(UndoLog log) {
            Object item = log.takeReference();
            Node<@Nullable Object> node = (Node<@Nullable Object>) Objects.requireNonNull(log.takeReference());
            node.item = item;
            LinkedNodes<?> nodes = (LinkedNodes<?>) Objects.requireNonNull(log.takeReference());
            nodes.splicedAtEnd(node.previous == nodes.end, node.next == nodes.end, 1, 1);
        }

        @Override
        protected Object changed(@Nullable Object first, @Nullable Object last) {
            return first instanceof LinkedNodes<?> nodes ? nodes.list : this;
        }

        @Override
        public String toString() {
            return "an element of a LinkedList";
        }
    }

    private static final class LinksUndo extends CollectionUndo {
        @Override
        @SuppressWarnings("unchecked")
        protected void undo(UndoLog log) {
            int size = (int) log.takeNumber();
            Node<Object> right = (Node<Object>) Objects.requireNonNull(log.takeReference());
            Node<Object> last = (Node<Object>) log.takeReference();
            Node<Object> first = (Node<Object>) log.takeReference();
            Node<Object> left = (Node<Object>) Objects.requireNonNull(log.takeReference());
            LinkedNodes<Object> nodes = (LinkedNodes<Object>) Objects.requireNonNull(log.takeReference());
            int grown = size - nodes.size;
            nodes.put(left, first, last, right, size);
            if (first == last) {
                nodes.splicedAtEnd(left == nodes.end, right == nodes.end, Math.max(0, -grown), Math.max(0, grown));
            } else {
                // Invalidate the recorder. The store then compares the list with its saved contents, and so does not
                // write the restored elements again.
                nodes.changedAnywhere();
            }
        }

        @Override
        protected Object changed(@Nullable Object first, @Nullable Object last) {
            return first instanceof LinkedNodes<?> nodes ? nodes.list : this;
        }

        @Override
        public String toString() {
            return "elements of a LinkedList";
        }
    }
}
