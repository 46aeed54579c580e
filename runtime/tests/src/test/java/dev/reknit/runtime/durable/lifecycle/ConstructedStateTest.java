package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The next process may pass different constructor arguments. The saved state takes their place. */
@Timeout(30)
class ConstructedStateTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed
    static final class Account {
        @Key
        private final String owner;

        private final List<Object> notes = new ArrayList<>();
        private UUID id = UUID.randomUUID();
        private long cents;

        @Ephemeral
        private Clock clock = Clock.systemUTC();

        Account(String owner, long opening, Object note) {
            this.owner = owner;
            notes.add(note);
            add(opening);
        }

        @Journaled
        void add(long more) {
            cents += more;
        }

        @Journaled
        void stamp() {
            InstantSource source = clock;
            notes.addAll(List.of(
                    clock.millis(),
                    clock.instant(),
                    Instant.now(clock),
                    LocalDateTime.now(clock),
                    source.instant(),
                    source.millis()));
        }

        Object giveAway() {
            return notes.remove(0);
        }

        String state() {
            return id + " " + cents + " " + notes;
        }
    }

    @Checkpointed(recoverFinals = true)
    static final class Ticket {
        private final UUID id = UUID.randomUUID();
        private final int seat;
        private final String hall;
        private Note note = new Note();

        Ticket(int seat, String hall) {
            this.seat = seat;
            this.hall = hall;
        }

        @Journaled
        void punch() {
            note.count++;
        }
    }

    static final class Note {
        private int count;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void crashBeforeTheFirstCheckpoint_keepsWhatTheConstructorSet(long opening) {
        World world = new World(disk);
        Account account = new Account("ann", opening, "first");
        account.add(5);
        world.crash(disk, 0);

        try (World next = new World(disk)) {
            assertThat(new Account("ann", 7, "second").state()).isEqualTo(account.state());
            assertThat(next.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Test
    void stateThatCannotBeSaved_rollsTheFirstCallBack() {
        Runnable lambda = () -> {};
        World world = new World(disk);
        Account account = new Account("ann", 0, lambda);
        assertThatThrownBy(() -> account.add(5))
                .isInstanceOf(StateCaptureException.class)
                .hasMessageContaining("Account.notes[0]");
        assertThat(account.cents).isZero();
        world.crash(disk, 0);
    }

    @Test
    void systemClockInAField_replaysTheTimeOfTheCall() {
        World world = new World(disk);
        Account account = new Account("ann", 0, "");
        account.stamp();
        world.crash(disk, 0);

        try (World next = new World(disk)) {
            assertThat(new Account("ann", 0, "").state()).isEqualTo(account.state());
        }
    }

    @Test
    void testClock_isNotReplaced() {
        try (World world = new World(disk)) {
            Account account = new Account("ann", 0, "");
            account.clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
            account.stamp();
            assertThat(account.notes).startsWith("", 0L, Instant.EPOCH, Instant.EPOCH);
        }
    }

    @Test
    void finalFields_getTheSavedValues() {
        World world = new World(disk);
        Ticket first = new Ticket(1, "A");
        first.punch();
        world.crash(disk, 0);

        try (World next = new World(disk)) {
            Ticket second = new Ticket(2, "B");
            assertThat(second.note.count).isEqualTo(1);
            assertThat(second.id).isEqualTo(first.id);
            assertThat(second.hall + second.seat).isEqualTo("A1");
            assertThat(next.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void partOfTwoObjects_isReported_unlessItWasMoved(boolean shared) {
        try (World world = new World(disk)) {
            Note note = new Note();
            Account ann = new Account("ann", 0, note);
            ann.add(1);
            Account bob = new Account("bob", 0, shared ? note : ann.giveAway());
            bob.add(1);
            Checkpoints.checkpoint(ann);
            Checkpoints.checkpoint(bob);
            assertThat(world.events(StoreCode.STATE_SHARED)).hasSize(shared ? 1 : 0);
        }
    }

    @Checkpointed
    static final class Picture {
        private final byte[] pixels = new byte[70_000];
        private int views;

        byte[] pixels() {
            return pixels;
        }

        @Journaled
        void view() {
            views++;
        }
    }

    @Test
    void largeArrayExposedToOtherCode_isReportedOnce() {
        try (World world = new World(disk)) {
            Picture picture = new Picture();
            picture.view();
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
            ByteBuffer.wrap(picture.pixels()).put((byte) 7);
            picture.view();
            picture.view();
            assertThat(world.value(StoreCode.LARGE_OBJECT_UNTRACKED, "class")).isEqualTo("byte[]");
        }
    }
}
