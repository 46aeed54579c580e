package dev.reknit.runtime.encoding.serializer;

import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The serializer of a class that no longer exists. It follows the stored descriptor. */
public final class UnknownSerializer extends Serializer {
    /** The placeholder for the class {@link UnknownObject}. Only its method {@link #of(Object)} is used. */
    public static final Serializer ANY =
            new UnknownSerializer(Descriptor.of(Kind.OBJECT, List.of(new Shape("", List.of(), List.of()))));

    public UnknownSerializer(Descriptor descriptor) {
        super(UnknownObject.class, descriptor.levels(), descriptor);
    }

    @Override
    public Serializer of(Object object) {
        return ((UnknownObject) object).serializer;
    }

    @Override
    public void write(Object object, StateWriter to) {
        UnknownObject unknown = (UnknownObject) object;
        if (descriptor().kind() == Kind.ENUM) {
            to.putCount(unknown.constant);
            return;
        }
        if (descriptor().kind() == Kind.CODEC) {
            to.putCount(unknown.contents.size());
        }
        List<Shape.Field> fields = descriptor().fields();
        for (int i = 0; i < fields.size(); i++) {
            put(fields.get(i).letter(), unknown.fields[i], to);
        }
        for (Object each : unknown.contents) {
            to.putReference(each);
        }
    }

    /** Writes a boxed value as the type with a class file's descriptor letter; {@code L} is any reference. */
    public static void put(char letter, @Nullable Object value, StateWriter to) {
        if (letter == 'Z' && value instanceof Boolean truth) {
            to.putBoolean(truth);
        } else if (letter == 'C' && value instanceof Character character) {
            to.putChar(character);
        } else if (value instanceof Number number && letter != 'L') {
            switch (letter) {
                case 'B' -> to.putByte(number.byteValue());
                case 'S' -> to.putShort(number.shortValue());
                case 'F' -> to.putFloat(number.floatValue());
                case 'D' -> to.putDouble(number.doubleValue());
                default -> to.putLong(number.longValue());
            }
        } else {
            to.putReference(value);
        }
    }

    @Override
    public Object make(StateReader from) {
        List<Shape.Field> fields = descriptor().fields();
        UnknownObject made = new UnknownObject(this, fields.size());
        if (descriptor().kind() == Kind.ENUM) {
            made.constant = from.count();
            return made;
        }
        if (descriptor().kind() == Kind.CODEC) {
            for (int left = from.countOfWhatIsLeft(); left > 0; left--) {
                made.contents.add(from.takeReference());
            }
            return made;
        }
        // An inline value is read at once. Any other object gets its non-final fields in load.
        int end = descriptor().kind().inline ? fields.size() : descriptor().finals();
        readFields(made, from, 0, end);
        return made;
    }

    private static void readFields(UnknownObject made, StateReader from, int first, int end) {
        for (int i = first; i < end; i++) {
            made.fields[i] =
                    from.boxed(made.serializer.descriptor().fields().get(i).letter());
        }
    }

    @Override
    public void load(Object made, StateReader from) {
        UnknownObject unknown = (UnknownObject) made;
        readFields(unknown, from, descriptor().finals(), unknown.fields.length);
    }

    @Override
    public int fill(Object made, StateReader from, int index) {
        while (!from.atEnd()) {
            ((UnknownObject) made).contents.add(from.takeReference());
        }
        return index;
    }

    @Override
    public void clear(Object existing) {
        ((UnknownObject) existing).contents.clear();
    }

    /** Applies stored changes by key to the contents of a map or set. */
    @Override
    public void change(Object made, StateReader from) {
        List<@Nullable Object> contents = ((UnknownObject) made).contents;
        int valuesPerEntry = descriptor().contents() == Contents.ENTRIES ? 2 : 1;
        Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
        for (int i = 0; i + valuesPerEntry <= contents.size(); i += valuesPerEntry) {
            entries.put(contents.get(i), contents.get(i + valuesPerEntry - 1));
        }
        while (!from.atEnd()) {
            boolean present = from.takeBoolean();
            Object key = from.takeReference();
            if (present) {
                entries.put(key, valuesPerEntry == 2 ? from.takeReference() : key);
            } else {
                entries.remove(key);
            }
        }
        contents.clear();
        entries.forEach(
                (key, value) -> contents.addAll(Arrays.asList(key, value).subList(0, valuesPerEntry)));
    }
}
