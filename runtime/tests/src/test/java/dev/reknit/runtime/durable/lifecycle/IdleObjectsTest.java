package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Comparator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * While an object is idle, others advance the journal, which is pruned past its checkpoint. The object is then used
 * again, and reconstructed in the same process.
 */
class IdleObjectsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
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

    /** The garbage of other tests could fill the heap so that no collection is requested. */
    @BeforeEach
    void emptyTheHeap() {
        System.gc();
    }

    /** Returns a purse with one cent, after the journal has been pruned past its checkpoint. */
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
    void objectReleasedAfterACallWithoutChanges_resumes() {
        World world = new World(store);
        Purse purse = idle();
        purse.add(0);
        Checkpoints.release(purse);
        assertGoesOnFrom(1, world);
    }

    @Test
    void objectDroppedAfterACall_resumes() {
        World world = new World(store);
        idle().add(2);
        assertGoesOnFrom(3, world);
    }

    @Test
    void objectReleasedIntoADamagedFile_resumesFromTheCheckpointInTheLog() {
        World world = new World(store);
        Purse purse = idle();
        purse.cents += 10;
        purse.add(2);
        Checkpoints.release(purse);
        damageNewestCheckpoint();
        assertGoesOnFrom(13, world);
        assertThat(world.events(CheckpointEvent.Damaged.class)).isNotEmpty();
    }

    private void damageNewestCheckpoint() {
        String newest = disk.files().keySet().stream()
                .filter(each -> each.endsWith(".snapshot"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
        byte[] bytes = disk.files().get(newest);
        bytes[bytes.length / 2] ^= 1;
        disk.put(newest, bytes);
    }
}
