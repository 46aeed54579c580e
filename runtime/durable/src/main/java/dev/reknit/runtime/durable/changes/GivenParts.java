package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.ObjectTable;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Arguments of journaled calls that cannot tell when they are changed. The call may have put them into the state, and the caller still has them. The next call
 * compares all of the call before; later ones only the last few, as far as they are small. For whoever has the object's lock.
 */
final class GivenParts {
    private static final int MOST = 8;
    private static final int MOST_BYTES = 1 << 10;

    /** The oldest first. */
    private final Deque<Part> parts = new ArrayDeque<>(0);

    private static final class Part extends WeakReference<Object> {
        private long print;
        private int bytes;

        Part(Object part) {
            super(part);
        }

        /** Notes what it holds; whether that is new. */
        boolean look(Object part, ObjectTable table) {
            long before = print;
            print = table.print(part);
            bytes = table.printedBytes();
            return print != before;
        }
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    /** A call has ended that was given one. */
    void add(Object object, ObjectTable table) {
        Part part = new Part(object);
        boolean unused = part.look(object, table);
        parts.add(part);
    }

    /** A journaled call may have changed an object, as it will when it is run again. */
    void changed(Object object, ObjectTable table) {
        Iterator<Part> all = parts.iterator();
        for (int i = 0; i < MOST && all.hasNext(); i++) {
            Part each = all.next();
            if (each.refersTo(object)) {
                boolean unused = each.look(object, table);
            }
        }
    }

    /** Gives those that do not hold what they held. */
    void compare(ObjectTable table, Consumer<Object> changed) {
        for (Part each : parts) {
            Object part = each.get();
            if (part != null && each.look(part, table)) {
                changed.accept(part);
            }
        }
    }

    void forEach(Consumer<Object> to) {
        parts.stream().map(Part::get).filter(Objects::nonNull).forEach(to);
    }

    /** Keeps only those that each call can compare. */
    void trim() {
        int count = 0;
        long bytes = 0;
        for (Iterator<Part> all = parts.descendingIterator(); all.hasNext(); ) {
            Part each = all.next();
            if (each.refersTo(null) || count == MOST || bytes + each.bytes > MOST_BYTES) {
                all.remove();
            } else {
                count++;
                bytes += each.bytes;
            }
        }
    }
}
