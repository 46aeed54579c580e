package dev.reknit.runtime.durable.exhaustion;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import java.util.HashMap;
import java.util.Map;

/** A durable object with one method for each way in which a call can end. Each counts a visit in two places. */
@Checkpointed(name = "visits", recoverFinals = true)
final class Visits {
    enum Kind {
        SYNC,
        ASYNC,
        NOT_JOURNALED,
        ATOMIC
    }

    @Key
    private final String key;

    private final Map<Integer, Long> byPage = new HashMap<>();
    private long count;

    Visits(String key) {
        this.key = key;
    }

    /** Counts a visit, and then runs a task within the same call. */
    static void visit(Visits visits, Kind kind, Runnable then) {
        switch (kind) {
            case SYNC -> visits.sync(then);
            case ASYNC -> visits.async(then);
            case NOT_JOURNALED -> visits.notJournaled(then);
            case ATOMIC -> visits.atomic(then);
        }
    }

    @Journaled
    void sync(Runnable then) {
        add(then);
    }

    @Journaled(durability = Durability.ASYNC)
    void async(Runnable then) {
        add(then);
    }

    @Checkpointed
    void notJournaled(Runnable then) {
        add(then);
    }

    @Atomic
    void atomic(Runnable then) {
        sync(then);
    }

    private void add(Runnable then) {
        byPage.merge((int) (count++ % 8), 1L, Long::sum);
        then.run();
    }

    long count() {
        return count;
    }

    long sumOfPages() {
        return byPage.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns whether this thread still has the object's lock, a scope or a transaction. */
    static boolean isLeftOpen(Object object) {
        return InstanceLock.of(object).isHeldByCurrentThread() || !UndoLog.isOutside() || HeldLocks.current() != null;
    }
}
