package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each thread finds its own undo log inside a scope and none outside, although threads share the lookup table. */
@Timeout(60)
class ScopeSlotTest {
    /** More threads than slots, so that many share a slot with threads inside or outside of scopes. */
    private static final int THREADS = 1_500;

    @Test
    @Tag("integration")
    void manyThreads_eachFindsItsOwnLogOrNone() throws Exception {
        CyclicBarrier all = new CyclicBarrier(THREADS);
        List<FutureTask<Boolean>> tasks = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
            boolean scoped = i % 3 != 0;
            tasks.add(started(() -> findsItsOwn(all, scoped)));
        }
        for (FutureTask<Boolean> each : tasks) {
            assertThat(each.get()).isTrue();
        }
    }

    private static FutureTask<Boolean> started(Callable<Boolean> task) {
        FutureTask<Boolean> future = new FutureTask<>(task);
        new Thread(null, future, "slot", 256 << 10).start();
        return future;
    }

    private static boolean findsItsOwn(CyclicBarrier all, boolean scoped) throws Exception {
        all.await();
        boolean right = UndoLog.current() == null;
        for (int i = 0; i < 3; i++) {
            if (scoped) {
                Woven object = new Woven();
                Scope scope = Woven.GATE.open(object, null);
                all.await();
                right &= UndoLog.current() == UndoLog.ofThread() && UndoLog.current() == scope.log();
                all.await();
                scope.succeeded();
            } else {
                all.await();
                right &= staysWithoutLog();
                all.await();
            }
            right &= staysWithoutLog();
        }
        return right;
    }

    /** Queries the log often enough for the flag to be cleared, if that is permitted. */
    private static boolean staysWithoutLog() {
        boolean without = true;
        for (int i = 0; i < 2 * ScopeSlot.MAX_WAIT; i++) {
            without &= UndoLog.current() == null;
        }
        return without;
    }

    @Test
    void detachedTask_seesOnlyItsOwnScopes_andTheOuterScopeResumes() {
        Woven object = new Woven();
        Scope scope = Woven.GATE.open(object, null);
        UndoLog log = scope.log();
        List<Object> seen = new ArrayList<>();
        UndoLog.apart(() -> {
            seen.add(UndoLog.current());
            Scope inner = Woven.GATE.open(new Woven(), null);
            seen.add(UndoLog.current() == inner.log() && inner.log() != log);
            inner.succeeded();
            seen.add(staysWithoutLog());
        });
        assertThat(seen).containsExactly(null, true, true);
        assertThat(UndoLog.current()).isSameAs(log);
        scope.succeeded();
        assertThat(UndoLog.current()).isNull();
    }
}
