package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.CallEncoding;
import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.journal.Identities;
import dev.reknit.runtime.journal.JournaledMethod;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Takes the arguments of the calls on one object, one call after the other, behind room for their {@link Entry}: to copy one array into the log takes a
 * fraction of the time that it takes to put the numbers there one by one. For whoever has the object's lock.
 */
public final class Arguments {
    /** For the entry, and for the 0 that says that there are no {@link Identities}. */
    private static final int ROOM = Entry.BYTES + Integer.BYTES;

    private final ClassTable classes = new ClassTable();
    private final CallEncoding encoding = new CallEncoding(classes, ROOM);
    private int length;

    /** Says of which classes the arguments may be. */
    public void allow(StateTypes readable) {
        classes.allow(readable);
    }

    /** Begins a call. */
    public StateWriter begin(JournaledMethod method) {
        return encoding.begin(method);
    }

    /**
     * All arguments were put.
     *
     * @param known says which objects need not be written
     * @throws dev.reknit.StateCaptureException if one cannot be saved
     */
    public void end(CallEncoding.Known known) {
        length = encoding.end(known) - ROOM;
    }

    /** The objects that the last call was given, directly or not. */
    public List<Object> objects() {
        return encoding.objects();
    }

    /** How many classes there are in the calls so far. */
    public int classes() {
        return classes.size();
    }

    /** How many bytes they take. */
    public int length() {
        return length;
    }

    /** Takes the entry of the last call, at its beginning. */
    public byte[] entry() {
        return encoding.bytes();
    }

    /** Writes that entry, and what the call was given. */
    public void writeTo(ByteBuffer to, @Nullable UuidSecret secret, Identities identities) {
        byte[] bytes = encoding.bytes();
        if (secret == null && identities.isEmpty()) {
            to.put(bytes, 0, ROOM + length);
        } else {
            to.put(bytes, 0, Entry.BYTES);
            if (secret != null) {
                secret.write(to);
            }
            identities.write(to);
            to.put(bytes, ROOM, length);
        }
    }

    /**
     * Describes classes.
     *
     * @param from how many to leave out, of those that came first
     */
    public byte[] describe(int from) {
        return classes.describe(from);
    }
}
