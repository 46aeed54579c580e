package dev.reknit.runtime.encoding;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** How a library object is created from its serialized form. The ordinal plus one is the version in its descriptor. */
enum Form {
    /** It is allocated first, and reads its contents when they are complete. */
    IN_PLACE,
    /** Reading the form yields the object, by {@code readResolve}. */
    RESOLVED,
    /** As {@link #RESOLVED}, and it never changes. A final field keeps the constructor's object. */
    IMMUTABLE;

    private static final Form[] ALL = values();

    /** Returns null for a descriptor of anything else. */
    static @Nullable Form of(Descriptor type) {
        return type.kind() == Kind.BUILT_IN && type.version() > 0 && type.version() <= ALL.length
                ? ALL[type.version() - 1]
                : null;
    }

    /** Returns whether objects need their contents when they are created. */
    static boolean isEager(Descriptor type) {
        Form form = of(type);
        return form != null && form != IN_PLACE;
    }

    @SuppressWarnings("EnumOrdinal")
    Descriptor describe(Shape shape) {
        return new Descriptor(Kind.BUILT_IN, List.of(shape), Contents.ELEMENTS, ordinal() + 1, List.of());
    }
}
