package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.CallEncoding;
import dev.reknit.runtime.journal.records.JournaledMethod;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the arguments of one object's commands into a reused array, after space for their {@link Entry}. Copying one
 * array into the journal is much faster than writing the fields one by one. Guarded by the object's lock.
 *
 * @hidden Internal; not part of the API.
 */
public final class Arguments {
    /**
     * The space for the entry, and for an empty list of the arguments that are parts of the state ({@link Identities}).
     */
    private static final int HEADER_BYTES = Entry.BYTES + Integer.BYTES;

    private final ClassTable classes = new ClassTable();
    private final CallEncoding encoding = new CallEncoding(classes, HEADER_BYTES);
    private int length;

    /** Sets the classes that arguments may have. */
    public void allow(StateTypes readable) {
        classes.allow(readable);
    }

    /** Begins a call. */
    public StateWriter begin(JournaledMethod method) {
        return encoding.begin(method);
    }

    /**
     * Finishes the encoding after all arguments were put.
     *
     * @param known selects the objects that need not be written
     * @throws dev.reknit.StateCaptureException if an argument cannot be saved
     */
    public void end(CallEncoding.Known known) {
        length = encoding.end(known) - HEADER_BYTES;
    }

    /** Returns the objects reachable from the arguments of the last call. */
    public List<Object> objects() {
        return encoding.objects();
    }

    /** Returns the number of classes in the calls so far. */
    public int classes() {
        return classes.size();
    }

    /** Returns the length of the encoded arguments. */
    public int length() {
        return length;
    }

    /** Returns the array at whose beginning the entry of the last call is to be written. */
    public byte[] entry() {
        return encoding.bytes();
    }

    /** Writes the entry of the last call, followed by its arguments. */
    public void writeTo(ByteBuffer to, @Nullable UuidSecret secret, Identities identities) {
        byte[] bytes = encoding.bytes();
        if (secret == null && identities.isEmpty()) {
            to.put(bytes, 0, HEADER_BYTES + length);
        } else {
            to.put(bytes, 0, Entry.BYTES);
            if (secret != null) {
                secret.write(to);
            }
            identities.write(to);
            to.put(bytes, HEADER_BYTES, length);
        }
    }

    /**
     * Returns the descriptors of the classes.
     *
     * @param from the number of classes to skip, in the order of their first use
     */
    public byte[] describe(int from) {
        return classes.describe(from);
    }
}
