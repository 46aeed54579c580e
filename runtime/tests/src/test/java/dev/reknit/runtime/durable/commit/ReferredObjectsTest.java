package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A new durable object becomes durable together with the first reference that another durable object stores to it.
 * Recovery thus finds the values that its constructor was given, although no call was made on it.
 */
class ReferredObjectsTest {
    /** The seed of a crash that loses everything that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "user")
    static final class User {
        @Key
        private final String name;

        private String mail;
        private @Nullable User sponsor;

        User(String name) {
            this(name, "none", null);
        }

        User(String name, String mail, @Nullable User sponsor) {
            this.name = name;
            this.mail = mail;
            this.sponsor = sponsor;
        }

        void join(Club club) {
            club.add(this);
        }

        @Override
        public String toString() {
            return name + " " + mail + (sponsor == null ? "" : " by " + sponsor);
        }
    }

    @Checkpointed(name = "club")
    static final class Club {
        private final List<User> users = new ArrayList<>();
        private final AtomicInteger count = new AtomicInteger();

        @Journaled
        void add(User user) {
            if (user.mail.isEmpty()) {
                throw new IllegalArgumentException("no mail");
            }
            users.add(user);
        }

        @Journaled
        void create() {
            users.add(ann());
        }

        /** Its effects are saved as values, so it is not replayed. */
        @Journaled
        void createAndCount() {
            users.add(ann());
            count.incrementAndGet();
        }

        @Journaled
        void sync() {}

        void put(User user) {
            users.add(user);
        }

        @Override
        public String toString() {
            return users.toString();
        }
    }

    private static User ann() {
        return new User("ann", "a@x", new User("bob", "b@x", null));
    }

    @Atomic
    static void atomically(Club club, Consumer<Club> change) {
        change.accept(club);
    }

    @Atomic
    static void atomically(Club club, User user) {
        club.put(user);
    }

    /** How a new user gets into the club. */
    enum Way {
        ARGUMENT,
        FROM_ITS_OWN_METHOD,
        MADE_IN_A_JOURNALED_CALL,
        MADE_IN_A_CALL_THAT_CHANGES_AN_ATOMIC,
        BEFORE_A_JOURNALED_CALL,
        BEFORE_A_CHECKPOINT,
        ARGUMENT_OF_AN_ATOMIC_CALL,
        MADE_IN_AN_ATOMIC_CALL,
        MADE_BEFORE_AN_ATOMIC_CALL
    }

    private static void put(Club club, Way way) {
        switch (way) {
            case ARGUMENT -> club.add(ann());
            case FROM_ITS_OWN_METHOD -> ann().join(club);
            case MADE_IN_A_JOURNALED_CALL -> {
                club.create();
                Checkpoints.checkpoint(club);
            }
            case MADE_IN_A_CALL_THAT_CHANGES_AN_ATOMIC -> club.createAndCount();
            case BEFORE_A_JOURNALED_CALL -> {
                club.put(ann());
                club.sync();
            }
            case BEFORE_A_CHECKPOINT -> {
                club.put(ann());
                Checkpoints.checkpoint(club);
            }
            case ARGUMENT_OF_AN_ATOMIC_CALL -> atomically(club, ann());
            case MADE_IN_AN_ATOMIC_CALL -> atomically(club, each -> each.put(ann()));
            case MADE_BEFORE_AN_ATOMIC_CALL -> {
                User ann = ann();
                atomically(club, each -> each.put(ann));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void constructorArguments_becomeDurableWithTheReference(Way way) {
        World before = new World(disk);
        put(new Club(), way);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World world = new World(disk)) {
            assertThat(new Club()).hasToString("[ann a@x by bob b@x]");
            assertThat(world.events(StoreEvent.Noticed.class)).isEmpty();
        }
    }

    @Test
    void objectConstructedByAnAtomicCall_isSavedWithIt() {
        World before = new World(disk);
        atomically(new Club(), any -> ann());
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = new World(disk)) {
            assertThat(new User("ann")).hasToString("ann a@x by bob b@x");
        }
    }

    @Test
    void deletedObject_doesNotAffectTheCheckpointsOfOthers() {
        try (World ignored = new World(disk)) {
            Club club = new Club();
            User gone = new User("ann");
            Checkpoints.checkpoint(gone);
            Checkpoints.release(gone);
            Checkpoints.delete(User.class, "ann");
            club.sync();
            Checkpoints.checkpoint(club);
            assertThat(Checkpoints.keys(User.class)).isEmpty();
        }
    }

    @Test
    void argumentOfAFailedCall_isNotSaved() {
        try (World ignored = new World(disk)) {
            Club club = new Club();
            assertThatThrownBy(() -> club.add(new User("ann", "", null))).hasMessage("no mail");
            club.sync();
            assertThat(Checkpoints.keys(User.class)).isEmpty();
        }
    }

    @Test
    void longChain_isRecoveredCompletely() {
        try (World ignored = new World(disk)) {
            User last = new User("first");
            for (int i = 1; i < 1_000; i++) {
                last = new User("user " + i, "mail", last);
            }
            new Club().add(last);
        }
        try (World ignored = new World(disk)) {
            assertThat(Stream.iterate(new Club().users.get(0), Objects::nonNull, each -> each.sponsor)
                            .count())
                    .isEqualTo(1_000);
        }
    }
}
