package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/** An object with a mark and write barriers, as the weaver would write it. */
@SuppressWarnings("MemberName") // The names match those of woven code.
final class Thing implements Tracked, Saveable, Marked {
    private static final String reknit$copied = "";
    private static final String reknit$state = "dev.reknit.Thing\n~any Ljava/lang/Object;";

    private transient long reknit$mark;

    private @Nullable Object any;

    Thing(@Nullable Object any) {
        this.any = any;
    }

    Thing(StateReader from) {}

    @Nullable
    Object any() {
        return any;
    }

    void any(@Nullable Object now) {
        any = now;
        if (reknit$mark < 0) {
            ChangeTracker.written(this);
        }
    }

    /** Simulates a write that races with the start of watching, so that the change tracker is not notified. */
    void anyUnseen(@Nullable Object now) {
        any = now;
    }

    @Override
    public long reknit$mark() {
        return reknit$mark;
    }

    @Override
    public void reknit$mark(long mark) {
        reknit$mark = mark;
    }

    @Override
    public void reknit$undo(int level, long stamp, UndoLog log) {}

    @Override
    public void reknit$reach(UndoLog log) {}

    @Override
    public @Nullable InstanceLock reknit$lock() {
        return null;
    }

    @Override
    public void reknit$lock(@Nullable InstanceLock lock) {}

    @Override
    public void reknit$saveFinal(StateWriter to) {}

    @Override
    public void reknit$save(StateWriter to) {
        to.putReference(any);
    }

    @Override
    public void reknit$load(StateReader from) {
        any = from.takeReference();
    }

    @Override
    public void reknit$refill(StateReader from) {}
}
