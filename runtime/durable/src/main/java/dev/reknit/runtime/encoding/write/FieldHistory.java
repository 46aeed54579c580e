package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.lang.ref.WeakReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The history of a large woven object: each field as it was last encoded, and the revision that changed it. A long
 * immutable value is recognized by its identity, so it is neither copied nor encoded again.
 */
public final class FieldHistory extends History {
    private static final int MAX_COPIED_BYTES = 64;

    /** The bytes of each field, or a weak reference to its value. */
    private final @Nullable Object[] known;

    private final long[] changedAtRevision;

    FieldHistory(long number, Descriptor type) {
        super(number);
        known = new @Nullable Object[type.fields().size()];
        changedAtRevision = new long[known.length];
    }

    /** Writes all fields. */
    void writeAll(FieldValues values, StateWriter to) {
        count++; // Begins a new revision.
        for (int field = 0; field < known.length; field++) {
            write(field, values, to);
        }
    }

    /** Writes the fields that changed after a revision, each preceded by its index and length. */
    void writeChanged(long base, FieldValues values, StateWriter to) {
        count++; // Begins a new revision.
        for (int field = 0; field < known.length; field++) {
            if (changedAtRevision[field] > base || !isSameObject(field, values)) {
                int from = to.length();
                to.putCount(field);
                int lengthAt = to.room(1);
                write(field, values, to);
                if (changedAtRevision[field] > base) {
                    to.putLengthAt(lengthAt);
                } else {
                    to.cutTo(from);
                }
            }
        }
    }

    /** Returns whether the fields are those of the newest revision. */
    boolean matches(FieldValues values, StateWriter scratch) {
        for (int field = 0; field < known.length; field++) {
            if (!isSameObject(field, values)) {
                int from = scratch.length();
                values.write(field, scratch);
                if (!hasSameBytes(field, scratch, from)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Writes a field. If it has changed, also remembers its value and updates {@link #changedAtRevision}. */
    private void write(int field, FieldValues values, StateWriter to) {
        int from = to.length();
        values.write(field, to);
        if (isSameObject(field, values) || hasSameBytes(field, to, from)) {
            return;
        }
        changedAtRevision[field] = count;
        int length = to.length() - from;
        Object value = values.reference(field);
        if (length > MAX_COPIED_BYTES && (value instanceof String || value instanceof Record)) {
            known[field] = new WeakReference<>(value);
        } else if (known[field] instanceof byte[] bytes && bytes.length == length) {
            System.arraycopy(to.bytes(), from, bytes, 0, length);
        } else {
            known[field] = Arrays.copyOfRange(to.bytes(), from, to.length());
        }
    }

    private boolean isSameObject(int field, FieldValues values) {
        Object value = values.reference(field);
        return value != null && known[field] instanceof WeakReference<?> weak && weak.get() == value;
    }

    private boolean hasSameBytes(int field, StateWriter in, int from) {
        return known[field] instanceof byte[] bytes
                && Arrays.equals(bytes, 0, bytes.length, in.bytes(), from, in.length());
    }
}
