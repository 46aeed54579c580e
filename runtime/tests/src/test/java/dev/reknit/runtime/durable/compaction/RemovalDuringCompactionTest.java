package dev.reknit.runtime.durable.compaction;

import static dev.reknit.runtime.durable.compaction.CompactionScenario.compact;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.Trolley;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Neither a concurrent nor a failed compaction brings a removed object back. */
class RemovalDuringCompactionTest {
    private SimulatedDisk disk = new SimulatedDisk();
    private World world = open();

    private World open() {
        return new World(World.open(disk.open()), VirtualTime.manual());
    }

    private void crash() {
        world.crash(disk, 0);
        world = open();
    }

    @AfterEach
    void close() {
        world.close();
    }

    private static Notebook notebook() {
        return Checkpoints.get(Notebook.Commands.class, "ann");
    }

    @Test
    void removalWhileTheEntryIsRead_freesTheKey() {
        notebook().add(1);
        crash();
        Trolley.of("bob").count();
        compact();
        StoreIndex index =
                Durables.of(world.environment()).known(Stores.DEFAULT).contents();
        Packs packs = index.leases().current();

        ObjectSource unused = index.source(
                new Identity("Commands", "ann"),
                packs,
                identity -> {
                    Checkpoints.remove(Notebook.Commands.class, "ann");
                    return packs.entry(identity);
                },
                null);

        assertThat(Checkpoints.keys(Notebook.Commands.class)).isEmpty();
        notebook().add(2);
        compact();
        crash();
        assertThat(notebook().numbers()).containsExactly(2);
    }

    @Test
    @Tag("integration")
    void fullDiskAtEachOperation_leavesNoPackThatOutlivesADeletion() {
        int survived = 0;
        for (int operation = 1; operation < 16; operation++) {
            world.close();
            disk = new SimulatedDisk();
            world = open();
            Trolley.of("ann").add("tea");
            Trolley.of("bob").add("milk");
            disk.failAt(disk.operations() + operation, Fault.ENOSPC);
            boolean compacted = succeeds(CompactionScenario::compact);
            boolean deleted = succeeds(() -> Checkpoints.delete(Trolley.class, "ann"));
            crash();

            assertThat(Trolley.of("bob").articles()).containsExactly("milk");
            if (deleted) {
                assertThat(Checkpoints.keys(Trolley.class)).containsExactly("bob");
                survived += compacted ? 0 : 1;
            }
        }
        assertThat(survived).isPositive();
    }

    private static boolean succeeds(Runnable task) {
        try {
            task.run();
            return true;
        } catch (StoreException full) {
            return false;
        }
    }
}
