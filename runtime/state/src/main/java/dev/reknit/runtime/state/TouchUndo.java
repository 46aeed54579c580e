package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/** An entry that reports a changed {@link Touch} to the readers of the log. The touch itself restores the object. */
final class TouchUndo extends Undo {
    static final Undo PART = new TouchUndo();
    static final Undo POSSIBLE_PART = new TouchUndo();

    private TouchUndo() {}

    static void append(Touch touch, UndoLog log) {
        log.begin(1, 0);
        log.put(touch.object);
        log.end(touch.certain ? PART : POSSIBLE_PART);
        touch.reported = true;
    }

    @Override
    protected void undo(UndoLog log) {}

    @Override
    protected boolean isIn(Digested which) {
        return false;
    }

    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first;
    }
}
