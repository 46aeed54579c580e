package dev.reknit.runtime.durable.shared;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.write.GraphWalk;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The edited parts that reloads have replaced, so that only callers have them. No later reload resets such a part, so
 * it keeps the writes of a call whose outcome is unknown. This class rejects the repetition of that call, which would
 * apply them twice. Guarded by the object's lock.
 */
final class DetachedParts {
    private final Set<Object> detached = weakIdentitySet();

    /** The objects within detached parts that a failed call has written. */
    private final Set<Object> uncommitted = weakIdentitySet();

    private static Set<Object> weakIdentitySet() {
        return Collections.newSetFromMap(Caffeine.newBuilder()
                .weakKeys()
                .executor(Runnable::run)
                .<Object, Boolean>build()
                .asMap());
    }

    /** Notes the writes of the calls whose commit has failed, before the reload. */
    void failed(List<Object> written, ObjectTable table) {
        for (Object each : new GraphWalk(table, detached.toArray()).find(written)) {
            uncommitted.add(each);
            table.reloaded().addReplaced(each, table); // Otherwise no call would notice a write to an unwoven object.
        }
    }

    /** Adds the parts that a reload has replaced, and forgets the objects that the reloaded state contains. */
    void reloaded(List<Object> replaced, ObjectTable table) {
        // A collection that held an edited part also leads to unrelated ones.
        replaced.stream().filter(each -> !ResultKinds.isCollection(each)).forEach(detached::add);
        detached.removeIf(table::isKnown);
        uncommitted.removeIf(table::isKnown);
    }

    /** Throws if a call has written an object that still has the writes of a failed call. */
    void check(List<Object> written, Object owner) {
        if (written.stream().anyMatch(uncommitted::contains)) {
            throw new RefusedCallException("The call was rolled back: it has changed a former part of " + owner
                    + " that may still have the changes of a call whose commit failed. Get the part again and repeat"
                    + " the call, or get it inside the method that changes it");
        }
    }
}
