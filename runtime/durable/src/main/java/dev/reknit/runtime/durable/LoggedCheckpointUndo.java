package dev.reknit.runtime.durable;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.Objects;

/** Of a checkpoint in the log that was written within calls that go on: it is no good any more if one of them is taken back. */
final class LoggedCheckpointUndo extends Undo {
    private static final Undo INSTANCE = new LoggedCheckpointUndo();

    private LoggedCheckpointUndo() {}

    /**
     * Notes one that the innermost scope has written.
     *
     * @param durable not its state: another replica may have its place by the time this is taken back
     */
    static void note(UndoLog log, DurableObject durable, long position) {
        log.begin(1, 2);
        log.put(durable);
        log.put(position);
        log.put((long) log.depth());
        log.end(INSTANCE);
    }

    @Override
    protected void undo(UndoLog log) {
        long depth = log.takeNumber();
        long position = log.takeNumber();
        DurableObject durable = (DurableObject) Objects.requireNonNull(log.takeReference());
        if (log.depth() < depth) {
            durable.unsaved().takenBack(position);
        }
    }

    @Override
    protected boolean isAboutState() {
        return false;
    }

    @Override
    public String toString() {
        return "a checkpoint in the log";
    }
}
