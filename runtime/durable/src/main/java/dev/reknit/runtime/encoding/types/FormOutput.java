package dev.reknit.runtime.encoding.types;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stream that records what a library class's Java serialization code, such as {@code writeObject}, writes. This
 * stream does not serialize the written objects itself, so each keeps its identity.
 */
final class FormOutput extends ObjectOutputStream {
    /** The name of the class whose data is recorded. */
    final String name;

    /** The values that {@code defaultWriteObject} or {@code putFields} has written, by field name. */
    final Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    /** The objects that were passed to {@code writeObject}, in order. */
    final List<@Nullable Object> objects = new ArrayList<>();

    private final Object source;
    /** The one class in the hierarchy of the source whose data this stream records. */
    private final SerialClass.Level level;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream data = new DataOutputStream(bytes);

    private FormOutput(Object source, SerialClass.Level level) throws IOException {
        this.name = level.name();
        this.source = source;
        this.level = level;
    }

    /** Runs the serialization methods of an object, and returns a recording for each class of its hierarchy. */
    static List<FormOutput> record(Object source) throws IOException {
        SerialClass type = SerialClass.of(source.getClass());
        List<FormOutput> recordings = new ArrayList<>(type.levels().size());
        for (SerialClass.Level each : type.levels()) {
            FormOutput out = new FormOutput(source, each);
            Method writeObject = each.writeObject();
            if (source instanceof Externalizable external) {
                external.writeExternal(out);
            } else if (writeObject != null) {
                Object _ = SerialClass.call(writeObject, source, out);
            } else {
                out.defaultWriteObject();
            }
            recordings.add(out);
        }
        return recordings;
    }

    /** Returns the primitive data. */
    byte[] data() {
        return bytes.toByteArray();
    }

    @Override
    protected void writeObjectOverride(@Nullable Object object) {
        objects.add(object);
    }

    @Override
    public void writeUnshared(@Nullable Object object) {
        objects.add(object);
    }

    @Override
    public void defaultWriteObject() {
        level.fields().forEach(each -> fields.put(each.getName(), Instances.get(each, source)));
    }

    @Override
    public PutField putFields() {
        return new Fields();
    }

    /** Does nothing, since {@link Fields} records each value when it is put. */
    @Override
    public void writeFields() {}

    @Override
    public void write(int value) {
        bytes.write(value);
    }

    @Override
    public void write(byte[] values) {
        bytes.writeBytes(values);
    }

    @Override
    public void write(byte[] values, int from, int length) {
        bytes.write(values, from, length);
    }

    @Override
    public void writeBoolean(boolean value) throws IOException {
        data.writeBoolean(value);
    }

    @Override
    public void writeByte(int value) throws IOException {
        data.writeByte(value);
    }

    @Override
    public void writeShort(int value) throws IOException {
        data.writeShort(value);
    }

    @Override
    public void writeChar(int value) throws IOException {
        data.writeChar(value);
    }

    @Override
    public void writeInt(int value) throws IOException {
        data.writeInt(value);
    }

    @Override
    public void writeLong(long value) throws IOException {
        data.writeLong(value);
    }

    @Override
    public void writeFloat(float value) throws IOException {
        data.writeFloat(value);
    }

    @Override
    public void writeDouble(double value) throws IOException {
        data.writeDouble(value);
    }

    @Override
    public void writeBytes(String value) throws IOException {
        data.writeBytes(value);
    }

    @Override
    public void writeChars(String value) throws IOException {
        data.writeChars(value);
    }

    @Override
    public void writeUTF(String value) throws IOException {
        data.writeUTF(value);
    }

    @Override
    public void reset() {}

    @Override
    public void flush() {}

    @Override
    public void close() {}

    private final class Fields extends PutField {
        @Override
        public void put(String name, boolean value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, byte value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, short value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, char value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, int value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, long value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, float value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, double value) {
            fields.put(name, value);
        }

        @Override
        public void put(String name, @Nullable Object value) {
            fields.put(name, value);
        }

        @Override
        @SuppressWarnings("removal")
        public void write(ObjectOutput out) {}
    }
}
