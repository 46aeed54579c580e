package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A checkpoint can be read after fields were added, removed or widened. Each pair of classes stands for two versions of
 * one class: they have the same stored name, and name each other as former names.
 */
public class FieldEvolutionTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "counter")
    @FormerNames("dev.reknit.runtime.durable.lifecycle.FieldEvolutionTest$After")
    static final class Before {
        long count = 7;
        StringBuilder old = new StringBuilder("kept");
    }

    @Checkpointed(name = "counter")
    @FormerNames("dev.reknit.runtime.durable.lifecycle.FieldEvolutionTest$Before")
    static final class After {
        private int limit = 10;
        private long count = 1;
        private List<String> names = new ArrayList<>(List.of("first"));
        private double ratio = 0.5;
        private String name = "unnamed";

        @Override
        public String toString() {
            return limit + " " + count + " " + names + " " + ratio + " " + name;
        }
    }

    @Checkpointed(name = "names")
    @FormerNames("dev.reknit.runtime.durable.lifecycle.FieldEvolutionTest$ByLong")
    static final class ByInteger {
        private final Map<Integer, String> names = new HashMap<>();
        private Map<Integer, String> others = new HashMap<>();

        @Journaled
        void name(int number, String name) {
            names.put(number, name);
            others = new HashMap<>(names);
        }
    }

    @Checkpointed(name = "names")
    @FormerNames("dev.reknit.runtime.durable.lifecycle.FieldEvolutionTest$ByInteger")
    static final class ByLong {
        private final Map<Long, String> names = new HashMap<>();
        private Map<Long, String> others = new HashMap<>();
    }

    @Test
    void keysOfAMap_areWidenedWithItsTypeArgument() {
        try (World before = new World(disk)) {
            ByInteger old = new ByInteger();
            old.name(7, "ann");
            assertThat(old.others).containsOnlyKeys(7);
            Checkpoints.checkpoint(old);
        }
        try (World later = new World(disk)) {
            ByLong wide = new ByLong();
            assertThat(wide.names).containsExactly(Map.entry(7L, "ann"));
            assertThat(wide.others.get(7L)).isEqualTo("ann");
        }
    }

    private World withoutOld() {
        World world = new World(disk);
        world.environment().configuration().set("reknit.store.default.acceptLoss", Before.class.getName() + ".old");
        return world;
    }

    @Test
    void newFields_keepTheirConstructorValues() {
        World before = new World(disk);
        Checkpoints.checkpoint(new Before());
        before.crash(disk, 0);
        World later = withoutOld();
        After after = new After();
        assertThat(after).hasToString("10 7 [first] 0.5 unnamed");
        assertThat(later.events(RecoveryEvent.UnknownFields.class))
                .extracting(RecoveryEvent.UnknownFields::fields)
                .containsExactly(Before.class.getName() + ".old");
        after.limit = 11;
        Checkpoints.checkpoint(after);
        later.crash(disk, 0);
        try (World last = new World(disk)) {
            assertThat(new After()).hasToString("11 7 [first] 0.5 unnamed");
        }
    }

    @Test
    public void fieldThatComesBack_hasWhatItHad() {
        World before = new World(disk);
        Checkpoints.checkpoint(new Before());
        before.crash(disk, 0);
        World without = withoutOld();
        Checkpoints.checkpoint(new After());
        without.crash(disk, 0);
        try (World back = new World(disk)) {
            assertThat(new Before().old).hasToString("kept");
        }
    }
}
