package dev.reknit.runtime.encoding;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.state.UndoLog;
import java.util.List;

/**
 * Writes the arguments of calls, one call after the other, with whatever they refer to. Objects are written by value, and are the same
 * object for one call only, unless they are {@linkplain Known known}. Allocates nothing once it has been used, for arguments that are values. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallEncoding {
    private static final int MOST_KEPT = 1 << 16;

    private final ClassTable classes;
    private final CallNumbers numbers = new CallNumbers();
    private final int room;
    private StateWriter to;

    /** Knows objects that are there when the call is read. */
    @FunctionalInterface
    public interface Known {
        /**
         * Whether an object is there, so that neither it nor what it refers to is written.
         *
         * @param number of the object in the call
         */
        boolean has(Object object, long number);
    }

    /** Creates one that describes classes in a table that others may use, too. */
    public CallEncoding(ClassTable classes) {
        this(classes, 0);
    }

    /** The same, which leaves room for a few bytes of the caller's at the beginning of {@link #bytes}. They count as written. */
    public CallEncoding(ClassTable classes, int room) {
        this.classes = classes;
        this.room = room;
        to = new StateWriter(classes, numbers);
    }

    /** Begins a call; the arguments are to be put in their order. */
    public StateWriter begin() {
        if (to.bytes().length > MOST_KEPT) {
            to = new StateWriter(classes, numbers);
        }
        to.cutTo(room);
        to.queue().clear();
        numbers.clear();
        return to;
    }

    /**
     * The same.
     *
     * @param method what is called, for messages
     */
    public StateWriter begin(Object method) {
        StateWriter begun = begin();
        begun.call(method);
        return begun;
    }

    /**
     * Ends a call: writes the objects that the arguments refer to.
     *
     * @param known is asked for each
     * @return how many of {@link #bytes} were written
     * @throws StateCaptureException if something cannot be saved
     */
    public int end(Known known) {
        if (!to.queue().isEmpty()) {
            UndoLog paused = UndoLog.pause();
            try {
                writeObjects(known);
            } finally {
                UndoLog.resume(paused);
            }
        }
        return to.length();
    }

    private void writeObjects(Known known) {
        ObjectQueue queue = to.queue();
        while (!queue.isEmpty()) {
            long number = queue.number();
            Object object = queue.take();
            if (known.has(object, number)) {
                continue;
            }
            Serializer serializer = Serializers.of(object);
            int lengthAt = to.putHead(number, to.classOf(serializer));
            serializer.write(object, to);
            to.putLengthAt(lengthAt);
        }
    }

    /** The objects among the arguments, and those that they lead to, that may be changed; until the next call begins. */
    public List<Object> objects() {
        return numbers.count() == 0 ? List.of() : numbers.objects();
    }

    /** Has what was written at its beginning; until the next call begins. */
    public byte[] bytes() {
        return to.bytes();
    }
}
