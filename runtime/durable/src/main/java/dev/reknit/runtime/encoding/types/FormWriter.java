package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.state.CapturableTypes;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.NotSerializableException;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns the <i>form</i> of a library object, the data that it writes for Java serialization, into a string of bytes and
 * a list of references. {@link FormOutput} records the form, and {@link FormReader} reads the result.
 *
 * <p>The objects that the library object holds are references, so Reknit encodes them with their identity. Proxies and
 * arrays that exist only during serialization are embedded in the bytes. To distinguish the two, the form is recorded a
 * second time: a held object is the same in both recordings. The <i>twin</i> of a value is its counterpart in the
 * second recording.
 */
final class FormWriter {
    // The tags that precede each value in the bytes.
    static final int REFERENCE = 0;
    static final int OBJECT = 1;
    static final int ARRAY = 2;
    static final int CLASS = 3;
    /** A back reference to an embedded object or array. They are numbered in the order in which they begin. */
    static final int EARLIER = 4;

    static final int LIST = 5;
    static final int SET = 6;
    static final int MAP = 7;

    /** The class of the library object. */
    private final Class<?> libraryClass;

    private final @Nullable StateTypes types;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(bytes);
    private final List<@Nullable Object> references = new ArrayList<>();
    /** The number of each embedded object or array, for {@link #EARLIER}. */
    private final Map<Object, Integer> embedded = new IdentityHashMap<>(4);

    /** Yields the twin of a value, which may be null. */
    private interface TwinValue {
        @Nullable
        Object get() throws IOException;
    }

    /** Yields a part of the second recording, which is made only if a value needs it. */
    private interface Twin<T> {
        T get() throws IOException;
    }

    private FormWriter(Class<?> libraryClass, @Nullable StateTypes types) {
        this.libraryClass = libraryClass;
        this.types = types;
    }

    /**
     * Returns the bytes as a string of Latin-1 characters, followed by the references.
     *
     * @param types the classes that can be read back; null for any
     */
    static List<@Nullable Object> write(Object object, @Nullable StateTypes types) throws IOException {
        FormWriter writer = new FormWriter(object.getClass(), types);
        Object replaced = applyWriteReplace(object);
        if (replaced == object) {
            writer.writeInstance(object, () -> object);
        } else if (types != null && isJdkCollection(replaced)) {
            throw new IOException("it would be recovered as a collection of the JDK, which its field may not accept");
        } else {
            writer.writeValue(replaced, () -> applyWriteReplace(object), /* mayReplace= */ false);
        }
        writer.references.add(0, writer.bytes.toString(StandardCharsets.ISO_8859_1));
        return writer.references;
    }

    /**
     * Returns whether the replacement of a library object is a JDK collection or map. Such a replacement has no method
     * that turns it back into the library's class.
     */
    private static boolean isJdkCollection(@Nullable Object replacement) {
        return (replacement instanceof Collection<?> || replacement instanceof Map<?, ?>)
                && StateTypes.isPlatform(replacement.getClass());
    }

    /** Applies {@code writeReplace} as Java serialization does: until the class no longer changes. */
    private static @Nullable Object applyWriteReplace(@Nullable Object object) throws IOException {
        Object current = object;
        while (current instanceof Serializable && CapturableTypes.hasLibraryState(current.getClass())) {
            Class<?> before = current.getClass();
            Method writeReplace = SerialClass.of(before).writeReplace();
            current = writeReplace == null ? current : SerialClass.call(writeReplace, current);
            if (current != null && current.getClass() == before) {
                break;
            }
        }
        return current;
    }

    /** @param mayReplace false if {@code writeReplace} has already been applied to the value */
    private void writeValue(@Nullable Object value, TwinValue twin, boolean mayReplace) throws IOException {
        if (value instanceof Class<?> type) {
            out.write(CLASS);
            writeClass(type);
            return;
        }
        if (value == null || Serializers.isInline(value)) {
            writeReference(value);
            return;
        }
        if (embedded.containsKey(value)) {
            out.write(EARLIER);
            out.writeInt(embedded.get(value));
            return;
        }
        Object other = twin.get();
        if (other == value) { // A value that is its own twin is held by the library object.
            writeReference(value);
            return;
        }
        // Any other value is temporary, and is embedded after writeReplace has been applied to it.
        Object replaced = mayReplace ? applyWriteReplace(value) : value;
        if (replaced != value) {
            writeValue(replaced, () -> applyWriteReplace(other), /* mayReplace= */ false);
        } else if (other == null || other.getClass() != value.getClass()) {
            throw changedWhileSaved();
        } else {
            embed(value, other);
        }
    }

    private void writeReference(@Nullable Object value) throws IOException {
        out.write(REFERENCE);
        references.add(value);
    }

    /** Writes a temporary object into the bytes. */
    private void embed(Object value, Object twin) throws IOException {
        Class<?> type = value.getClass();
        if (type.isArray()) {
            embedded.put(value, embedded.size());
            out.write(ARRAY);
            writeClass(type);
            writeArray(value, twin);
        } else if (type == ArrayList.class || type == HashSet.class || type == LinkedHashSet.class) {
            out.write(value instanceof List ? LIST : SET);
            writeValues(
                    Arrays.asList(((Collection<?>) value).toArray()),
                    () -> Arrays.asList(((Collection<?>) twin).toArray()));
        } else if (type == HashMap.class || type == LinkedHashMap.class) {
            out.write(MAP);
            writeValues(entries(value), () -> entries(twin));
        } else {
            writeInstance(value, () -> twin);
        }
    }

    /** Returns the keys and values of a map, alternating. */
    private static List<@Nullable Object> entries(Object map) {
        List<@Nullable Object> entries = new ArrayList<>();
        ((Map<?, ?>) map).forEach((key, value) -> Collections.addAll(entries, key, value));
        return entries;
    }

    private void writeArray(Object array, Object twin) throws IOException {
        if (array instanceof byte[] raw) {
            out.writeInt(raw.length);
            out.write(raw);
        } else if (array instanceof Object[] elements) {
            writeValues(Arrays.asList(elements), () -> Arrays.asList((Object[]) twin));
        } else {
            out.writeInt(Array.getLength(array));
            for (int i = 0; i < Array.getLength(array); i++) {
                writeReference(Array.get(array, i));
            }
        }
    }

    private void writeInstance(Object object, Twin<Object> twin) throws IOException {
        Class<?> type = object.getClass();
        if (!(object instanceof Serializable)
                || StateTypes.isPlatform(type)
                || type.isRecord()
                || LibraryTypes.refusal(type) != null
                || SerialClass.of(type).constructor() == null) {
            throw new NotSerializableException(type.getName());
        }
        embedded.put(object, embedded.size());
        out.write(OBJECT);
        writeClass(type);
        List<FormOutput> levels = FormOutput.record(object);
        Twin<List<FormOutput>> again = memoize(() -> FormOutput.record(twin.get()));
        out.writeByte(levels.size());
        for (int i = 0; i < levels.size(); i++) {
            int level = i;
            writeLevel(type, levels.get(i), () -> again.get().get(level));
        }
    }

    /** Writes the recording of one class of the hierarchy: its name, its fields, its primitive data and its objects. */
    private void writeLevel(Class<?> type, FormOutput level, Twin<FormOutput> twin) throws IOException {
        out.writeUTF(level.name.equals(type.getName()) ? "" : level.name);
        out.writeShort(level.fields.size());
        for (Map.Entry<String, @Nullable Object> each : level.fields.entrySet()) {
            out.writeUTF(each.getKey());
            writeValue(each.getValue(), () -> twin.get().fields.get(each.getKey()), /* mayReplace= */ true);
        }
        byte[] data = level.data();
        out.writeInt(data.length);
        out.write(data);
        writeValues(level.objects, () -> twin.get().objects);
    }

    private void writeValues(List<?> values, Twin<List<?>> twin) throws IOException {
        Twin<List<?>> others = memoize(twin);
        out.writeInt(values.size());
        for (int i = 0; i < values.size(); i++) {
            int index = i;
            writeValue(
                    values.get(i),
                    () -> {
                        if (others.get().size() != values.size()) {
                            throw changedWhileSaved();
                        }
                        return others.get().get(index);
                    },
                    /* mayReplace= */ true);
        }
    }

    /**
     * Writes the name of a class. The class of the library object itself is written as the empty name, since the
     * descriptor already names it.
     */
    private void writeClass(Class<?> type) throws IOException {
        if (types != null && !types.isAllowedInForm(type, libraryClass)) {
            throw new InvalidClassException(type.getName(), "is not among the allowed classes");
        }
        out.writeUTF(type == libraryClass ? "" : type.getName());
    }

    private static IOException changedWhileSaved() {
        return new IOException("it changed while it was saved");
    }

    private static <T> Twin<T> memoize(Twin<T> source) {
        List<T> known = new ArrayList<>(1);
        return () -> {
            if (known.isEmpty()) {
                known.add(source.get());
            }
            return known.get(0);
        };
    }
}
