package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.scenario.Garbage;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Untracked parts are changed outside of calls, and neither a call nor a checkpoint follows.
 *
 * <p>A comparison in the background, or the shutdown, must still find and save the change.
 */
@Tag("integration")
class LeftAloneTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.manual();

    record Day(int[] shifts) {}

    record Week(Day monday) {}

    static final class Note {
        public int stars;
    }

    @Checkpointed(name = "roster")
    static class Roster {
        private final int[] hours = new int[2];
        private final Date seen = new Date(0);
        private final Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        private final List<int[]> rows = new ArrayList<>();
        private Optional<Week> week = Optional.of(new Week(new Day(new int[1])));
        private Note note = new Note();

        @Journaled
        void keepRow(int[] row) {
            rows.add(row);
        }

        Optional<Week> week() {
            return week;
        }

        Note note() {
            return note;
        }

        @Journaled
        int[] addRow() {
            int[] row = new int[1];
            rows.add(row);
            return row;
        }

        @Checkpointed
        int[] guardedHours() {
            return hours;
        }

        @Atomic
        int[] atomicHours() {
            return hours;
        }

        int[] hours() {
            return hours;
        }

        void work() {
            hours[0]++;
        }

        Date seen() {
            return seen;
        }

        Set<DayOfWeek> days() {
            return days;
        }

        List<int[]> rows() {
            return rows;
        }

        String state() {
            return Arrays.toString(hours) + " " + seen.getTime() + " " + days + " "
                    + Arrays.deepToString(rows.toArray()) + " "
                    + week.orElseThrow().monday().shifts()[0] + note.stars;
        }
    }

    @Checkpointed(name = "timed", interval = 5)
    static final class Timed extends Roster {}

    /** A way to change an untracked part, with the {@code state()} that results. */
    enum Change {
        ARRAY("[0, 8] 0 [] [] 00"),
        OF_GUARDED_CALL("[0, 9] 0 [] [] 00"),
        OF_ATOMIC_CALL("[0, 2] 0 [] [] 00"),
        DATE("[0, 0] 7 [] [] 00"),
        SET("[0, 0] 0 [FRIDAY] [] 00"),
        RETURNED("[0, 0] 0 [] [[3]] 00"),
        GIVEN("[0, 0] 0 [] [[4]] 00"),
        IN_RECORDS("[0, 0] 0 [] [] 50"),
        PUBLIC_FIELD("[0, 0] 0 [] [] 06");

        private final String right;

        Change(String right) {
            this.right = right;
        }

        /** Returns the expected state. Querying the roster would be a call. */
        String on(Roster roster) {
            switch (this) {
                case ARRAY -> roster.hours()[1] = 8;
                case OF_GUARDED_CALL -> roster.guardedHours()[1] = 9;
                case OF_ATOMIC_CALL -> roster.atomicHours()[1] = 2;
                case DATE -> roster.seen().setTime(7);
                case SET -> roster.days().add(DayOfWeek.FRIDAY);
                case RETURNED -> roster.addRow()[0] = 3;
                case GIVEN -> {
                    int[] row = new int[1];
                    roster.keepRow(row);
                    row[0] = 4;
                }
                case IN_RECORDS -> roster.week().orElseThrow().monday().shifts()[0] = 5;
                case PUBLIC_FIELD -> roster.note().stars = 6;
            }
            return right;
        }
    }

    /** Advances the time second by second, and lets the store's thread finish its work each time. */
    private void pass(int seconds, DurableStore store) {
        for (int i = 0; i < seconds; i++) {
            time.advance(Duration.ofSeconds(1));
            for (int tasks = 0; tasks < 3; tasks++) {
                store.submit(() -> {}).join();
            }
        }
    }

    private static DurableStore storeOf(Object durable) {
        return DurableObject.of(durable).store();
    }

    private World world() {
        return new World(World.open(disk.open()), time);
    }

    @ParameterizedTest
    @EnumSource
    void change_isDurableAfterTwoSeconds(Change change) {
        World world = world();
        Roster roster = new Roster();
        Checkpoints.checkpoint(roster);
        pass(1, storeOf(roster));
        String right = change.on(roster);
        pass(2, storeOf(roster));
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            assertThat(new Roster().state()).isEqualTo(right);
        }
    }

    @Test
    void guardedCallThatOnlyCopiesParts_succeedsAfterTheRelease() {
        try (World ignored = world()) {
            Roster roster = new Roster();
            roster.addRow();
            Checkpoints.release(roster);

            assertThat(roster.guardedHours()).containsExactly(0, 0);
            assertThatThrownBy(roster::work).hasMessageContaining("was released");
            assertThat(roster.hours()).containsExactly(0, 0);
        }
    }

    @ParameterizedTest
    @EnumSource
    void change_startsTheInterval(Change change) {
        World world = world();
        Roster roster = new Timed();
        String right = change.on(roster);
        pass(7, storeOf(roster));
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            assertThat(new Timed().state()).isEqualTo(right);
        }
    }

    @ParameterizedTest
    @EnumSource
    void unreferencedChangedObject_isSavedAtShutdown(Change change) {
        String right;
        try (World ignored = world()) {
            right = change.on(new Roster());
            System.gc();
        }
        try (World ignored = world()) {
            assertThat(new Roster().state()).isEqualTo(right);
        }
    }

    @ParameterizedTest
    @EnumSource
    void nextObjectWithTheSameKey_hasTheChange(Change change) {
        System.gc(); // The garbage of other tests could fill the heap so that no collection is requested.
        try (World ignored = world()) {
            String right = change.on(new Roster());
            assertThat(new Roster().state()).isEqualTo(right);
        }
    }

    @Test
    void changeRightAfterTheFirstComparison_isFoundByTheSecond() {
        World world = world();
        Roster roster = new Roster();
        int[] hours = roster.hours();
        pass(2, storeOf(roster));
        hours[0] = 1;
        pass(2, storeOf(roster));
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            assertThat(new Roster().hours()).containsExactly(1, 0);
        }
    }

    @Test
    void manyPartsChangedLater_areAllDurableAfterTheNextCall() {
        World world = world();
        Roster roster = new Roster();
        for (int i = 0; i < 200; i++) {
            int[] unused = roster.addRow();
        }
        Checkpoints.checkpoint(roster);
        List<int[]> rows = List.copyOf(roster.rows());
        pass(10, storeOf(roster));
        rows.forEach(each -> each[0] = 5);
        int[] unused = roster.addRow();
        String right = roster.state();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = world()) {
            assertThat(new Roster().state()).isEqualTo(right);
        }
    }

    /** Encoding or comparing a list reads its elements, which could trigger another comparison. */
    @Test
    void comparisons_eventuallyStop() {
        try (World world = world()) {
            Roster roster = new Roster();
            roster.addRow()[0] = 1;
            pass(10, storeOf(roster));
            assertThat(world.events(CheckpointEvent.Written.class)).hasSize(1);
            assertThat(time.advanceToNext()).isFalse();
        }
    }

    static final class Leaf {
        private int size;
    }

    @Checkpointed(name = "plant")
    static final class Plant {
        private final Leaf leaf = new Leaf();

        @Journaled
        Leaf grow() {
            leaf.size++;
            return leaf;
        }
    }

    @Test
    void partChangedAfterItsOwnerIsGone_isReported() {
        try (World world = world()) {
            Plant plant = new Plant();
            Leaf leaf = plant.grow();
            WeakReference<Object> keeper = new WeakReference<>(
                    DurableObject.of(plant).unsaved().table().changeTracker());
            plant = null;
            Garbage.awaitCollected(keeper);
            leaf.size++;
            assertThat(world.events(StoreCode.CHANGE_AFTER_COLLECTION))
                    .anySatisfy(each -> assertThat(Events.values(each).get("where"))
                            .asString()
                            .endsWith("Leaf"));
        }
    }

    @Test
    void partChangedWhileItsOwnerIsReferenced_isSaved() {
        try (World world = world()) {
            Plant plant = new Plant();
            Leaf leaf = plant.grow();
            Garbage.awaitCollected(new WeakReference<>(new Object()));
            leaf.size++;
            Checkpoints.checkpoint(plant);
            assertThat(world.events(StoreCode.CHANGE_AFTER_COLLECTION)).isEmpty();
        }
        try (World world = world()) {
            assertThat(new Plant().leaf.size).isEqualTo(2);
        }
    }

    @Test
    void objectThatIsOnlyRead_isReleasedWithoutBeingSaved() {
        try (World world = world()) {
            Roster read = new Roster();
            assertThat(read.hours()).containsExactly(0, 0);
            DurableStore store = storeOf(read);
            WeakReference<Roster> roster = new WeakReference<>(read);
            read = null;
            pass(10, store);
            assertThat(world.events(CheckpointEvent.Written.class)).isEmpty();
            Garbage.awaitCollected(roster);
        }
    }
}
