package dev.reknit.runtime.state.wrappers;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the object that a JDK object wraps, such as the list behind {@link Collections#unmodifiableList}. Its fields
 * are closed to reflection, but serialization offers each referenced object to the stream for replacement. Nothing is
 * written.
 */
public final class WrappedObjects extends ObjectOutputStream {
    private static final ThreadLocal<Boolean> ASKED = ThreadLocal.withInitial(() -> false);

    private final List<Object> found = new ArrayList<>();
    private boolean begun;

    private WrappedObjects() throws IOException {
        super(OutputStream.nullOutputStream());
        enableReplaceObject(true);
    }

    /** Returns the non-null field values of a serializable object: superclasses first, each ordered by name. */
    public static List<Object> of(Object view) {
        ASKED.set(true);
        try (WrappedObjects stream = new WrappedObjects()) {
            stream.writeObject(view);
            return stream.found;
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "Cannot find the collection behind a " + view.getClass().getName(), impossible);
        } finally {
            ASKED.remove();
        }
    }

    /**
     * Returns whether this thread is searching for wrapped objects, in which case {@code writeReplace} must return the
     * object itself.
     */
    public static boolean isAsked() {
        return ASKED.get();
    }

    /** Lets the first object, the wrapper, pass. Collects its field values, and replaces them by null to stop there. */
    @Override
    protected @Nullable Object replaceObject(Object object) {
        if (!begun) {
            begun = true;
            return object;
        }
        found.add(object);
        return null;
    }
}
