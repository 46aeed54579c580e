package dev.reknit.workflow.internal.values;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates an exception with given values in the fields of the JDK's classes, for {@link JdkFields}. {@link #build}
 * writes its serialized form by hand, and an instance deserializes that. The form has three parts:
 *
 * <ol>
 *   <li>The descriptors of the exception's class and of its <em>levels</em>, the JDK's classes in its hierarchy. As in
 *       any serialized form, the descriptors go from the subclass up to {@code Throwable}, and the values come down
 *       again.
 *   <li>The values of the levels' fields. An object appears only as a string with its index in a list, such as "2",
 *       which {@link #resolveObject} turns back into the object.
 *   <li>The {@link #END} descriptor, at which {@link #resolveClass} captures the exception.
 * </ol>
 *
 * <p>The grammar is that of the Java Object Serialization Specification, section 6.4. A <em>handle</em> is the number
 * by which a stream refers back to an earlier descriptor, string or object. Handles are assigned implicitly in order,
 * so the writer has to count them.
 */
final class FieldInjectingStream extends ObjectInputStream {
    /**
     * The name of a dummy class descriptor that follows the fields of the JDK's classes. It refers back to the
     * exception, so {@link #resolveClass} gets that object before a subclass's {@code readObject} runs.
     */
    private static final String END = Object.class.getName();

    private final Class<?> type;
    private final List<Object> references;

    /** The created exception; null until {@code readObject} has reached {@link #END}. */
    @Nullable
    Throwable exception;

    FieldInjectingStream(Class<?> type, byte[] stream, List<Object> references) throws IOException {
        super(new ByteArrayInputStream(stream));
        this.type = type;
        this.references = references;
        enableResolveObject(true);
        setObjectInputFilter(_ -> ObjectInputFilter.Status.ALLOWED); // Only build supplies the bytes.
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass level) throws IOException, ClassNotFoundException {
        if (level.getName().equals(END)) {
            // The descriptor's annotation follows, which is a reference to the unfinished exception.
            exception = (Throwable) readObject();
            // If a subclass has its own readObject, the JDK's fields are already assigned, so abort before that method
            // runs; the caller then finds the field "exception" set. Otherwise they are assigned only at the end, and
            // the deserialization must continue.
            if (hasOwnReadObject(type)) {
                throw new IOException("the fields of the JDK's classes are complete");
            }
        }
        return Class.forName(level.getName(), false, type.getClassLoader());
    }

    @Override
    protected Object resolveObject(Object value) {
        return value instanceof String number ? references.get(Integer.parseInt(number)) : value;
    }

    /** Returns whether a class outside of the JDK would take part in the deserialization of an exception. */
    private static boolean hasOwnReadObject(Class<?> type) {
        return Stream.<Class<?>>iterate(type, each -> !JdkFields.isPlatform(each), Class::getSuperclass)
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> Modifier.isPrivate(each.getModifiers()) && !Modifier.isStatic(each.getModifiers()))
                .anyMatch(each ->
                        each.getName().equals("readObject") || each.getName().equals("readObjectNoData"));
    }

    // ---- Writing the stream

    /** Writes the serialized form of an exception, and adds the objects in its fields to {@code references}. */
    static byte[] build(Class<?> type, Map<String, @Nullable Object> fields, List<Object> references)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(STREAM_MAGIC);
        out.writeShort(STREAM_VERSION);
        out.writeByte(TC_OBJECT);
        List<ObjectStreamClass> levels = JdkFields.levels(type);
        int exceptionHandle = baseWireHandle + writeDescriptors(type, levels, out);
        for (ObjectStreamClass level : levels) {
            for (ObjectStreamField each : level.getFields()) {
                String name = JdkFields.name(level, each);
                Object value = fields.get(name);
                if (each.isPrimitive()) {
                    writePrimitive(each.getTypeCode(), value != null ? value : Failures.zero(each.getType()), out);
                } else if (name.equals(JdkFields.CAUSE) && !fields.containsKey(name)) {
                    out.writeByte(TC_REFERENCE); // Throwable stores an unset cause as a reference to itself.
                    out.writeInt(exceptionHandle);
                } else if (value == null) {
                    out.writeByte(TC_NULL);
                } else {
                    out.writeByte(TC_STRING);
                    out.writeUTF(Integer.toString(references.size()));
                    references.add(value);
                }
            }
        }
        writeEnd(exceptionHandle, out);
        return bytes.toByteArray();
    }

    /** Writes the descriptors from the exception's class up to Throwable, and returns how many handles they take. */
    private static int writeDescriptors(Class<?> type, List<ObjectStreamClass> levels, DataOutputStream out)
            throws IOException {
        int handles = 0;
        if (!JdkFields.isPlatform(type)) {
            handles += writeDescriptor(ObjectStreamClass.lookup(type), List.of(), /* hasEnd= */ false, out);
        }
        int lowest = levels.size() - 1; // The list begins with Throwable.
        for (int i = lowest; i >= 0; i--) {
            ObjectStreamClass level = levels.get(i);
            handles += writeDescriptor(level, List.of(level.getFields()), /* hasEnd= */ i == lowest, out);
        }
        out.writeByte(TC_NULL); // no further superclass
        return handles;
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

    /** Writes the {@link #END} descriptor, as custom data of the lowest level. */
    private static void writeEnd(int exceptionHandle, DataOutputStream out) throws IOException {
        out.writeByte(TC_CLASSDESC);
        out.writeUTF(END);
        out.writeLong(0); // serialVersionUID
        out.writeByte(0); // flags
        out.writeShort(0); // number of fields
        out.writeByte(TC_REFERENCE);
        out.writeInt(exceptionHandle);
        out.write(new byte[] {TC_ENDBLOCKDATA, TC_NULL, TC_ENDBLOCKDATA}); // no superclass, and no further data
    }
}
