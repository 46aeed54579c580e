package dev.reknit.workflow.internal.values;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.StreamCorruptedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serializes one exception, and then parses the bytes for the values of its fields, for {@link JdkFields}. Reflection
 * cannot read the private fields of the JDK's classes. The constructor writes the exception and parses up to its first
 * field. The caller then calls {@link #next} for each field of a class, and then {@link #endLevel}, from
 * {@link Throwable} downwards.
 *
 * <p>Each object in a field is added to a list, and the stream gets only its index as a string, such as "2". So that
 * object need not be serializable. The grammar is that of the Java Object Serialization Specification, section 6.4.
 */
final class FieldCapturingStream extends ObjectOutputStream {
    /** The exception, and the objects that the stream has only as indexes into this list. */
    private final List<Object> fieldObjects = new ArrayList<>();

    /** The classes whose descriptors the bytes omit, in the order in which the parser meets them. */
    private final Deque<Class<?>> pendingDescriptors = new ArrayDeque<>();

    /** The parsed descriptors, strings and objects in order. The stream refers back to one by its index, the handle. */
    private final List<Object> byHandle = new ArrayList<>();

    private final Throwable failure;
    private final DataInputStream in;

    FieldCapturingStream(Throwable failure, ByteArrayOutputStream bytes) throws IOException {
        super(bytes);
        this.failure = failure;
        enableReplaceObject(true);
        try {
            writeObject(failure);
        } catch (IOException | RuntimeException ofSubclass) {
            // A subclass has failed to write itself. The JDK's fields precede its own, so the bytes have them.
        }
        flush();
        in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
        in.skipNBytes(4); // magic, version
        expect(TC_OBJECT);
        readReference(); // the descriptors of the exception's class and its superclasses
        byHandle.add(failure);
    }

    /** Keeps the first object, which is the exception, and replaces each further one by its index. */
    @Override
    protected Object replaceObject(Object value) {
        fieldObjects.add(value);
        return fieldObjects.size() == 1 ? failure : Integer.toString(fieldObjects.size() - 1);
    }

    /** Queues the class instead of writing its descriptor, so that {@link #readReference} need not parse one. */
    @Override
    protected void writeClassDescriptor(ObjectStreamClass descriptor) {
        pendingDescriptors.add(descriptor.forClass());
    }

    /** Reads the value of the next field, given its type code. */
    @Nullable
    Object next(char type) throws IOException {
        return switch (type) {
            case 'Z' -> in.readBoolean();
            case 'B' -> in.readByte();
            case 'C' -> in.readChar();
            case 'S' -> in.readShort();
            case 'I' -> in.readInt();
            case 'J' -> in.readLong();
            case 'F' -> in.readFloat();
            case 'D' -> in.readDouble();
            default -> readReference();
        };
    }

    /** Reads a reference. A class descriptor stands for its class. */
    private @Nullable Object readReference() throws IOException {
        byte tag = in.readByte();
        if (tag == TC_NULL) {
            return null;
        }
        if (tag == TC_REFERENCE) {
            return byHandle.get(in.readInt() - baseWireHandle);
        }
        Object value = switch (tag) {
            case TC_STRING -> fieldObjects.get(Integer.parseInt(in.readUTF()));
            case TC_CLASS -> Objects.requireNonNull(readReference());
            case TC_CLASSDESC -> pendingDescriptors.remove();
            default -> throw new StreamCorruptedException("tag " + tag);
        };
        byHandle.add(value);
        if (tag == TC_CLASSDESC) {
            expect(TC_ENDBLOCKDATA);
            readReference(); // the superclass
        }
        return value;
    }

    /** Skips the end marker that follows the fields of a class with a {@code writeObject} method. */
    void endLevel(ObjectStreamClass level) throws IOException {
        if (Stream.of(level.forClass().getDeclaredMethods())
                .anyMatch(each -> each.getName().equals("writeObject"))) {
            expect(TC_ENDBLOCKDATA);
        }
    }

    private void expect(byte tag) throws IOException {
        if (in.readByte() != tag) {
            throw new StreamCorruptedException("expected tag " + tag);
        }
    }
}
