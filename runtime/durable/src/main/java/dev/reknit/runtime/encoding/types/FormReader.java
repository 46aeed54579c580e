package dev.reknit.runtime.encoding.types;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.InvalidObjectException;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates a library object from the output of a {@link FormWriter}. It instantiates allowed classes only. */
final class FormReader {
    /** The class of the library object. Its <i>form</i> is what it writes for Java serialization. */
    private final Class<?> libraryClass;

    private final StateTypes types;
    private final DataInputStream in;
    /** The values that were saved outside the bytes of the form, in the order in which it uses them. */
    private final Iterator<@Nullable Object> references;
    /** The objects and arrays read from the bytes so far, for back references. */
    private final List<@Nullable Object> embedded = new ArrayList<>();

    private final List<FormInput.Validation> validations = new ArrayList<>(0);

    /** The rejections of the stored fields that may have been renamed. */
    final Set<Difference> renamed = new LinkedHashSet<>(0);

    /** Cleared if a class leaves stored data unread, or lacks a stored value for a field. */
    private boolean isComplete = true;

    /** Creates a reader over the bytes and the references of a form. */
    FormReader(Class<?> libraryClass, StateTypes types, String bytes, Iterator<@Nullable Object> references) {
        this.libraryClass = libraryClass;
        this.types = types;
        this.in = new DataInputStream(new ByteArrayInputStream(bytes.getBytes(StandardCharsets.ISO_8859_1)));
        this.references = references;
    }

    /**
     * Reads and returns the object.
     *
     * @param target the object to reset and read the form into, unless the form is a proxy; null to create a new object
     */
    @Nullable
    Object read(@Nullable Object target) throws IOException, ClassNotFoundException {
        int tag = in.readUnsignedByte();
        Object read = tag == FormWriter.OBJECT ? readInstance(target) : readValue(tag);
        validations.sort((one, other) -> Integer.compare(other.priority(), one.priority()));
        for (FormInput.Validation each : validations) {
            each.callback().validateObject();
        }
        return read;
    }

    /** Returns whether the current classes have read all data of the form. */
    boolean isComplete() {
        return isComplete;
    }

    private @Nullable Object readValue() throws IOException, ClassNotFoundException {
        return readValue(in.readUnsignedByte());
    }

    private @Nullable Object readValue(int tag) throws IOException, ClassNotFoundException {
        return switch (tag) {
            case FormWriter.REFERENCE -> references.next();
            case FormWriter.OBJECT -> readInstance(/* target= */ null);
            case FormWriter.ARRAY -> readArray(readClass());
            case FormWriter.CLASS -> readClass();
            case FormWriter.EARLIER -> embedded.get(in.readInt());
            case FormWriter.LIST -> readValues();
            case FormWriter.SET -> new LinkedHashSet<>(readValues());
            case FormWriter.MAP -> toMap(readValues());
            default -> throw new InvalidObjectException("tag " + tag);
        };
    }

    private static Map<@Nullable Object, @Nullable Object> toMap(List<@Nullable Object> entries) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < entries.size(); i += 2) {
            map.put(entries.get(i), entries.get(i + 1));
        }
        return map;
    }

    private Object readArray(Class<?> type) throws IOException, ClassNotFoundException {
        int length = readLength();
        Object array = Array.newInstance(type.getComponentType(), length);
        embedded.add(array);
        if (array instanceof byte[] raw) {
            in.readFully(raw);
        } else {
            for (int i = 0; i < length; i++) {
                Array.set(array, i, readValue());
            }
        }
        return array;
    }

    private @Nullable Object readInstance(@Nullable Object target) throws IOException, ClassNotFoundException {
        // Create the object as Java serialization does, or reuse the target.
        Class<?> type = readClass();
        boolean isReadable = Serializable.class.isAssignableFrom(type)
                && !StateTypes.isPlatform(type)
                && !type.isRecord()
                && LibraryTypes.refusal(type) == null;
        Constructor<?> constructor = isReadable ? SerialClass.of(type).constructor() : null;
        if (constructor == null) {
            throw new InvalidClassException(type.getName(), "cannot be deserialized");
        }
        Object object = Instances.create(constructor);
        if (target != null && target.getClass() == type && !SerialClass.of(type).isReplaced()) {
            Instances.copy(object, target); // Resets the target to the state of a new object.
            object = target;
        }
        int handle = embedded.size();
        embedded.add(object);
        // Read the data of each class of the hierarchy, and initialize the classes that have none.
        List<SerialClass.Level> levels = SerialClass.of(type).levels();
        int next = 0;
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            next = readLevel(object, levels, next);
        }
        initialize(object, levels.subList(next, levels.size()));
        // Later back references lead to the result of readResolve.
        Method readResolve = SerialClass.of(type).readResolve();
        embedded.set(handle, readResolve == null ? object : SerialClass.call(readResolve, object));
        return embedded.get(handle);
    }

    /**
     * Reads the data of one class of the hierarchy.
     *
     * @param next the index of the highest level that is neither read nor initialized
     * @return that index afterwards
     */
    private int readLevel(Object object, List<SerialClass.Level> levels, int next)
            throws IOException, ClassNotFoundException {
        String stored = in.readUTF();
        String name = stored.isEmpty() ? object.getClass().getName() : stored;
        Map<String, @Nullable Object> fields = new HashMap<>();
        for (int left = in.readUnsignedShort(); left > 0; left--) {
            fields.put(in.readUTF(), readValue());
        }
        FormInput.Recording recording = new FormInput.Recording(fields, in.readNBytes(readLength()), readValues());
        for (int i = 0; i < levels.size(); i++) {
            if (levels.get(i).name().equals(name)) {
                initialize(object, levels.subList(Math.min(next, i), i));
                isComplete &= FormInput.play(object, levels.get(i), recording, validations, renamed);
                return Math.max(next, i + 1);
            }
        }
        // The stored class has left the hierarchy, which is harmless only if it had no data.
        if (!fields.isEmpty()
                || recording.data().length > 0
                || !recording.objects().isEmpty()) {
            throw new InvalidClassException(object.getClass().getName(), "no longer extends " + name);
        }
        return next;
    }

    /** Initializes the classes that were added to the hierarchy after an object was saved. */
    private static void initialize(Object object, List<SerialClass.Level> added) throws IOException {
        for (SerialClass.Level each : added) {
            Method initializer = each.readObjectNoData();
            if (initializer != null) {
                Object _ = SerialClass.call(initializer, object);
            }
        }
    }

    private List<@Nullable Object> readValues() throws IOException, ClassNotFoundException {
        List<@Nullable Object> values = new ArrayList<>();
        for (int left = readLength(); left > 0; left--) {
            values.add(readValue());
        }
        return values;
    }

    /**
     * Reads and validates a length. Each element takes at least one byte, which bounds the memory that damaged data can
     * allocate.
     */
    private int readLength() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > in.available()) {
            throw new InvalidObjectException("length " + length);
        }
        return length;
    }

    private Class<?> readClass() throws IOException, ClassNotFoundException {
        String name = in.readUTF();
        Class<?> type = name.isEmpty() ? libraryClass : types.load(name, libraryClass);
        if (!types.isAllowedInForm(type, libraryClass)) {
            throw new InvalidClassException(name, "is not among the allowed classes");
        }
        return type;
    }
}
