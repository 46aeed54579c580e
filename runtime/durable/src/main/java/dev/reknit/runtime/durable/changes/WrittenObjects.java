package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Lists the objects that a call has written, according to the undo log. An object that the log has copied as a
 * precaution is listed only if it differs from its copy.
 */
public final class WrittenObjects implements ChangedObjects {
    private final List<Object> written = new ArrayList<>();
    private final boolean listsUnchanged;

    private WrittenObjects(boolean listsUnchanged) {
        this.listsUnchanged = listsUnchanged;
    }

    /** Returns the objects that were written since an index of the undo log, possibly with duplicates. */
    public static List<Object> since(UndoLog log, int from) {
        return new WrittenObjects(/* listsUnchanged= */ false).list(log, from);
    }

    /** Like {@link #since}, but also returns the unchanged objects of the copied graphs, such as arguments. */
    public static List<Object> orCopiedSince(UndoLog log, int from) {
        return new WrittenObjects(/* listsUnchanged= */ true).list(log, from);
    }

    private List<Object> list(UndoLog log, int from) {
        log.changedSince(from, this);
        return written;
    }

    @Override
    public void changed(Object object) {
        written.add(object);
    }

    @Override
    public void changed(Object collection, @Nullable Object key) {
        written.add(collection);
    }

    @Override
    public void copied(UndoGroup all) {
        if (listsUnchanged) {
            all.forEach(written::add);
        } else {
            all.forEachChanged(written::add);
        }
    }

    @Override
    public void copiedArray(Object array, Object before) {
        if (!Objects.deepEquals(array, before)) {
            written.add(array);
        }
    }
}
