package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A key whose hash code has changed in place no longer leads to its entry, which an iterator still reaches. */
class KeysChangedInPlaceTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    static final class Seat {
        private int number;

        Seat(int number) {
            this.number = number;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Seat that && number == that.number;
        }

        @Override
        public int hashCode() {
            return number;
        }

        @Override
        public String toString() {
            return "seat " + number;
        }
    }

    @Checkpointed(name = "hall", journal = JournalMode.EFFECTS)
    static final class Hall {
        private final Seat seat = new Seat(1);
        private final Map<Seat, String> guests = new LinkedHashMap<>();
        private final Set<Seat> taken = new LinkedHashSet<>();

        @Journaled
        void book(int from, int to) {
            for (int number = from; number < to; number++) {
                guests.put(new Seat(number), "other");
                taken.add(new Seat(number));
            }
        }

        @Journaled
        void bookSeat(String guest) {
            guests.put(seat, guest);
            taken.add(seat);
        }

        @Journaled
        void renumber(int number) {
            seat.number = number;
        }

        @Journaled
        void cancelSeat() {
            guests.keySet().removeIf(each -> each == seat);
            taken.removeIf(each -> each == seat);
        }

        /** Inserts a key that equals a present one only after the map has looked for it. */
        @Journaled
        void bookSeatAs(int number) {
            guests.computeIfAbsent(seat, same -> {
                same.number = number;
                return "other";
            });
        }

        @Journaled
        void cancel(int number) {
            guests.remove(new Seat(number));
            taken.remove(new Seat(number));
        }
    }

    @Test
    void removalByIterator_leavesNoEntryBehind() {
        afterCrash(
                hall -> {
                    hall.bookSeat("ann");
                    hall.renumber(2);
                    hall.cancelSeat();
                    hall.book(200, 201);
                    hall.book(201, 202);
                },
                recovered -> {
                    assertThat(recovered.guests).hasSize(102).doesNotContainValue("ann");
                    assertThat(recovered.taken).hasSize(102).endsWith(new Seat(200), new Seat(201));
                });
    }

    @Test
    void removalByIterator_keepsTheEntryOfAnEqualKey() {
        try (World ignored = new World(new SimulatedDisk())) {
            Hall hall = new Hall();
            hall.book(100, 102);
            hall.bookSeat("ann");
            hall.renumber(100);
            hall.cancelSeat();
            assertThat(hall.guests.get(new Seat(100))).isEqualTo("other");
            assertThat(hall.taken.contains(new Seat(100))).isTrue();

            hall.renumber(1);
            assertThat(hall.guests.get(new Seat(1))).isNull();
            assertThat(hall.taken.contains(new Seat(1))).isFalse();
        }
    }

    /** The key becomes equal to another, so one of the two entries is lost. */
    @Test
    void keyThatChangesWhileItIsInserted_shiftsNoLaterEdit() {
        afterCrash(
                /* acceptedLoss= */ "hall",
                hall -> {
                    hall.bookSeatAs(100);
                    hall.book(200, 201);
                    hall.book(201, 202);
                    hall.cancel(201);
                    hall.book(202, 203);
                },
                recovered -> assertThat(recovered.guests.keySet())
                        .hasSize(102)
                        .endsWith(new Seat(199), new Seat(200), new Seat(202)));
    }

    /** Changes a hall that has the seats from 100 to 199, and checks it after a crash. */
    private static void afterCrash(Consumer<Hall> change, Consumer<Hall> check) {
        afterCrash(/* acceptedLoss= */ "none", change, check);
    }

    private static void afterCrash(String acceptedLoss, Consumer<Hall> change, Consumer<Hall> check) {
        SimulatedDisk disk = new SimulatedDisk();
        World before = new World(disk);
        Hall hall = new Hall();
        hall.book(100, 200);
        change.accept(hall);
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World after = new World(disk)) {
            after.environment().configuration().set("reknit.store.default.acceptLoss", acceptedLoss);
            check.accept(new Hall());
        }
    }
}
