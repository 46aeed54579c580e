package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.Instances;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamConstants;
import java.io.ObjectStreamField;
import java.io.StreamCorruptedException;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and sets the private fields that an exception inherits from the JDK, such as its message or SQL state. Java
 * serialization is the only access to them. Each stream has a single object, whose references are replaced by indexes
 * into a list, and exists only in memory, so stored bytes never select a class to deserialize. The grammar is that of
 * the Java Object Serialization Specification, section 6.4.
 *
 * <ul>
 *   <li>To read the fields, {@link #of} lets {@link Capture} serialize the exception, and parses the bytes. Each object
 *       in a field is added to a list, and the stream gets only its index as a string, such as "2". So that object need
 *       not be serializable.
 *   <li>To set them, {@link #create} builds such a stream by hand, and lets {@link Input} deserialize it, which turns
 *       each index back into its object.
 * </ul>
 *
 * <p>If a class does not take part in this, both fall back to the message, cause, stack trace and suppressed
 * exceptions, which the public API offers. A <em>handle</em> is the number by which a stream refers back to an earlier
 * descriptor, string or object. Handles are assigned implicitly in order, so both directions have to count them.
 */
public final class JdkFields implements ObjectStreamConstants {
    /** The name of the field that has the message of a constructor. */
    static final String MESSAGE = "Throwable.detailMessage";

    /** The name of the field that has the cause. It is absent while {@code initCause} may still be called. */
    static final String CAUSE = "Throwable.cause";

    static final String TRACE = "Throwable.stackTrace";
    static final String SUPPRESSED = "Throwable.suppressedExceptions";

    /**
     * The name of a dummy class descriptor that follows the fields of the JDK's classes. It refers back to the
     * exception, so {@link Input#resolveClass} gets that object before a subclass's {@code readObject} runs.
     */
    private static final String END = Object.class.getName();

    private JdkFields() {}

    /** Returns whether a class belongs to the JDK. Its loader cannot show that, since the agent shares the JDK's. */
    public static boolean isPlatform(Class<?> type) {
        String module = Objects.toString(type.getModule().getName(), "");
        return module.startsWith("java.") || module.startsWith("jdk.");
    }

    /** Returns an exception's <em>levels</em>: the JDK's classes in its hierarchy, from {@link Throwable} down. */
    private static List<ObjectStreamClass> levels(Class<?> type) {
        List<ObjectStreamClass> levels = new ArrayList<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            if (isPlatform(each)) {
                levels.add(0, ObjectStreamClass.lookup(each));
            }
        }
        return levels;
    }

    private static String name(ObjectStreamClass level, ObjectStreamField field) {
        return level.forClass().getSimpleName() + "." + field.getName();
    }

    /** Returns the values by {@code Class.field}. Omits the fields of a class that refuses serialization. */
    static Map<String, @Nullable Object> of(Throwable failure) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        try {
            if (failure instanceof Externalizable) {
                throw new StreamCorruptedException("the class writes no fields");
            }
            Capture capture = new Capture(failure, new ByteArrayOutputStream());
            for (ObjectStreamClass level : levels(failure.getClass())) {
                for (ObjectStreamField each : level.getFields()) {
                    Object value = capture.next(each.getTypeCode());
                    if (value != failure) { // Throwable stores an unset cause as a reference to itself.
                        fields.put(name(level, each), value);
                    }
                }
                capture.endLevel(level);
            }
        } catch (IOException ownFormat) {
            fields.putIfAbsent(MESSAGE, FailureReport.message(failure));
            fields.putIfAbsent(CAUSE, failure.getCause());
            fields.putIfAbsent(TRACE, failure.getStackTrace());
            fields.putIfAbsent(SUPPRESSED, List.of(failure.getSuppressed()));
        }
        return fields;
    }

    /**
     * Creates an exception whose other fields are null, 0 or false. No constructor runs, and no {@code readObject} outside
     * of the JDK, which would see those fields. The result of a {@code readResolve} is ignored.
     */
    static Throwable create(Class<? extends Throwable> type, Map<String, @Nullable Object> fields)
            throws ReflectiveOperationException, IOException {
        List<Object> references = new ArrayList<>();
        Input input = new Input(type, buildStream(type, fields, references), references);
        try {
            input.readObject();
        } catch (IOException | RuntimeException stopped) {
            // Without an instance, the class is externalizable, or a class of the JDK refuses deserialization.
        }
        if (input.exception != null) {
            return input.exception;
        }
        Throwable exception =
                (Throwable) Instances.allocator(type, Throwable.class.getConstructor(String.class, Throwable.class))
                        .newInstance(fields.get(MESSAGE), fields.get(CAUSE));
        if (fields.get(TRACE) instanceof StackTraceElement[] trace) {
            exception.setStackTrace(trace);
        }
        if (fields.get(SUPPRESSED) instanceof List<?> suppressed) {
            suppressed.forEach(each -> exception.addSuppressed((Throwable) each));
        }
        return exception;
    }

    /** Writes the serialized form of an exception, and adds the objects in its fields to {@code references}. */
    private static byte[] buildStream(Class<?> type, Map<String, @Nullable Object> fields, List<Object> references)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(STREAM_MAGIC);
        out.writeShort(STREAM_VERSION);
        out.writeByte(TC_OBJECT);
        List<ObjectStreamClass> levels = levels(type);
        // First the descriptors, from the exception's class up to Throwable. The exception gets the next handle.
        int handles = isPlatform(type)
                ? 0
                : writeDescriptor(ObjectStreamClass.lookup(type), List.of(), /* hasEnd= */ false, out);
        for (int i = levels.size() - 1; i >= 0; i--) {
            handles += writeDescriptor(
                    levels.get(i), List.of(levels.get(i).getFields()), /* hasEnd= */ i == levels.size() - 1, out);
        }
        out.writeByte(TC_NULL);
        // Then the values of the fields, from Throwable downwards.
        for (ObjectStreamClass level : levels) {
            for (ObjectStreamField each : level.getFields()) {
                String name = name(level, each);
                Object value = fields.get(name);
                if (each.isPrimitive()) {
                    writePrimitive(each.getTypeCode(), value != null ? value : Failures.zero(each.getType()), out);
                } else if (name.equals(CAUSE) && !fields.containsKey(name)) {
                    out.writeByte(TC_REFERENCE);
                    out.writeInt(baseWireHandle + handles); // the exception itself
                } else if (value == null) {
                    out.writeByte(TC_NULL);
                } else {
                    out.writeByte(TC_STRING);
                    out.writeUTF(Integer.toString(references.size()));
                    references.add(value);
                }
            }
        }
        // Last the END descriptor, as custom data of the lowest level.
        out.writeByte(TC_CLASSDESC);
        out.writeUTF(END);
        out.writeLong(0); // serialVersionUID
        out.writeByte(0); // flags
        out.writeShort(0); // number of fields
        out.writeByte(TC_REFERENCE);
        out.writeInt(baseWireHandle + handles); // the exception itself
        out.write(new byte[] {TC_ENDBLOCKDATA, TC_NULL, TC_ENDBLOCKDATA}); // no superclass, and no further data
        return bytes.toByteArray();
    }

    /**
     * Writes the descriptor of a class, and returns the number of handles that it takes. With {@code hasEnd}, it
     * announces custom data after the fields, which is where {@link #END} goes.
     */
    private static int writeDescriptor(
            ObjectStreamClass level, List<ObjectStreamField> fields, boolean hasEnd, DataOutputStream out)
            throws IOException {
        int handles = 1;
        out.writeByte(TC_CLASSDESC);
        out.writeUTF(level.getName());
        out.writeLong(level.getSerialVersionUID());
        out.writeByte(hasEnd ? SC_SERIALIZABLE | SC_WRITE_METHOD : SC_SERIALIZABLE);
        out.writeShort(fields.size());
        for (ObjectStreamField each : fields) {
            out.writeByte(each.getTypeCode());
            out.writeUTF(each.getName());
            if (!each.isPrimitive()) {
                out.writeByte(TC_STRING);
                out.writeUTF(each.getTypeString());
                handles++;
            }
        }
        out.writeByte(TC_ENDBLOCKDATA);
        return handles;
    }

    private static void writePrimitive(char type, @Nullable Object boxed, DataOutputStream out) throws IOException {
        Object value = Objects.requireNonNull(boxed);
        switch (type) {
            case 'Z' -> out.writeBoolean((Boolean) value);
            case 'B' -> out.writeByte((Byte) value);
            case 'C' -> out.writeChar((Character) value);
            case 'S' -> out.writeShort((Short) value);
            case 'I' -> out.writeInt((Integer) value);
            case 'J' -> out.writeLong((Long) value);
            case 'F' -> out.writeFloat((Float) value);
            default -> out.writeDouble((Double) value);
        }
    }

    /** Serializes one exception, and then reads the values of its fields from the stream. */
    private static final class Capture extends ObjectOutputStream {
        private final List<Object> references = new ArrayList<>();
        private final Deque<Class<?>> pendingDescriptors = new ArrayDeque<>();
        private final List<Object> handles = new ArrayList<>();
        private final Throwable failure;
        private final DataInputStream in;

        Capture(Throwable failure, ByteArrayOutputStream bytes) throws IOException {
            super(bytes);
            this.failure = failure;
            enableReplaceObject(true);
            try {
                writeObject(failure);
            } catch (IOException | RuntimeException ofSubclass) {
                // The fields of the JDK's classes have been written first.
            }
            flush();
            in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
            in.skipNBytes(4); // magic, version
            expect(TC_OBJECT);
            readReference();
            handles.add(failure);
        }

        /** Keeps the first object, which is the exception, and replaces each further one by its index. */
        @Override
        protected Object replaceObject(Object value) {
            references.add(value);
            return references.size() == 1 ? failure : Integer.toString(references.size() - 1);
        }

        /** Queues the class instead of writing its descriptor, so that {@link #readReference} need not parse one. */
        @Override
        protected void writeClassDescriptor(ObjectStreamClass descriptor) {
            pendingDescriptors.add(descriptor.forClass());
        }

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
            if (tag == TC_NULL || tag == TC_REFERENCE) {
                return tag == TC_NULL ? null : handles.get(in.readInt() - baseWireHandle);
            }
            Object value = switch (tag) {
                case TC_STRING -> references.get(Integer.parseInt(in.readUTF()));
                case TC_CLASS -> Objects.requireNonNull(readReference());
                case TC_CLASSDESC -> pendingDescriptors.remove();
                default -> throw new StreamCorruptedException("tag " + tag);
            };
            handles.add(value);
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

    /** Returns whether a class outside of the JDK would take part in the deserialization of an exception. */
    private static boolean readsItself(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> !isPlatform(each), Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> Modifier.isPrivate(each.getModifiers()) && !Modifier.isStatic(each.getModifiers()))
                .anyMatch(each ->
                        each.getName().equals("readObject") || each.getName().equals("readObjectNoData"));
    }

    /** Deserializes a stream of {@link #buildStream}, and captures the exception when it reaches {@link #END}. */
    private static final class Input extends ObjectInputStream {
        private final Class<?> type;
        private final List<Object> references;

        @Nullable
        Throwable exception;

        Input(Class<?> type, byte[] stream, List<Object> references) throws IOException {
            super(new ByteArrayInputStream(stream));
            this.type = type;
            this.references = references;
            enableResolveObject(true);
            setObjectInputFilter(any -> ObjectInputFilter.Status.ALLOWED); // The stream has no stored bytes.
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass level) throws IOException, ClassNotFoundException {
            if (level.getName().equals(END)) {
                exception = (Throwable) readObject();
                // Deserialization assigns the fields at once if a subclass reads itself, and otherwise at its end.
                if (readsItself(type)) {
                    throw new IOException("the fields of the JDK's classes are complete");
                }
            }
            return Class.forName(level.getName(), false, type.getClassLoader());
        }

        @Override
        protected Object resolveObject(Object value) {
            return value instanceof String number ? references.get(Integer.parseInt(number)) : value;
        }
    }
}
