package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.state.DigestSelection;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes an {@link UndoLog} entry whose only value is a {@link GraphSnapshot}: a copy of objects that cannot log their
 * own changes, such as dates. Undoing writes the copied contents back into those objects.
 */
public final class SnapshotUndo extends Undo {
    public static final Undo SNAPSHOT = new SnapshotUndo();

    private SnapshotUndo() {}

    @Override
    protected void undo(UndoLog log) {
        log.rollback().restore(readSnapshot(log));
    }

    private static GraphSnapshot readSnapshot(UndoLog log) {
        return (GraphSnapshot) Objects.requireNonNull(log.takeReference());
    }

    /** When a nested call succeeds, its snapshot can be dropped if the enclosing call has older copies. */
    @Override
    protected boolean isRedundant(UndoLog log, LogScope ending) {
        return ending.enclosingScopeHasCopied(readSnapshot(log));
    }

    /** Snapshots are in neither of the hashes that compare a replayed call with the original. */
    @Override
    protected boolean isIn(DigestSelection which) {
        return false;
    }

    /** Returns the entry's only reference, the snapshot, which lists the objects that may have changed. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first;
    }

    @Override
    public String toString() {
        return "the copied state";
    }
}
