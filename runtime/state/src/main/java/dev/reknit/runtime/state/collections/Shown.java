package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.wrappers.WrappedObjects;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.List;

/**
 * Gives other modules access to {@link WrappedObjects}, which finds the collection behind a JDK view such as an
 * unmodifiable list. The superclass is unused, and remains only for binary compatibility.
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
