package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts that were changed without the lock, which {@link PartReuse} replaces. A suspect is compared with its
 * record in the <i>base</i>, the stored state that this process had before. Other threads may be editing parts
 * meanwhile. Used for one reload.
 */
public final class LocalEdits {
    private final ObjectTable table;
    private final StateTypes types;
    private final Map<Long, Object> objects;
    private final Set<Object> patched;
    private final Set<Object> reported;

    /** Null once it has been used. Reading the base takes time in proportion to the state. */
    private @Nullable Supplier<@Nullable StoredGraph> baseReader;

    private @Nullable LiveComparison base;

    /**
     * @param patched the parts that an unfinished patch has written, which are no edits
     * @param reported the parts to which a write has been reported or found
     * @param baseReader returns the base, or null if that is not available
     */
    public LocalEdits(
            ObjectTable table,
            StateTypes types,
            Map<Long, Object> objects,
            Set<Object> patched,
            Set<Object> reported,
            Supplier<@Nullable StoredGraph> baseReader) {
        this.table = table;
        this.types = types;
        this.objects = objects;
        this.patched = patched;
        this.reported = reported;
        this.baseReader = baseReader;
    }

    /** Reports the parts that a finished load has kept, and that have changed since it compared them. */
    public static void findDuring(ObjectLoader load, ObjectTable newTable, Consumer<Object> found) {
        if (load.reuse != null) {
            load.reuse.findUnsaved(newTable, found);
        }
    }

    /** Returns whether a part of the base has been edited. May be asked only once for each part. */
    boolean has(long number, Object part) {
        if (patched.contains(part)) {
            return false;
        }
        // Comparing a view would renew the fingerprint of its collection, which is examined separately.
        boolean isWritten = reported.contains(part)
                || (!Serializers.of(part).isView(part) && table.isChanged(part, /* otherwise= */ false));
        if (!isWritten) {
            return false;
        }
        LiveComparison earlier = base();
        return earlier == null || (earlier.hasRecord(number) && !earlier.isEqual(number, part));
    }

    private @Nullable LiveComparison base() {
        if (baseReader != null) {
            StoredGraph stored = baseReader.get();
            baseReader = null;
            base = stored == null ? null : new LiveComparison(stored, types, table, objects::get);
        }
        return base;
    }
}
