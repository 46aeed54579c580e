package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lists the saved contents of an object in a form that is the same in every process. It leaves out object numbers,
 * capacities and the order of hash tables. It reads an object by posing as the writer of its serializer: the {@code
 * put} methods collect the values instead of encoding them. Not thread-safe.
 */
final class PartReader extends StateWriter {
    /** The place of the parts whose order has no meaning. */
    static final long UNORDERED = -1;

    /** The values that the {@code put} methods have collected during the current {@link #collectValues}. */
    private List<@Nullable Object> values = new ArrayList<>();

    /**
     * A field, element or entry.
     *
     * @param place a hash of the field's name, the index of the element, or {@link #UNORDERED}
     * @param key the key of a map entry, or the element of any other collection; null for a field
     */
    record Part(long place, @Nullable Object key, @Nullable Object value) {}

    /** A primitive value. Unlike a boxed 0, a primitive 0 equals the default of a field. */
    record Bits(long value) {}

    PartReader(ObjectTable table) {
        super(table.classes(), table);
    }

    /**
     * Returns the parts of an object; none if it cannot be saved. Fields with their default value are left out.
     *
     * @param withFinalFields false to leave out the final fields of an object that is saved field by field
     */
    List<Part> parts(Object object, boolean withFinalFields) {
        Serializer serializer = Serializers.of(object);
        Descriptor type = serializer.descriptor();
        boolean isSerializedForm = Form.of(type) != null;
        if (type.contents() != Contents.NONE
                && !isSerializedForm
                && (object instanceof Map || object instanceof Collection)) {
            return elements(object);
        }
        List<@Nullable Object> written = collectValues(object, serializer);
        if (isSerializedForm) {
            return ofForm(written);
        }
        return ofFields(type, written, withFinalFields);
    }

    /** Returns the written values as parts: named after their fields if they match those one to one, else by index. */
    private static List<Part> ofFields(Descriptor type, List<@Nullable Object> written, boolean withFinalFields) {
        boolean isOneValuePerField = type.contents() == Contents.NONE
                && written.size() == type.fields().size();
        List<Part> parts = new ArrayList<>(written.size());
        for (int i = 0; i < written.size(); i++) {
            Object value = written.get(i);
            Shape.Field field = isOneValuePerField ? type.fields().get(i) : null;
            boolean isDefault = value == null || (value instanceof Bits bits && bits.value == 0);
            boolean isLeftOut = field != null && field.isFinal() && !withFinalFields && type.kind() == Kind.OBJECT;
            if (!isDefault && !isLeftOut) {
                parts.add(new Part(field == null ? i : hash(field.name()), null, value));
            }
        }
        return parts;
    }

    private static List<Part> elements(Object collection) {
        List<Part> parts = new ArrayList<>();
        if (collection instanceof Map<?, ?> map) {
            boolean ordered = map instanceof LinkedHashMap;
            map.forEach((key, value) -> parts.add(new Part(ordered ? parts.size() : UNORDERED, key, value)));
        } else {
            boolean ordered = collection instanceof LinkedHashSet
                    || !(collection instanceof Set || collection instanceof PriorityQueue);
            for (Object each : (Collection<?>) collection) {
                parts.add(new Part(ordered ? parts.size() : UNORDERED, each, null));
            }
        }
        return parts;
    }

    /**
     * Returns the parts of a serialized form as unordered parts, because a library's hash table writes its entries in
     * an order that depends on its history.
     */
    private static List<Part> ofForm(List<@Nullable Object> contents) {
        List<Part> parts = new ArrayList<>();
        for (Object each : contents) {
            // The first value holds the bytes of the form. Their sum does not depend on their order.
            Object value = parts.isEmpty() && each instanceof String bytes
                    ? new Bits(
                            bytes.chars().mapToLong(one -> Digest.mix(1, one)).sum())
                    : each;
            parts.add(new Part(UNORDERED, value, null));
        }
        return parts;
    }

    /**
     * Returns the values that a serializer writes for an object. If the serializer writes text or array data directly,
     * a hash of that data is the last value.
     */
    private List<@Nullable Object> collectValues(Object object, Serializer serializer) {
        values = new ArrayList<>();
        try {
            serializer.write(object, this);
            if (length() > 0) {
                values.add(new Bits(hash(bytes(), length())));
            }
            return values;
        } catch (Refusal unsaveable) {
            return List.of(); // The next snapshot reports the failure.
        } finally {
            values = new ArrayList<>();
            cutTo(0); // Discards the bytes.
            given(false); // A failure within the final fields of a durable object leaves isGiven() true.
        }
    }

    /** Returns a 64-bit hash of a string, because {@link String#hashCode} collides for ordinary short strings. */
    static long hash(String text) {
        long hash = Digest.mix(1, text.length());
        long word = 0;
        for (int i = 0; i < text.length(); i++) {
            word = word << Character.SIZE | text.charAt(i);
            hash = i % 4 == 3 ? Digest.mix(hash, word) : hash;
        }
        return Digest.mix(hash, word);
    }

    private static long hash(byte[] bytes, int length) {
        long hash = Digest.mix(1, length);
        long word = 0;
        for (int i = 0; i < length; i++) {
            word = word << Byte.SIZE | (bytes[i] & 0xff);
            hash = i % 8 == 7 ? Digest.mix(hash, word) : hash;
        }
        return Digest.mix(hash, word);
    }

    // ---- collecting values; the inherited putBoolean, putChar and putInt call these methods

    @Override
    public void putByte(byte value) {
        putLong(value);
    }

    @Override
    public void putShort(short value) {
        putLong(value);
    }

    @Override
    public void putFloat(float value) {
        putDouble(value);
    }

    @Override
    public void putDouble(double value) {
        putLong(Double.doubleToLongBits(value));
    }

    @Override
    public void putLong(long value) {
        values.add(new Bits(value));
    }

    @Override
    public void putReference(@Nullable Object value) {
        // As in the superclass, a bean or lock in a final field of a durable object counts as null.
        values.add(value != null && isGiven() && SaveableSerializer.isSupplied(value) ? null : value);
    }
}
