package dev.reknit.runtime.encoding.stored;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a library object is created from its serialized form. The ordinal plus one is the version in its descriptor. */
public enum Form {
    /** The object is allocated first, and reads its contents once they are complete. */
    IN_PLACE,
    /** Reading the form yields the object, by {@code readResolve}. */
    RESOLVED,
    /** As {@link #RESOLVED}, for an object that never changes. */
    IMMUTABLE;

    private static final Form[] ALL = values();

    /** Returns the form of a descriptor; null if the descriptor does not describe a serialized form. */
    public static @Nullable Form of(Descriptor type) {
        return type.kind() == Kind.BUILT_IN && type.version() > 0 && type.version() <= ALL.length
                ? ALL[type.version() - 1]
                : null;
    }

    /** Returns whether objects need their contents when they are created. */
    public static boolean isEager(Descriptor type) {
        Form form = of(type);
        return form != null && form != IN_PLACE;
    }

    @SuppressWarnings("EnumOrdinal")
    public Descriptor describe(Shape shape) {
        return new Descriptor(Kind.BUILT_IN, List.of(shape), Contents.ELEMENTS, ordinal() + 1, List.of());
    }
}
