package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.checkpoint.LostCheckpointsTest.Loss;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An object with command logging has a call that was rolled back after it was logged, and later loses a checkpoint.
 * Recovery can replay commands across that loss, but must fail if the changes of a commit build on the checkpoint.
 */
class GapAfterRollbackTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    @Checkpointed(name = "ledger", keep = 3, journal = JournalMode.CALLS)
    static final class Ledger {
        private final List<String> lines = new ArrayList<>(List.of("x".repeat(5_000)));
        private int total;

        @Journaled
        void add(int amount) {
            total += amount;
        }

        @Atomic
        void addAtomically(int amount) {
            total += amount;
        }

        @Atomic
        int count() {
            return lines.size();
        }
    }

    static final class Clerk {
        @Checkpointed
        void addAndFail(Ledger ledger) {
            ledger.add(1_000);
            throw new ArithmeticException();
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void commitOnALostCheckpoint_failsRecovery(Loss loss) {
        checkpointedAfterRollback().addAtomically(100);
        crashWith(loss);

        assertThatThrownBy(Ledger::new)
                .isInstanceOf(StateRecoveryException.class)
                .hasMessageContaining("skipEntries");
    }

    @Test
    void commitOnAnIntactCheckpoint_isRecovered() {
        checkpointedAfterRollback().addAtomically(100);
        world.crash(disk, 0);
        world = new World(disk);

        assertThat(new Ledger().total).isEqualTo(111);
    }

    @Test
    void commandsAfterALostCheckpoint_areReplayed_despiteAnAtomicRead() {
        Ledger ledger = checkpointedAfterRollback();
        ledger.add(100);
        assertThat(ledger.count()).isOne();
        crashWith(Loss.FILE_MISSING);

        assertThat(new Ledger().total).isEqualTo(111);
    }

    private Ledger checkpointedAfterRollback() {
        Ledger ledger = new Ledger();
        ledger.add(1);
        Checkpoints.checkpoint(ledger);
        assertThatThrownBy(() -> new Clerk().addAndFail(ledger)).isInstanceOf(ArithmeticException.class);
        ledger.add(10);
        Checkpoints.checkpoint(ledger);
        world.crash(disk, 0);
        world = new World(disk);
        return new Ledger();
    }

    private void crashWith(Loss loss) {
        world.crash(disk, 0);
        String newest = disk.files().keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        loss.befall(disk, newest);
        world = new World(disk);
    }
}
