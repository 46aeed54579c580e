package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the changes that a call has made to the state of a durable object that it has not locked. For example, a
 * method of a cart may set a field of a product in a durable catalogue. That write is in the {@link UndoLog}, but no
 * commit of the catalogue reads it there. So this class scans the log, and notifies the catalogue's
 * {@linkplain ChangeTracker change tracker}.
 */
final class ForeignWriteScan {
    private ForeignWriteScan() {}

    /** Reports the changes from a position of the log on. */
    static void reportCommitted(UndoLog log, int from) {
        log.changedSince(from, new ChangedObjects() {
            @Override
            public void changed(Object object) {
                if (isWatched(object) && log.scopes().isForeign(object)) {
                    ChangeTracker.written((Marked) object);
                }
            }

            @Override
            public void changed(Object collection, @Nullable Object key) {
                if (isWatched(collection) && log.scopes().isForeign(collection)) {
                    ChangeTracker.written((Marked) collection, key);
                }
            }
        });
    }

    /**
     * Returns the notifications to run after the log has been rolled back to a position. They are collected first,
     * because the rollback removes the entries. The other object is not locked, so its checkpoint may save the values
     * of the failed call until then, and watch the parts again. The watched flag is therefore tested only afterwards.
     */
    static List<Runnable> prepareRollback(UndoLog log, int from) {
        List<Runnable> reports = new ArrayList<>();
        Set<@Nullable ChangeTracker> trackers = Collections.newSetFromMap(new IdentityHashMap<>(0));
        log.changedSince(from, new ChangedObjects() {
            @Override
            public void changed(Object object) {
                if (log.scopes().isForeign(object)) {
                    reports.add(() -> reportIfWatched((Marked) object));
                    trackers.add(ChangeTracker.of(object));
                }
            }

            @Override
            public void changed(Object collection, @Nullable Object key) {
                if (log.scopes().isForeign(collection)) {
                    reports.add(() -> reportIfWatched((Marked) collection, key));
                    trackers.add(ChangeTracker.of(collection));
                }
            }
        });
        for (ChangeTracker each : trackers) {
            if (each != null) {
                log.afterwards(each::rolledBack); // Reports the rollback once the outermost scope has ended.
            }
        }
        return reports;
    }

    /**
     * The watched flag is the sign bit of the mark. If it is clear, the change tracker needs no further notification.
     */
    private static boolean isWatched(Object object) {
        return object instanceof Marked marked && marked.reknit$mark() < 0;
    }

    private static void reportIfWatched(Marked object) {
        if (object.reknit$mark() < 0) {
            ChangeTracker.written(object);
        }
    }

    private static void reportIfWatched(Marked collection, @Nullable Object key) {
        if (collection.reknit$mark() < 0) {
            ChangeTracker.written(collection, key);
        }
    }
}
