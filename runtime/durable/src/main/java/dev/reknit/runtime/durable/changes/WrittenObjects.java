package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Several;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the objects that an undo log has entries for, except copied ones that are unchanged. */
public final class WrittenObjects implements ChangedObjects {
    private final List<Object> written = new ArrayList<>();

    private WrittenObjects() {}

    /** Returns the objects that were written since a mark of the undo log, possibly with duplicates. */
    public static List<Object> since(UndoLog log, int from) {
        WrittenObjects found = new WrittenObjects();
        log.changedSince(from, found);
        return found.written;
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
    public void copied(Several all) {
        all.forEachChanged(written::add);
    }

    @Override
    public void copiedArray(Object array, Object before) {
        if (!Objects.deepEquals(array, before)) {
            written.add(array);
        }
    }
}
