package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the saved fields of a woven object, so that they can be encoded one by one. It poses as the object's writer,
 * and captures each value that is put. Not thread-safe.
 */
final class FieldValues extends StateWriter {
    private long[] primitives = {};
    private @Nullable Object[] objects = {};
    private List<Shape.Field> fields = List.of();
    private int count;

    /** How many of the first fields are {@linkplain #given set by a constructor}. */
    private int constructed;

    FieldValues(ObjectTable table) {
        super(table.classes(), table);
    }

    /** Reads an object, and holds its values until {@link #release}. */
    void read(Object object, Serializer serializer) {
        fields = serializer.descriptor().fields();
        if (fields.size() > objects.length) {
            primitives = new long[fields.size()];
            objects = new @Nullable Object[fields.size()];
        }
        count = 0;
        constructed = 0;
        serializer.write(object, this);
    }

    void release() {
        Arrays.fill(objects, 0, count, null);
    }

    /** Returns the value of a reference field; null for a primitive field. */
    @Nullable
    Object reference(int field) {
        return objects[field];
    }

    void write(int field, StateWriter to) {
        long bits = primitives[field];
        switch (fields.get(field).letter()) {
            case 'Z', 'B' -> to.putByte((byte) bits);
            case 'S', 'C' -> to.putShort((short) bits);
            case 'I', 'J' -> to.putLong(bits);
            case 'F' -> to.putFloat(Float.intBitsToFloat((int) bits));
            case 'D' -> to.putDouble(Double.longBitsToDouble(bits));
            default -> {
                to.given(field < constructed);
                to.putReference(objects[field]);
                to.given(false);
            }
        }
    }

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
        putLong(Float.floatToRawIntBits(value));
    }

    @Override
    public void putDouble(double value) {
        putLong(Double.doubleToRawLongBits(value));
    }

    @Override
    public void putLong(long value) {
        primitives[count++] = value;
    }

    @Override
    public void putReference(@Nullable Object value) {
        objects[count++] = value;
        if (isGiven()) {
            constructed = count;
        }
    }
}
