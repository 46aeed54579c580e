package dev.reknit.runtime.encoding;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares objects with what a {@link GraphEncoding} has written of them. An object is watched from the moment on when it is written; who writes to it
 * in the same moment may not see that yet, and what he writes may not be seen by the encoding. So each is looked at once more. For whoever has the
 * graph's lock; may be done piece by piece.
 *
 * @hidden Internal; not part of the API.
 */
public final class SecondLook {
    private final ObjectTable table;
    private final List<Object> objects;
    private List<byte[]> records = List.of();
    private final List<WrittenKeys> keys;
    private final Map<Object, byte @Nullable []> edited;
    private int object;
    private int record;
    private ByteInput in = new ByteInput(new byte[0], 0, 0);

    /**
     * Creates a look that was not begun.
     *
     * @param objects as {@link GraphEncoding#written} names them
     * @param keys what was written of single keys
     * @param edited as {@link EditWriter#edited} has them
     */
    SecondLook(ObjectTable table, List<Object> objects, List<WrittenKeys> keys, Map<Object, byte @Nullable []> edited) {
        this.edited = edited;
        this.keys = keys;
        this.table = table;
        this.objects = objects;
    }

    /**
     * Starts over.
     *
     * @param written the records of type {@link RecordSink#OBJECTS}; the last may be followed by unused bytes
     */
    void begin(List<byte[]> written) {
        if (records != written) {
            records = written;
        }
        object = 0;
        record = 0;
        in.end = 0;
    }

    /** Whether it has looked at all. */
    public boolean isDone() {
        return object == objects.size();
    }

    /**
     * Looks at the single keys that were written, unless it was done.
     *
     * @param changed takes the collection and the key where there is something else now
     */
    public void lookAtKeys(BiConsumer<Object, @Nullable Object> changed) {
        for (int i = 0; i < keys.size(); i++) {
            keys.get(i).compare(changed);
        }
        keys.clear();
    }

    /**
     * Looks at some objects.
     *
     * @param bytes of so many or a few more
     * @param known those of which it is known that they were changed, and which are passed over
     * @param changed takes those that are not as they were written
     */
    public void goOn(long bytes, Predicate<Object> known, Consumer<Object> changed) {
        for (long left = bytes; left > 0 && !isDone(); ) {
            Object next = objects.get(object++);
            boolean passed = known.test(next);
            long length =
                    !edited.isEmpty() && edited.containsKey(next) ? compareEdited(next, passed) : compare(next, passed);
            if (length < 0 && !passed) {
                changed.accept(next);
            }
            left -= Math.abs(length) + 1;
        }
    }

    /** Whether the object has what is written next: so many bytes, or if not, less than 0. */
    private long compare(Object next, boolean passed) {
        int type = begin();
        while (type == ClassTable.CHANGES) {
            pass();
            type = begin();
        }
        TrialEncoding trial = table.trial();
        boolean same = !passed && trial.write(next);
        int compared = 0;
        do {
            int length = in.count();
            int from = in.skip(length);
            same = same && trial.hasAt(compared, in.bytes, from, from + length);
            compared += length;
        } while (goesOn());
        same = same && compared == trial.length();
        if (!passed) {
            table.looked(next);
        }
        return same ? compared : -1L - compared;
    }

    /** The same for an object of which edits were written. A recorder notices the writes of other threads by itself. */
    private long compareEdited(Object next, boolean passed) {
        byte[] body = edited.remove(next);
        if (!passed
                && next instanceof Saveable
                && table.histories().get(table.number(next)) instanceof FieldHistory fields) {
            // An audit compares the fields of an object that has a fingerprint; any other needs a current one.
            if (!table.prints().has(fields.number) && table.trial().write(next)) {
                table.looked(next);
            }
            return table.histories().matches(next, fields) ? 0 : -1;
        }
        if (body == null || passed) {
            return 0;
        }
        TrialEncoding trial = table.trial();
        boolean same = trial.write(next) && trial.length() == body.length && trial.hasAt(0, body, 0, body.length);
        table.looked(next);
        return same ? body.length : -1L - body.length;
    }

    /** Turns to the next record about an object; the number of its class. */
    private int begin() {
        while (in.atEnd()) {
            byte[] bytes = records.get(record++);
            in.bytes = bytes;
            in.at = 0;
            in.end = bytes.length;
        }
        long unused = in.number();
        return in.count();
    }

    private void pass() {
        int unused = in.skip(in.count());
    }

    /** Whether there is more of the same object, and if so, turns to it. Only the first in a record can be that. */
    private boolean goesOn() {
        if (!in.atEnd() || record == records.size()) {
            return false;
        }
        byte[] bytes = records.get(record);
        ByteInput next = new ByteInput(bytes, 0, bytes.length);
        long unused = next.number();
        if (next.count() != ClassTable.MORE) {
            return false;
        }
        record++;
        in = next;
        return true;
    }
}
