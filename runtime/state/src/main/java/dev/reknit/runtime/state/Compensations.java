package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The durable objects whose journaled calls have committed inside one enclosing call (a {@link Scope}). If that call
 * fails, the rollback restores these objects in memory, but their changes are already in the journal. So each must
 * commit again, to make its restored state durable.
 */
final class Compensations {
    private Set<RedoListener> committed = Set.of();

    void add(RedoListener listener) {
        if (committed.isEmpty()) {
            committed = new LinkedHashSet<>();
        }
        committed.add(listener);
    }

    /**
     * Ends the scope, and passes its committed objects to the enclosing scope. This happens even after a rollback,
     * because the commits may include changes made by the enclosing scope.
     */
    void end(@Nullable Compensations enclosing) {
        if (!committed.isEmpty()) {
            if (enclosing != null) {
                committed.forEach(enclosing::add);
            }
            committed = Set.of();
        }
    }

    /** Notifies these objects that a rollback has restored unknown parts of them. */
    void rollbackFailed() {
        for (RedoListener each : committed) {
            each.compensationFailed();
        }
    }

    /**
     * Returns the tasks that commit these objects again, to be run after a rollback. That rollback will undo the log
     * entries from position {@code from} on, and restore the copies in {@code touched}.
     */
    List<Runnable> prepare(UndoLog log, int from, List<Touch> touched) {
        if (committed.isEmpty()) {
            return List.of();
        }
        List<Runnable> tasks = new ArrayList<>();
        for (RedoListener each : committed) {
            tasks.add(each.compensate(log, to -> {
                log.changedSince(from, to);
                touched.forEach(touch -> to.changed(touch.object));
            }));
        }
        return tasks;
    }
}
