package dev.reknit.runtime.encoding.stored;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored description of a class, by which its instances can be read without the class.
 *
 * @param levels the shapes of the class and its superclasses, the topmost first; never empty
 * @param contents the kind of data that follows the fields
 * @param version the version of the codec, or the code of a library object's serialized {@link Form}; otherwise 0
 * @param constants the names of an enum's constants, by ordinal, or the name and the data of one other constant;
 *     otherwise empty
 * @param fields the fields of all levels in written order: the final ones of each level, then the others
 */
public record Descriptor(
        Kind kind,
        List<Shape> levels,
        Contents contents,
        int version,
        List<String> constants,
        List<Shape.Field> fields) {

    /** The stored name of {@code Arrays.asList} lists, which are the only mutable collections that store no size. */
    public static final String AS_LIST = "java.util.Arrays.asList";

    /** The stored name of a comparator or clock that is saved as the name of the field that a constructor sets. */
    public static final String CONSTRUCTOR_VALUE = "dev.reknit.runtime.encoding.ConstructorValues";

    /** The stored name of a constant that {@code reknit/constants} declares. */
    public static final String DECLARED_CONSTANT = "dev.reknit.runtime.encoding.types.DeclaredConstants";

    public Descriptor(Kind kind, List<Shape> levels, Contents contents, int version, List<String> constants) {
        this(kind, levels, contents, version, constants, inOrder(levels));
    }

    public static Descriptor of(Kind kind, List<Shape> levels) {
        return new Descriptor(kind, levels, Contents.NONE, 0, List.of());
    }

    /** The name of the class in the store. */
    public String name() {
        return levels.getLast().name();
    }

    /**
     * Compares descriptors without their {@link #fields}, which follow from the levels. This saves time, since each
     * load of an object compares its descriptors.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Descriptor that
                        && kind == that.kind
                        && contents == that.contents
                        && version == that.version
                        && constants.equals(that.constants)
                        && levels.equals(that.levels));
    }

    @Override
    public int hashCode() {
        return name().hashCode();
    }

    private static List<Shape.Field> inOrder(List<Shape> levels) {
        List<Shape.Field> fields = new ArrayList<>();
        for (boolean finalOnes : new boolean[] {true, false}) {
            for (Shape level : levels) {
                for (Shape.Field each : level.fields()) {
                    if (each.isFinal() == finalOnes) {
                        fields.add(each);
                    }
                }
            }
        }
        return List.copyOf(fields);
    }

    /** Returns the number of final fields, which an object receives when it is instantiated. */
    public int finals() {
        int count = 0;
        while (count < fields.size() && fields.get(count).isFinal()) {
            count++;
        }
        return count;
    }

    /**
     * Returns whether an object needs its contents when it is instantiated. That is true of some serialized forms, and
     * of the collections that store no size, such as {@code List.of}; all others store their size as a field.
     */
    public boolean isMadeFromContents() {
        return kind == Kind.BUILT_IN
                && (version > 0 ? Form.isEager(this) : contents != Contents.NONE && fields.isEmpty());
    }

    /** Returns whether an object cannot change after it is instantiated. */
    public boolean isFixed() {
        if (finals() != fields.size()) {
            return false;
        }
        if (contents == Contents.NONE) {
            return true;
        }
        return version > 0 ? Form.of(this) == Form.IMMUTABLE : isMadeFromContents() && !name().equals(AS_LIST);
    }

    void write(ByteOutput to) {
        to.putByte((byte) kind.ordinal());
        to.putByte((byte) contents.ordinal());
        to.putCount(version);
        to.putCount(constants.size());
        constants.forEach(to::putText);
        to.putCount(levels.size());
        for (Shape level : levels) {
            to.putText(level.name());
            to.putCount(level.fields().size());
            for (Shape.Field field : level.fields()) {
                to.putBoolean(field.isFinal());
                to.putText(field.name());
                to.putText(field.type());
            }
        }
    }

    static Descriptor read(ByteInput from) {
        Kind kind = from.oneOf(Kind.ALL);
        Contents contents = from.oneOf(Contents.ALL);
        int version = from.count();
        List<String> constants = new ArrayList<>();
        for (int left = from.countOfWhatIsLeft(); left > 0; left--) {
            constants.add(from.text());
        }
        List<Shape> levels = new ArrayList<>();
        for (int left = from.countOfWhatIsLeft(); left > 0; left--) {
            levels.add(readLevel(from));
        }
        if (levels.isEmpty()) {
            throw from.damaged("a class without a name");
        }
        return new Descriptor(kind, List.copyOf(levels), contents, version, List.copyOf(constants));
    }

    private static Shape readLevel(ByteInput from) {
        String name = from.text();
        List<Shape.Field> fields = new ArrayList<>();
        for (int left = from.countOfWhatIsLeft(); left > 0; left--) {
            boolean isFinal = from.bool();
            String field = from.text();
            String type = from.text();
            if (type.isEmpty() || "ZBSCIJFDL[".indexOf(type.charAt(0)) < 0) {
                throw from.damaged("field " + name + '.' + field + " of type \"" + type + '"');
            }
            fields.add(new Shape.Field(field, type, isFinal));
        }
        return new Shape(name, List.of(), List.copyOf(fields));
    }
}
