package dev.reknit.runtime.state;

import dev.reknit.Checkpointed;
import java.lang.invoke.MethodHandles;
import org.jspecify.annotations.Nullable;

/** A hand-written equivalent of a woven class in which no field needs copying. */
final class Plain implements Tracked {
    static final CheckpointGate GATE = CheckpointGate.create(MethodHandles.lookup(), "call", "()V");
    private static final String reknit$copied = "";

    private transient long reknit$stamp;
    private transient volatile @Nullable InstanceLock reknit$lock;

    private int number;

    @Checkpointed
    void call() {}

    int number() {
        return number;
    }

    void number(int value) {
        UndoLog log = UndoLog.current();
        if (log != null && !log.isSaved(reknit$stamp)) {
            log.beginEntry(1, 3);
            log.put((long) number);
            log.endEntry(this, 1, reknit$stamp);
            reknit$stamp = log.epoch();
        }
        number = value;
    }

    @Override
    public void reknit$undo(int level, long stamp, UndoLog log) {
        reknit$stamp = stamp;
        number = (int) log.takeNumber();
    }

    @Override
    public void reknit$reach(UndoLog log) {}

    @Override
    public @Nullable InstanceLock reknit$lock() {
        return reknit$lock;
    }

    @Override
    public void reknit$lock(@Nullable InstanceLock lock) {
        reknit$lock = lock;
    }
}
