package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a linked list, in a ring with one sentinel. Every structural change replaces the run of nodes between
 * two neighbours. So the old run is logged, and undoing the change sets four references.
 *
 * <p>Each change is also reported as a <i>splice</i> (elements removed and added at an index), so that a store can save
 * only the changed range. A node does not know its index, so this works only at the head and the tail. After any other
 * change, the store compares the whole list.
 */
final class LinkedNodes<E extends @Nullable Object> extends SpliceSource {
    private static final Undo LINKS = new LinksUndo();
    private static final Undo ITEM = new ItemUndo();

    private final TrackedLinkedList<E> list;
    private final Node<E> sentinel = new Node<>(null);
    private int size;

    LinkedNodes(TrackedLinkedList<E> list) {
        this.list = list;
        join(sentinel, sentinel);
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
        return sentinel.next();
    }

    Node<E> last() {
        return sentinel.previous();
    }

    /** Returns the sentinel, which precedes the first node and follows the last. */
    Node<E> end() {
        return sentinel;
    }

    /** Returns the node at an index, or the sentinel at the size. Starts from the nearer end. */
    Node<E> at(int index) {
        Node<E> node = sentinel;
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
    Object[] copyInto(@Nullable Object[] to) {
        int i = 0;
        for (Node<E> each = first(); each != sentinel; each = each.next()) {
            to[i++] = each.item;
        }
        return to;
    }

    // ---- changes

    void set(Node<E> node, E item) {
        UndoLog log = UndoLog.current(list);
        if (log != null && NewObjects.logs(list, log)) {
            log.beginEntry(3, 0); // Three references and no numbers.
            log.put(this);
            log.put(node);
            log.put(node.item);
            log.endChange(ITEM);
        }
        node.item = item;
        reportLinkedSplice(node.previous == sentinel, node.next == sentinel, /* removed= */ 1, /* added= */ 1);
        list.reportWrite(log); // Notifies the change tracker if no scope is open.
    }

    /** Inserts elements before a node, and returns whether there were any. */
    boolean insert(Node<E> successor, @Nullable Object[] items) {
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
        Node<E> left = successor.previous();
        UndoLog log = saveRun(left, null, null, successor);
        replaceRun(left, first, last, successor, size + items.length);
        reportLinkedSplice(left == sentinel, successor == sentinel, /* removed= */ 0, /* added= */ items.length);
        list.reportWrite(log);
        return true;
    }

    void remove(Node<E> node) {
        Node<E> left = node.previous();
        Node<E> right = node.next();
        UndoLog log = saveRun(left, node, node, right);
        replaceRun(left, null, null, right, size - 1);
        node.previous = null;
        node.next = null;
        reportLinkedSplice(left == sentinel, right == sentinel, /* removed= */ 1, /* added= */ 0);
        list.reportWrite(log);
    }

    void clear() {
        UndoLog log = size > 0 ? saveRun(sentinel, first(), last(), sentinel) : UndoLog.current(list);
        replaceRun(sentinel, null, null, sentinel, 0);
        reportChangeAtUnknownIndex();
        list.reportWrite(log);
    }

    /** Logs the run from first to last, which are null if it is empty. Returns the log, or null outside a scope. */
    private @Nullable UndoLog saveRun(Node<E> left, @Nullable Node<E> first, @Nullable Node<E> last, Node<E> right) {
        UndoLog log = UndoLog.current(list);
        if (log != null && NewObjects.logs(list, log)) {
            log.beginEntry(5, 1); // Five references and one number.
            log.put(this);
            log.put(left);
            log.put(first);
            log.put(last);
            log.put(right);
            log.put((long) size);
            log.endChange(LINKS);
        }
        return log;
    }

    /** Puts the run from first to last, which are null if it is empty, between two neighbours. */
    private void replaceRun(Node<E> left, @Nullable Node<E> first, @Nullable Node<E> last, Node<E> right, int newSize) {
        if (first == null || last == null) {
            join(left, right);
        } else {
            join(left, first);
            join(last, right);
        }
        size = newSize;
        list.changed(); // Increments modCount.
    }

    private static <E extends @Nullable Object> void join(Node<E> one, Node<E> next) {
        one.next = next;
        next.previous = one;
    }

    private static final class ItemUndo extends CollectionUndo {
        @Override
        protected @Nullable Undo repeatsAs() {
            return this;
        }

        @Override
        protected @Nullable Object location(UndoLog log) {
            log.takeReference(); // The old item, which follows the node.
            return log.takeReference();
        }

        @Override
        @SuppressWarnings({"unchecked", "NullAway"}) // The item came from this node.
        protected void undo(UndoLog log) {
            Object item = log.takeReference();
            Node<@Nullable Object> node = (Node<@Nullable Object>) Objects.requireNonNull(log.takeReference());
            node.item = item;
            LinkedNodes<?> nodes = (LinkedNodes<?>) Objects.requireNonNull(log.takeReference());
            nodes.reportLinkedSplice(
                    node.previous == nodes.sentinel, node.next == nodes.sentinel, /* removed= */ 1, /* added= */ 1);
        }

        /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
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
            int growth = size - nodes.size;
            nodes.replaceRun(left, first, last, right, size);
            if (first == last) { // The old run had no node or one, as before an insertion or a single removal.
                nodes.reportLinkedSplice(
                        left == nodes.sentinel, right == nodes.sentinel, Math.max(0, -growth), Math.max(0, growth));
            } else {
                // This undoes clear(). Without an index, the store compares the list with its saved contents, and so
                // does not write the restored elements again.
                nodes.reportChangeAtUnknownIndex();
            }
        }

        /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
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
