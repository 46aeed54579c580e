package dev.reknit.runtime.state.collections;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds what an object of the JDK is laid over, such as {@link Collections#unmodifiableList} over a list. Its fields are closed to reflection, but a
 * stream that objects are written to is asked about each that they refer to, and may put another in its place. Nothing is written.
 *
 * @hidden Internal; not part of the API.
 */
public final class Shown extends ObjectOutputStream {
    private static final ThreadLocal<Boolean> ASKED = ThreadLocal.withInitial(() -> false);

    private final List<Object> found = new ArrayList<>();
    private boolean begun;

    private Shown() throws IOException {
        super(OutputStream.nullOutputStream());
        enableReplaceObject(true);
    }

    /**
     * What the fields of a serializable object refer to, those of its superclasses first; in each class by their names.
     *
     * @return the very objects; none for null
     */
    public static List<Object> by(Object view) {
        ASKED.set(true);
        try (Shown stream = new Shown()) {
            stream.writeObject(view);
            return stream.found;
        } catch (IOException impossible) {
            throw new IllegalStateException(
                    "Cannot find the collection behind a " + view.getClass().getName(), impossible);
        } finally {
            ASKED.remove();
        }
    }

    /** Whether this thread wants to know which object there is, not what stands for it in a stream. */
    static boolean isAsked() {
        return ASKED.get();
    }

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
