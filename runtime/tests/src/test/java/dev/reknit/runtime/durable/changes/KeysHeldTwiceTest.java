package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A table holds a key twice if that was changed in place and inserted again. A removal then leaves one entry. */
class KeysHeldTwiceTest {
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
    }

    @Checkpointed(name = "hall", journal = JournalMode.EFFECTS)
    static final class Hall {
        private final Seat seat = new Seat(1);
        private final Map<Seat, String> guests = new HashMap<>();
        private final Set<Seat> taken = new HashSet<>();

        @Journaled
        void fill() {
            for (int number = 100; number < 200; number++) {
                guests.put(new Seat(number), "other");
                taken.add(new Seat(number));
            }
        }

        @Journaled
        void book(String guest) {
            guests.put(seat, guest);
            taken.add(seat);
        }

        @Journaled
        void cancel() {
            guests.remove(seat);
            taken.remove(seat);
        }

        @Journaled
        void renumber(int number) {
            seat.number = number;
        }
    }

    @Test
    void removalOfOneEntry_keepsTheOtherAfterACrash() {
        SimulatedDisk disk = new SimulatedDisk();
        World before = new World(disk);
        Hall hall = new Hall();
        hall.fill();
        hall.book("ann");
        hall.renumber(2);
        hall.book("bob");
        hall.cancel();
        assertThat(hall.guests).hasSize(101).containsValue("ann");
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            Hall recovered = new Hall();
            assertThat(recovered.guests).hasSize(101).containsEntry(new Seat(2), "ann");
            assertThat(recovered.taken).hasSize(101).contains(new Seat(2));
        }
    }
}
