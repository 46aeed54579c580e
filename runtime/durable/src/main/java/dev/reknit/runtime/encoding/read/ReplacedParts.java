package dev.reknit.runtime.encoding.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.write.GraphWalk;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The parts that reloads have replaced by <i>successors</i>, for as long as callers hold them. A call that stores such
 * a part in place of its successor erases the changes that the successor has had since. Guarded by the graph's lock.
 */
public final class ReplacedParts {
    /** Null until a part is replaced, as is the next field. */
    private @Nullable Cache<Object, Former> byPart;

    /** The flags that the next change of each successor sets, by its number. */
    private @Nullable Cache<Long, AtomicBoolean> unchanged;

    private final List<Former> added = new ArrayList<>(0);

    /**
     * A replaced part.
     *
     * @param isDetached whether it was replaced to take an edit out of the state
     * @param isOutdated whether another process has changed the successor
     */
    public record Former(Class<?> type, long number, boolean isDetached, AtomicBoolean isOutdated) {}

    void add(Object part, long number, boolean isDetached) {
        if (byPart == null || unchanged == null) {
            byPart = Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
            unchanged =
                    Caffeine.newBuilder().weakValues().executor(Runnable::run).build();
        }
        AtomicBoolean flag = Objects.requireNonNull(unchanged.get(number, any -> new AtomicBoolean()));
        byPart.put(part, new Former(TrackedCollection.typeOf(part), number, isDetached, flag));
    }

    public void changedElsewhere(long number) {
        AtomicBoolean flag = unchanged == null ? null : unchanged.asMap().remove(number);
        if (flag != null) {
            flag.set(true);
        }
    }

    /** Notes that the running call has added an object to the graph. */
    public void added(Object part) {
        Former former = byPart == null ? null : byPart.getIfPresent(part);
        if (former != null) {
            added.add(former);
        }
    }

    /** Forgets the {@link #added} parts. */
    public void endCall() {
        added.clear();
    }

    /** Returns the replaced parts that the running call has added, and whose successors have left the graph. */
    public List<Former> overwriting(ObjectTable table, Object root, boolean onlyOutdated) {
        added.removeIf(each -> onlyOutdated && !each.isOutdated.get());
        if (!added.isEmpty()) {
            GraphWalk walk = new GraphWalk(table, root).complete();
            added.removeIf(each -> walk.hasMet(each.number));
        }
        return added;
    }
}
