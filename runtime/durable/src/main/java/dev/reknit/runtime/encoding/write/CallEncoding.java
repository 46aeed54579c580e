package dev.reknit.runtime.encoding.write;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteOutput;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.types.CallNumbers;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.ObjectQueue;
import dev.reknit.runtime.encoding.types.OmittedFields;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.UndoLog;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Encodes the arguments of calls, one call at a time, with the objects that they refer to. Objects are written by
 * value, and keep their identity only within one call, unless they are {@linkplain Known known}. After warm-up, it
 * allocates nothing for arguments that are values. Not thread-safe.
 */
public final class CallEncoding {
    private static final int MAX_REUSED_BUFFER_BYTES = 1 << 16;

    /** The object number of a {@linkplain #note note}. No call has so many objects. */
    public static final int NOTE = Integer.MAX_VALUE;

    private final ClassTable classes;
    private final CallNumbers numbers = new CallNumbers();
    private final int reservedBytes;
    private StateWriter to;

    /** Identifies the objects that will already exist when the call is decoded. */
    @FunctionalInterface
    public interface Known {
        /**
         * Returns whether an object will exist, so that neither it nor the objects that it refers to are written.
         *
         * @param number the object's number within the call
         */
        boolean has(Object object, long number);
    }

    /** Creates an encoder that registers classes in a possibly shared table. */
    public CallEncoding(ClassTable classes) {
        this(classes, 0);
    }

    /**
     * Creates an encoder that reserves some bytes for the caller at the start of {@link #bytes}. The reserved bytes
     * count towards the length of the encoding.
     */
    public CallEncoding(ClassTable classes, int reservedBytes) {
        this.classes = classes;
        this.reservedBytes = reservedBytes;
        to = new StateWriter(classes, numbers);
    }

    /** Begins a call. The caller then writes the arguments in order. */
    public StateWriter begin() {
        if (to.bytes().length > MAX_REUSED_BUFFER_BYTES) {
            to = new StateWriter(classes, numbers);
        }
        to.cutTo(reservedBytes);
        to.queue().clear();
        numbers.clear();
        return to;
    }

    /**
     * Like {@link #begin()}, and names the call.
     *
     * @param method the called method, for messages
     */
    public StateWriter begin(Object method) {
        StateWriter begun = begin();
        begun.call(method);
        return begun;
    }

    /**
     * Ends a call, and writes the objects that the arguments refer to.
     *
     * @param known is consulted for each object
     * @return the length of the encoding in {@link #bytes}
     * @throws StateCaptureException if an object cannot be saved
     */
    public int end(Known known) {
        return end(known, UnaryOperator.identity());
    }

    /**
     * Like {@link #end(Known)}, but writes a substitute in place of each object.
     *
     * @param substitute returns the object itself, or another object that is not written inline
     */
    public int end(Known known, UnaryOperator<Object> substitute) {
        if (!to.queue().isEmpty()) {
            // Serializers may run woven code, which must not count as part of the running call.
            UndoLog paused = UndoLog.pause();
            try {
                writeObjects(known, substitute);
            } finally {
                UndoLog.resume(paused);
            }
        }
        return to.length();
    }

    private void writeObjects(Known known, UnaryOperator<Object> substitute) {
        ObjectQueue queue = to.queue();
        while (!queue.isEmpty()) {
            long number = queue.number();
            Object object = queue.take();
            if (known.has(object, number)) {
                continue;
            }
            Object written = substitute.apply(object);
            Serializer serializer = Serializers.of(written);
            OmittedFields.check(written, /* root= */ null, to);
            int lengthAt = to.putHead(number, to.classOf(serializer));
            serializer.write(written, to);
            to.putLengthAt(lengthAt);
        }
    }

    /**
     * Returns bytes that add a text to an encoded call if they follow it. They are further contents of an object that
     * nothing refers to, so the decoders of all releases skip them. {@link CallDecoding#note} reads the text.
     */
    public static byte[] note(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ByteOutput entry = new ByteOutput();
        int lengthAt = entry.putHead(NOTE, DescriptorTable.MORE);
        entry.putBytes(bytes, 0, bytes.length);
        entry.putLengthAt(lengthAt);
        return Arrays.copyOf(entry.bytes(), entry.length());
    }

    /** Returns the mutable objects that are reachable from the arguments. Valid until the next call begins. */
    public List<Object> objects() {
        return numbers.count() == 0 ? List.of() : numbers.objects();
    }

    /** Returns the buffer that starts with the encoding. Valid until the next call begins. */
    public byte[] bytes() {
        return to.bytes();
    }
}
