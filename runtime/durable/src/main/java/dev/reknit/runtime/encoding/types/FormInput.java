package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.state.CapturableTypes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.Externalizable;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputStream;
import java.io.ObjectInputValidation;
import java.io.ObjectStreamClass;
import java.io.OptionalDataException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The stream from which a library class's Java deserialization code reads what a {@link FormOutput} has recorded.
 *
 * <p>{@link #play} creates one for each class in an object's hierarchy. Its recording has three separate parts: the
 * fields by name, the primitive data of calls such as {@code writeInt}, and the objects of {@code writeObject}. A
 * <i>known</i> class is in one of the packages that {@link LibraryTypes} lists; changes of its fields are not reported.
 */
final class FormInput extends ObjectInputStream {
    /** The stored fields that their classes no longer read, so that each is reported once. */
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** The other primitive types that represent every value of a boxed type exactly. */
    private static final Map<Class<?>, Set<Class<?>>> WIDER = Map.of(
            Byte.class, Set.of(short.class, int.class, long.class, float.class, double.class),
            Short.class, Set.of(int.class, long.class, float.class, double.class),
            Character.class, Set.of(int.class, long.class, float.class, double.class),
            Integer.class, Set.of(long.class, double.class),
            Float.class, Set.of(double.class));

    private final Map<String, @Nullable Object> fields;
    private final Iterator<@Nullable Object> objects;
    private final DataInputStream data;
    private final List<Validation> validations;

    /** Receives the stored fields that may have been renamed. */
    private final Set<Difference> renamed;

    private final Object target;
    /** The one class in the hierarchy of the target whose data this stream supplies. */
    private final SerialClass.Level level;

    /** The result of {@link #readFields}; null until that is called. */
    private @Nullable Fields byName;

    /** Whether the recording has a field that the class no longer reads. */
    private boolean hasDroppedField;
    /** Whether the class has a field that the recording lacks. */
    private boolean hasMissingField;

    /** The recording of one class. */
    record Recording(Map<String, @Nullable Object> fields, byte[] data, List<@Nullable Object> objects) {}

    /** A callback that runs when the whole form is read, before those of a lower priority. */
    record Validation(ObjectInputValidation callback, int priority) {}

    private FormInput(
            Object target,
            SerialClass.Level level,
            Recording recording,
            List<Validation> validations,
            Set<Difference> renamed)
            throws IOException {
        this.validations = validations;
        this.renamed = renamed;
        this.target = target;
        this.level = level;
        this.fields = recording.fields();
        this.objects = recording.objects().iterator();
        this.data = new DataInputStream(new ByteArrayInputStream(recording.data()));
    }

    /**
     * Runs the deserialization method of one class of an object, and adds the validations that it registers. Returns
     * whether the class has read all data, and has found all of its fields.
     */
    static boolean play(
            Object target,
            SerialClass.Level level,
            Recording recording,
            List<Validation> validations,
            Set<Difference> renamed)
            throws IOException, ClassNotFoundException {
        FormInput in = new FormInput(target, level, recording, validations, renamed);
        Method readObject = level.readObject();
        try {
            if (target instanceof Externalizable external) {
                external.readExternal(in);
            } else if (readObject != null) {
                Object _ = SerialClass.call(readObject, target, in);
            } else {
                in.defaultReadObject();
            }
        } catch (OptionalDataException withoutMessage) {
            throw new IOException("the saved form of " + level.name() + " has no more objects", withoutMessage);
        }
        if (in.byName != null && !LibraryTypes.isKnown(target.getClass())) {
            in.byName.reportUnread();
        }
        return !in.hasDroppedField && !in.hasMissingField && !in.objects.hasNext() && in.data.available() == 0;
    }

    @Override
    protected @Nullable Object readObjectOverride() throws IOException {
        if (!objects.hasNext()) {
            throw Instances.noMoreObjects(data.available());
        }
        return objects.next();
    }

    @Override
    public @Nullable Object readUnshared() throws IOException {
        return readObjectOverride();
    }

    /** Sets the stored fields. Added and removed fields are ignored in the supported ("known") libraries. */
    @Override
    public void defaultReadObject() {
        for (Field each : level.fields()) {
            if (fields.containsKey(each.getName())) {
                Instances.set(each, target, fields.get(each.getName()));
            } else {
                hasMissingField |= !LibraryTypes.isKnown(target.getClass());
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
        } else {
            reportDropped(name);
        }
    }

    private void reportDropped(String name) {
        hasDroppedField = true;
        List<String> successors = level.fields().stream()
                .filter(each -> !fields.containsKey(each.getName())
                        && EnumSerializer.formerNames(each).stream().noneMatch(fields::containsKey))
                .map(Field::getName)
                .toList();
        if (!successors.isEmpty()) {
            renamed.add(Renames.rejection(level.name(), name, successors));
        }
        if (REPORTED.add(level.name() + '.' + name)) {
            Environment.current().publish(RuntimeCode.RECOVERY_FORM_FIELD_DROPPED.with(level.name(), name));
        }
    }

    @Override
    public GetField readFields() {
        if (byName == null) {
            byName = new Fields();
        }
        return byName;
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
    @SuppressWarnings("deprecation")
    public @Nullable String readLine() throws IOException {
        return data.readLine();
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

    /** The stored fields, for a {@code readObject} method that reads them by name. */
    private final class Fields extends GetField {
        /** The stored names of the values that were read. */
        private final Set<String> read = new HashSet<>();

        /** Reports the stored fields that the class neither has read nor still declares. */
        void reportUnread() {
            for (String name : fields.keySet()) {
                if (!read.contains(name)
                        && level.fields().stream()
                                .noneMatch(each -> each.getName().equals(name))
                        && CapturableTypes.persistentField(declaringClass(), name) == null) {
                    reportDropped(name);
                }
            }
        }

        private Class<?> declaringClass() {
            return FieldsSerializer.levels(target.getClass()).stream()
                    .filter(each -> each.getName().equals(level.name()))
                    .findFirst()
                    .orElseThrow();
        }

        /** Returns the name under which a field is stored, which may be a former one; null if it is not stored. */
        private @Nullable String storedName(String name) {
            return fields.containsKey(name)
                    ? name
                    : level.fields().stream()
                            .filter(each -> each.getName().equals(name))
                            .flatMap(each -> EnumSerializer.formerNames(each).stream())
                            .filter(fields::containsKey)
                            .findFirst()
                            .orElse(null);
        }

        /** Returns a stored value of the given primitive type, or of a type whose values it represents exactly. */
        private Object primitive(String name, Object otherwise, Class<?> type) throws InvalidObjectException {
            Object value = get(name, otherwise);
            if (value != null && value.getClass() == otherwise.getClass()) {
                return value;
            }
            if (value == null || !WIDER.getOrDefault(value.getClass(), Set.of()).contains(type)) {
                throw new InvalidObjectException(Instances.misfit(level.name(), name, value, type));
            }
            return value instanceof Character letter ? Integer.valueOf(letter) : value;
        }

        @Override
        public ObjectStreamClass getObjectStreamClass() {
            return ObjectStreamClass.lookup(declaringClass());
        }

        @Override
        public boolean defaulted(String name) {
            return storedName(name) == null;
        }

        @Override
        public boolean get(String name, boolean otherwise) throws IOException {
            return (Boolean) primitive(name, otherwise, boolean.class);
        }

        @Override
        public byte get(String name, byte otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, byte.class)).byteValue();
        }

        @Override
        public short get(String name, short otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, short.class)).shortValue();
        }

        @Override
        public char get(String name, char otherwise) throws IOException {
            return (Character) primitive(name, otherwise, char.class);
        }

        @Override
        public int get(String name, int otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, int.class)).intValue();
        }

        @Override
        public long get(String name, long otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, long.class)).longValue();
        }

        @Override
        public float get(String name, float otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, float.class)).floatValue();
        }

        @Override
        public double get(String name, double otherwise) throws IOException {
            return ((Number) primitive(name, otherwise, double.class)).doubleValue();
        }

        @Override
        public @Nullable Object get(String name, @Nullable Object otherwise) {
            String stored = storedName(name);
            if (stored == null) {
                hasMissingField |= !LibraryTypes.isKnown(target.getClass());
                return otherwise;
            }
            read.add(stored);
            return fields.get(stored);
        }
    }
}
