package dev.reknit.runtime.encoding.write;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records which instances of unwoven classes the loads of a shared object have created, and which they have replaced. A
 * reload updates only the created ones in place, because an object from the application may be a constant, or be in use
 * elsewhere. A call must not change a replaced one, because the change would not be saved. Guarded by the graph's lock.
 */
public final class ReloadedParts {
    private final NumberSet decoded = new NumberSet();

    /** Held weakly and compared by identity; null until the first is added. */
    private @Nullable Set<Object> replaced;

    /** Returns whether an object is an instance of an unwoven class, and is saved field by field. */
    public static boolean isUnwoven(Object object) {
        return !(object instanceof Saveable || object instanceof Record) && Settling.concerns(object);
    }

    public void inheritReplaced(ReloadedParts former) {
        replaced = former.replaced;
    }

    public void addDecoded(long number) {
        decoded.add(number);
    }

    /** Treats an object as one from the application, because it may have other holders. */
    public void removeDecoded(long number) {
        decoded.remove(number);
    }

    public boolean isDecoded(long number) {
        return decoded.has(number);
    }

    /**
     * Adds an object and the untracked objects in it, until they are {@linkplain #numbered numbered} again. Skips those
     * with a serialized form, whose fields may change while their saved state does not.
     */
    public void addReplaced(Object part, ObjectTable table) {
        if (replaced == null) {
            replaced = Collections.newSetFromMap(Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Boolean>build()
                    .asMap());
        }
        Deque<Object> ahead = new ArrayDeque<>(List.of(part));
        for (Object next = ahead.poll(); next != null; next = ahead.poll()) {
            if (!(next instanceof Marked || Serializers.of(next) instanceof FormSerializer) && replaced.add(next)) {
                table.forEachCompared(next, ahead::add);
            }
        }
    }

    public boolean isReplaced(Object object) {
        return replaced != null && replaced.contains(object);
    }

    /** Notes that an object has stayed in the graph, or has returned to it. */
    public void numbered(Object part) {
        if (replaced != null) {
            replaced.remove(part);
        }
    }
}
