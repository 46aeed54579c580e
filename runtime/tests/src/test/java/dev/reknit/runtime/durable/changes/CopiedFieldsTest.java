package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Divergence of calls that write untracked fields, whose objects are therefore copied. Public fields are untracked in
 * every weaving mode.
 */
class CopiedFieldsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** An external value, which the journal does not record. It is 100 in the original call. */
    private static final ThreadLocal<Integer> READING = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Written {
        NUMBER,
        FRACTION,
        TRUTH,
        TEXT,
        RECORD,
        NEW_OBJECT,
        FIELD_OF_A_PART,
        ONLY_AT_FIRST,
        ONLY_WHEN_RUN_AGAIN
    }

    record Row(String name, int number) {}

    public static class Seat {
        public int price;
    }

    @Checkpointed(name = "hall", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    public static class Hall {
        public static final String NOBODY = "nobody";

        public long sold;
        public double share;
        public boolean isOpen;
        public String owner = NOBODY;
        public Row row = new Row("a", 1);
        public @Nullable Seat best;
        public volatile int visitors;
        private final List<Seat> seats = Stream.of(new Seat()).collect(Collectors.toList());

        @Journaled
        void write(Written what) {
            int now = READING.get();
            switch (what) {
                case NUMBER -> sold += now;
                case FRACTION -> share = now / 8.0;
                case TRUTH -> isOpen = now == 100;
                case TEXT -> owner = "guest " + now;
                case RECORD -> row = new Row("a", now);
                case NEW_OBJECT -> best = seat(now);
                case FIELD_OF_A_PART -> seats.get(0).price = now;
                case ONLY_AT_FIRST -> sold += now == 100 ? 1 : 0;
                case ONLY_WHEN_RUN_AGAIN -> sold += now == 100 ? 0 : 1;
            }
        }

        @Journaled
        void giveBack() {
            owner = NOBODY;
        }

        @Journaled
        void countVisitors() {
            visitors = READING.get();
        }

        private static Seat seat(int price) {
            Seat seat = new Seat();
            seat.price = price;
            return seat;
        }
    }

    /**
     * Its list is copied with all elements at first. After recovery it is tracked, and copies only the elements that it
     * returns.
     */
    @Checkpointed(name = "annex", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Annex {
        private final Wing wing = new Wing();

        @Journaled
        void addSeat() {
            wing.seats.add(new Seat());
            wing.seats.get(wing.seats.size() - 1).price = 7;
        }
    }

    static final class Wing {
        private List<Seat> seats = Stream.of(new Seat()).collect(Collectors.toList());

        void renew() {
            seats = Stream.of(new Seat()).collect(Collectors.toList());
        }
    }

    @ParameterizedTest
    @EnumSource
    void differentValue_diverges(Written what) {
        crashAfter(hall -> hall.write(what));

        assertThat(divergedAt(100)).isEmpty();
        assertThat(divergedAt(101)).containsExactly("Hall.write(Written)");
    }

    @Test
    void valueThatWasIdenticalAndIsNowOnlyEqual_doesNotDiverge() {
        crashAfter(Hall::giveBack);

        assertThat(divergedAt(100)).isEmpty();
    }

    @Test
    void volatileField_isNotCompared() {
        crashAfter(Hall::countVisitors);

        assertThat(divergedAt(101)).isEmpty();
    }

    @Test
    void newObjectThatOnlyOneProcessCopies_doesNotDiverge() {
        World world = new World(disk);
        Annex annex = new Annex();
        annex.wing.renew();
        Checkpoints.checkpoint(annex);
        annex.addSeat();
        world.crash(disk, NOTHING_UNSAFE_KEPT);

        assertThat(World.diverging(disk, Annex::new)).isEmpty();
    }

    private void crashAfter(Consumer<Hall> call) {
        World world = new World(disk);
        READING.set(100);
        call.accept(new Hall());
        world.crash(disk, NOTHING_UNSAFE_KEPT);
    }

    /** Recovers with the given external value, and returns the methods whose replay diverges. */
    private List<String> divergedAt(int reading) {
        READING.set(reading);
        return World.diverging(disk, Hall::new);
    }
}
