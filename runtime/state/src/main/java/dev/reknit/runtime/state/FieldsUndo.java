package dev.reknit.runtime.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Undoes the {@link UndoLog} entry that holds the old field values of a {@link Tracked} object. One entry covers the
 * fields that one class in the object's hierarchy declares. After their values, it has the object, the <i>level</i> of
 * that class in the hierarchy, and the object's previous <i>stamp</i>: the id (epoch) of the scope that saved it last.
 */
final class FieldsUndo extends Undo {
    static final Undo FIELDS = new FieldsUndo();

    private FieldsUndo() {}

    @Override
    protected void undo(UndoLog log) {
        long stamp = log.takeNumber();
        int level = (int) log.takeNumber();
        Tracked object = (Tracked) Objects.requireNonNull(log.takeReference());
        // A stamp of another thread is not restored, because that thread's log entry may no longer exist.
        object.reknit$undo(level, log.epochs().isOwn(stamp) ? stamp : 0, log);
    }

    /** The entry is redundant if its previous stamp shows that the enclosing scope had already saved the object. */
    @Override
    boolean isRedundant(UndoLog log, LogScope ending) {
        return log.epochs().isWithin(ending.outerEpoch(), log.takeNumber());
    }

    /** The stamp differs between processes, so it is excluded from hashes. */
    @Override
    int unhashedNumberCount() {
        return 1;
    }

    /** The entry's last reference is the changed object, not one of its values. */
    @Override
    protected boolean endsWithHolder() {
        return true;
    }

    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return last;
    }

    @Override
    public String toString() {
        return "a field";
    }
}
