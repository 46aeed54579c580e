package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.List;

/**
 * Finds the object that a JDK view wraps, for other modules. The superclass is part of the released signature.
 *
 * @hidden Internal; not part of the API.
 */
public final class Shown extends ObjectOutputStream {
    private Shown() throws IOException {}

    /** Returns the non-null field values of a serializable object: superclasses first, each ordered by name. */
    public static List<Object> by(Object view) {
        return WrappedObjects.of(view);
    }
}
