package dev.reknit.runtime.encoding.write;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.Settling;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.Marked;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records which instances of unwoven classes the loads of a shared object have created, and which they have replaced. A
 * reload updates only the created ones in place, because an object from the application may be a constant, or be in use
 * elsewhere. A call must not change a replaced one, because the change would not be saved. Guarded by the graph's lock.
 */
public final class ReloadedParts {
    private final NumberSet decoded = new NumberSet();

    /**
     * Maps each replaced object to its former number, which its successor has taken over. The keys are held weakly and
     * compared by identity. Null until the first is added.
     */
    private @Nullable Map<Object, Long> replaced;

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
            replaced = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Long>build()
                    .asMap();
        }
        Deque<Object> toVisit = new ArrayDeque<>(List.of(part));
        for (Object next = toVisit.poll(); next != null; next = toVisit.poll()) {
            if (!(next instanceof Marked || Serializers.of(next) instanceof FormSerializer)
                    && replaced.putIfAbsent(next, table.number(next)) == null) {
                table.forEachCompared(next, toVisit::add);
            }
        }
    }

    public boolean isReplaced(Object object) {
        return replaced != null && replaced.containsKey(object);
    }

    /**
     * Returns whether some of the given objects have saved successors, and the graph no longer contains any of them.
     *
     * @param walk a new walk of the graph
     */
    public boolean areSuccessorsRemoved(List<Object> objects, NumberSet saved, GraphWalk walk) {
        List<Long> successors = new ArrayList<>();
        for (Object each : objects) {
            Long number = replaced == null ? null : replaced.get(each);
            if (number != null) {
                successors.add(number);
            }
        }
        while (!walk.isDone()) {
            boolean unused = walk.read();
        }
        return !walk.isIncomplete()
                && successors.stream().anyMatch(saved::has)
                && successors.stream().noneMatch(walk::hasMet);
    }

    /** Notes that an object has stayed in the graph, or has returned to it. */
    public void numbered(Object part) {
        if (replaced != null) {
            replaced.remove(part);
        }
    }
}
