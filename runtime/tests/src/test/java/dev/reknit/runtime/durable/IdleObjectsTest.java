package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** While an object is not used, others go on, and the log is cut off behind its checkpoint. Then it is used again, and made anew in the same process. */
class IdleObjectsTest {
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final FolderStore store = World.open(disk.open());

    @Checkpointed(name = "purse")
    static final class Purse {
        private long cents;

        @Journaled
        long add(long more) {
            if (more != 0) {
                cents += more;
            }
            return cents;
        }
    }

    /** With a heap full of the garbage of other tests, no collection would be asked for. */
    @BeforeEach
    void emptyTheHeap() {
        System.gc();
    }

    private Purse idle() {
        Purse idle = new Purse();
        idle.add(1);
        Checkpoints.checkpoint(idle);
        long position = Checkpoints.status(idle).position();
        Stock busy = new Stock("busy");
        for (int i = 0; i < 50; i++) {
            busy.add("bolt", 1);
            Checkpoints.checkpoint(busy);
        }
        assertThat(store.first()).isGreaterThan(position + 1);
        return idle;
    }

    private void assertGoesOnFrom(long cents, World world) {
        assertThat(new Purse().add(4)).isEqualTo(cents + 4);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Purse().add(8)).isEqualTo(cents + 12);
        }
    }

    @Test
    void releasedAfterACallThatChangesNothing_goesOn() {
        World world = new World(store);
        Purse purse = idle();
        purse.add(0);
        Checkpoints.release(purse);
        assertGoesOnFrom(1, world);
    }

    @Test
    void letGoAfterACall_goesOn() {
        World world = new World(store);
        idle().add(2);
        assertGoesOnFrom(3, world);
    }

    @Test
    void letGoAfterACheckpointInTheLog_goesOn() {
        World world = new World(store);
        changeAndCall(idle());
        assertGoesOnFrom(13, world);
    }

    private static void changeAndCall(Purse purse) {
        purse.cents += 10;
        purse.add(2);
    }
}
