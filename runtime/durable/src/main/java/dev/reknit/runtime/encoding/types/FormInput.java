package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectInputValidation;
import java.io.ObjectStreamClass;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Replays the recording of a {@link FormOutput} to one class of a library object. */
final class FormInput extends ObjectInputStream {
    /** The dropped fields that were reported. */
    private static final Set<String> DROPPED = ConcurrentHashMap.newKeySet();

    private final Map<String, @Nullable Object> fields;
    private final Iterator<@Nullable Object> objects;
    private final DataInputStream data;
    private final List<Validation> validations;

    private final Object target;
    private final SerialClass.Level level;

    /** The recording of one class. */
    record Recording(Map<String, @Nullable Object> fields, byte[] data, List<@Nullable Object> objects) {}

    /** A callback that runs when the whole form is read, before those of a lower priority. */
    record Validation(ObjectInputValidation callback, int priority) {}

    private FormInput(Object target, SerialClass.Level level, Recording recording, List<Validation> validations)
            throws IOException {
        this.validations = validations;
        this.target = target;
        this.level = level;
        this.fields = recording.fields();
        this.objects = recording.objects().iterator();
        this.data = new DataInputStream(new ByteArrayInputStream(recording.data()));
    }

    /** Runs the deserialization method of one class of an object, and adds the validations that it registers. */
    static void play(Object target, SerialClass.Level level, Recording recording, List<Validation> validations)
            throws IOException, ClassNotFoundException {
        FormInput in = new FormInput(target, level, recording, validations);
        Method readObject = level.readObject();
        if (target instanceof Externalizable external) {
            external.readExternal(in);
        } else if (readObject != null) {
            Object unused = SerialClass.call(readObject, target, in);
        } else {
            in.defaultReadObject();
        }
    }

    @Override
    protected @Nullable Object readObjectOverride() throws EOFException {
        if (!objects.hasNext()) {
            throw new EOFException("the saved form of " + level.name() + " has no more objects");
        }
        return objects.next();
    }

    @Override
    public @Nullable Object readUnshared() throws EOFException {
        return readObjectOverride();
    }

    @Override
    public void defaultReadObject() {
        for (Field each : level.fields()) {
            if (fields.containsKey(each.getName())) {
                Instances.set(each, target, fields.get(each.getName()));
            }
        }
        if (!LibraryTypes.isKnown(target.getClass())) {
            fields.forEach((name, value) -> {
                if (level.fields().stream().noneMatch(each -> each.getName().equals(name))) {
                    setMoved(name, value);
                }
            });
        }
    }

    /** Sets the field that was renamed or has moved within the hierarchy, or reports that there is none. */
    private void setMoved(String name, @Nullable Object value) {
        List<Field> successors = SerialClass.of(target.getClass()).levels().stream()
                .flatMap(each -> each.fields().stream())
                .filter(each -> each.getName().equals(name)
                        || EnumSerializer.formerNames(each).contains(name))
                .toList();
        if (successors.size() == 1) {
            Instances.set(successors.get(0), target, value);
        } else if (DROPPED.add(level.name() + '.' + name)) {
            Environment.current().publish(RuntimeCode.RECOVERY_FORM_FIELD_DROPPED.with(level.name(), name));
        }
    }

    @Override
    public GetField readFields() {
        return new Fields();
    }

    @Override
    public void registerValidation(ObjectInputValidation validation, int priority) {
        validations.add(new Validation(validation, priority));
    }

    @Override
    public int read() throws IOException {
        return data.read();
    }

    @Override
    public int read(byte[] into, int from, int length) throws IOException {
        return data.read(into, from, length);
    }

    @Override
    public void readFully(byte[] into) throws IOException {
        data.readFully(into);
    }

    @Override
    public void readFully(byte[] into, int from, int length) throws IOException {
        data.readFully(into, from, length);
    }

    @Override
    public boolean readBoolean() throws IOException {
        return data.readBoolean();
    }

    @Override
    public byte readByte() throws IOException {
        return data.readByte();
    }

    @Override
    public short readShort() throws IOException {
        return data.readShort();
    }

    @Override
    public char readChar() throws IOException {
        return data.readChar();
    }

    @Override
    public int readInt() throws IOException {
        return data.readInt();
    }

    @Override
    public long readLong() throws IOException {
        return data.readLong();
    }

    @Override
    public float readFloat() throws IOException {
        return data.readFloat();
    }

    @Override
    public double readDouble() throws IOException {
        return data.readDouble();
    }

    @Override
    public int readUnsignedByte() throws IOException {
        return data.readUnsignedByte();
    }

    @Override
    public int readUnsignedShort() throws IOException {
        return data.readUnsignedShort();
    }

    @Override
    public String readUTF() throws IOException {
        return data.readUTF();
    }

    @Override
    public int skipBytes(int count) throws IOException {
        return data.skipBytes(count);
    }

    @Override
    public int available() throws IOException {
        return data.available();
    }

    @Override
    public void close() {}

    private final class Fields extends GetField {
        @Override
        public ObjectStreamClass getObjectStreamClass() {
            return ObjectStreamClass.lookup(target.getClass());
        }

        @Override
        public boolean defaulted(String name) {
            return !fields.containsKey(name);
        }

        @Override
        public boolean get(String name, boolean otherwise) {
            return fields.get(name) instanceof Boolean value ? value : otherwise;
        }

        @Override
        public byte get(String name, byte otherwise) {
            return fields.get(name) instanceof Byte value ? value : otherwise;
        }

        @Override
        public short get(String name, short otherwise) {
            return fields.get(name) instanceof Short value ? value : otherwise;
        }

        @Override
        public char get(String name, char otherwise) {
            return fields.get(name) instanceof Character value ? value : otherwise;
        }

        @Override
        public int get(String name, int otherwise) {
            return fields.get(name) instanceof Integer value ? value : otherwise;
        }

        @Override
        public long get(String name, long otherwise) {
            return fields.get(name) instanceof Long value ? value : otherwise;
        }

        @Override
        public float get(String name, float otherwise) {
            return fields.get(name) instanceof Float value ? value : otherwise;
        }

        @Override
        public double get(String name, double otherwise) {
            return fields.get(name) instanceof Double value ? value : otherwise;
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object otherwise) {
            return fields.getOrDefault(name, otherwise);
        }
    }
}
