package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.api.Test;

/** Journal entries that another version of the class has written. */
class JournalEvolutionTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    private static final String FIRST = "dev.reknit.runtime.durable.commands.JournalEvolutionTest$First";

    /** The members common to all versions of the class. */
    static class Sum {
        long value;
    }

    @Checkpointed(name = "sum", journal = JournalMode.CALLS)
    static final class First extends Sum {
        @Journaled
        void add(int amount) {
            value += amount;
        }
    }

    /** The method has a new name, a wider parameter, and an additional parameter. */
    @Checkpointed(name = "sum", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class Renamed extends Sum {
        @Journaled(name = "add")
        void increase(boolean doubly, long amount) {
            value += doubly ? 2 * amount : amount;
        }
    }

    /** The parameter has another name. */
    @Checkpointed(name = "sum", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class OtherName extends Sum {
        @Journaled
        void add(long quantity) {
            value += quantity;
        }
    }

    /** The parameter is removed, and two others are added. */
    @Checkpointed(name = "sum", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class OtherParameters extends Sum {
        @Journaled
        void add(int times, int quantity) {
            value += (long) times * quantity;
        }
    }

    /** The old method is removed, and the new one has a different meaning. */
    @Checkpointed(name = "sum", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class Changed extends Sum {
        @Journaled(version = 2)
        void add(int amount) {
            value -= amount;
        }
    }

    private World afterTwoCalls() {
        World world = new World(disk);
        First first = new First();
        first.add(3);
        first.add(4);
        return world;
    }

    /** Each checkpoint contains the object's own class, regardless of the weaver's list of state classes. */
    @Test
    void objectWithoutListedStateClasses_isRecoveredFromItsCheckpoint() {
        World before = new World(disk);
        WovenBefore first = new WovenBefore();
        first.add(3);
        Checkpoints.checkpoint(first);
        before.crash(disk, 0);
        try (World world = new World(disk)) {
            assertThat(new WovenBefore().value).isEqualTo(3);
        }
    }

    /** Replay repeats a call's changes to an untracked object, so no checkpoint is needed before the next call. */
    @Test
    void callThatChangesAnUntrackedObject_writesOneRecord() {
        try (World world = new World(disk)) {
            WovenBefore first = new WovenBefore();
            first.add(3);
            long position = Checkpoints.status(first).position();
            first.add(4);
            first.add(5);
            assertThat(Checkpoints.status(first).position()).isEqualTo(position + 2);
        }
    }

    @Test
    void renamedMethodWithOtherParameters_replaysOldEntries() {
        afterTwoCalls().crash(disk, 0);
        try (World world = new World(disk)) {
            Renamed renamed = new Renamed();
            assertThat(renamed.value).isEqualTo(7);
            renamed.increase(true, 1);
        }
        try (World world = new World(disk)) {
            assertThat(new Renamed().value).isEqualTo(9);
        }
    }

    @Test
    void renamedParameter_isMatchedByPosition() {
        afterTwoCalls().crash(disk, 0);
        try (World world = new World(disk)) {
            assertThat(new OtherName().value).isEqualTo(7);
        }
    }

    @Test
    void removedParameter_isReportedAndNothingIsLost() {
        afterTwoCalls().crash(disk, 0);
        try (World world = new World(disk)) {
            assertThatThrownBy(OtherParameters::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("OtherParameters.add(int,int) has no parameter amount")
                    .hasMessageContaining("@Journaled(version = 2)");
        }
        try (World world = new World(disk)) {
            assertThat(new OtherName().value).isEqualTo(7);
        }
    }

    @Test
    void removedMethod_failsRecoveryWithItsName() {
        afterTwoCalls().crash(disk, 0);
        try (World world = new World(disk)) {
            assertThatThrownBy(Changed::new)
                    .isInstanceOf(StateRecoveryException.class)
                    .hasMessageContaining("sum in store default cannot be recovered")
                    .hasMessageContaining("position")
                    .hasMessageContaining("\"add\" version 1")
                    .hasMessageContaining("no @Journaled method of the class");
            assertThat(new Stock("beside").total()).isZero();
        }
        try (World world = new World(disk)) {
            assertThat(new First().value).as("nothing was changed").isEqualTo(7);
        }
    }
}
