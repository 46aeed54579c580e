package dev.reknit.runtime.encoding.stored;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A class as it is described in the stored bytes. */
public final class StoredClass {
    /** A class without fields, used for the contents of an object. */
    public static final StoredClass NONE =
            new StoredClass(Descriptor.of(Kind.OBJECT, List.of(new Shape("", List.of(), List.of()))));

    public final Descriptor descriptor;

    /** The number of fields that are assigned when an object is created. */
    public final int finals;

    /** The current class that a reader of objects has found for this one. This package does not use it. */
    public @Nullable Object resolution;

    public StoredClass(Descriptor descriptor) {
        this.descriptor = descriptor;
        finals = descriptor.finals();
    }

    public List<Shape.Field> fields() {
        return descriptor.fields();
    }
}
