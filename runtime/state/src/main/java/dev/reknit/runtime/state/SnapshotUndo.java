package dev.reknit.runtime.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Undoes an entry that holds a {@link GraphSnapshot}. */
final class SnapshotUndo extends Undo {
    static final Undo SNAPSHOT = new SnapshotUndo();

    private SnapshotUndo() {}

    @Override
    protected void undo(UndoLog log) {
        log.rollback().restore(snapshot(log));
    }

    private static GraphSnapshot snapshot(UndoLog log) {
        return (GraphSnapshot) Objects.requireNonNull(log.takeReference());
    }

    @Override
    boolean isNeedless(UndoLog log, LogScope ending) {
        return ending.hasOuter(snapshot(log));
    }

    @Override
    protected boolean isIn(Digested which) {
        return false;
    }

    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first;
    }

    @Override
    public String toString() {
        return "the copied state";
    }
}
