package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A collection whose edits lead back to earlier contents gets the same revision number again after a reload. */
class RevisitedContentsTest {
    @Checkpointed
    static final class Rota {
        private final List<String> names = new ArrayList<>();

        @Journaled
        void fill() {
            for (int i = 0; i < 200; i++) {
                names.add("name " + i);
            }
        }

        @Journaled
        void replace(int index, String name) {
            names.remove(index);
            names.add(index, name);
        }
    }

    @Test
    void editAfterOneWithoutEffectAndAReload_isRecovered() {
        SimulatedDisk disk = new SimulatedDisk();
        World world = new World(disk);
        Rota rota = new Rota();
        rota.fill();
        rota.replace(7, "name 7");
        world.crash(disk, 0);

        world = new World(disk);
        new Rota().replace(9, "ann");
        world.crash(disk, 0);

        try (World last = new World(disk)) {
            assertThat(new Rota().names.get(9)).isEqualTo("ann");
        }
    }
}
