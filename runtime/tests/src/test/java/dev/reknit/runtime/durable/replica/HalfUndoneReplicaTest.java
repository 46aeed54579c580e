package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Redundant;
import dev.reknit.Standby;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rollback of the primary fails once, or every time. */
class HalfUndoneReplicaTest {
    private static int failuresLeft;

    @Checkpointed
    @Redundant(replicas = 2, standby = Standby.HOT)
    static class Counter {
        private int count;

        @Journaled
        void add(int amount) {
            count += amount;
            if (failuresLeft > 0) {
                UndoLog log = UndoLog.current();
                log.beginEntry(0, 0);
                log.endEntry(new FailingUndo());
                throw new IllegalStateException("declined");
            }
        }

        int count() {
            return count;
        }
    }

    private static final class FailingUndo extends Undo {
        @Override
        protected void undo(UndoLog log) {
            if (failuresLeft-- > 0) {
                throw new OutOfMemoryError("injected");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Integer.MAX_VALUE})
    void onlyCallsThatReturn_areStored(int failures) {
        SimulatedDisk disk = new SimulatedDisk();
        int expected = 1;
        try (World world = new World(disk)) {
            Counter counter = new Counter();
            counter.add(1);
            failuresLeft = failures;
            expected += catchThrowable(() -> counter.add(10)) == null ? 10 : 0;
            failuresLeft = 0;
            boolean isUsable = catchThrowable(() -> counter.add(100)) == null;
            expected += isUsable ? 100 : 0;
            assertThat(isUsable).isEqualTo(failures == 1);
        }
        try (World next = new World(disk)) {
            assertThat(new Counter().count()).isEqualTo(expected);
        }
    }
}
