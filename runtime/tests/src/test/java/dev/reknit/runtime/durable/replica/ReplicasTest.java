package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.NoMajorityException;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.ReplicaEvent;
import dev.reknit.runtime.durable.Replicas;
import dev.reknit.runtime.durable.Till;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.redundancy.Aligned;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * An object with three replicas behaves as one object, although single replicas fail or give wrong results.
 *
 * <p>Each replica of a {@link Till} uses its own device. A <i>broken</i> device throws, and a <i>lying</i> one adds
 * 1000 and the replica's number to the result. {@code devices.uses()} lists how many calls each replica has executed.
 */
class ReplicasTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final Till.Devices devices = new Till.Devices();
    private World world = new World(World.open(disk.open()), time);

    @AfterEach
    void end() {
        world.close();
    }

    private void crash() {
        world.crash(disk, 1);
        world.bury();
        world = new World(World.open(disk.open()), time);
    }

    @ParameterizedTest
    @CsvSource({
        "HOT, '[5, 5, 5]', its own calls, 0",
        "VOTING, '[5, 5, 5]', its own calls, 0",
        "WARM, '[5, 0, 0]', the store, 2",
        "COLD, '[5, 0, 0]', the store, 2"
    })
    void primaryFails_callFailsOver(Till.Way way, String uses, String source, long replayed) {
        Till till = way.open(devices);
        for (int i = 1; i <= 5; i++) {
            till.add("a", 1);
            if (i == 3) {
                Checkpoints.checkpoint(till);
            }
        }
        assertThat(devices.uses()).isEqualTo(uses);
        assertThat(world.events(Aligned.class)).isEmpty();
        devices.broken().add(0);

        assertThat(till.add("a", 1)).isEqualTo(6);

        assertThat(devices.opened()).isEqualTo(3);
        assertThat(till).extracting("drawer").isNull();
        assertThat(world.events(ReplicaEvent.Promoted.class))
                .singleElement()
                .extracting("from", "to", "source", "replayed")
                .containsExactly(0, 1, source, replayed);
        assertThat(Lifetimes.of(world.environment()))
                .extracting(Lifetimes::failures)
                .containsExactly(0L, 1L, 0L, 0L);
    }

    @ParameterizedTest
    @CsvSource({"WARM, true", "COLD, false"})
    void checkpoint_isShippedToWarmStandbysOnly(Till.Way way, boolean shipped) {
        Till till = way.open(devices);
        till.add("a", 7);
        Checkpoints.checkpoint(till);

        assertThat(ReplicaSet.of(till).standbys())
                .extracting(each -> ((Till) each.self()).contents())
                .containsOnly(shipped ? "{a=7}" : "{}");
    }

    @ParameterizedTest
    @EnumSource
    void allReplicasThrowTheSame_exceptionReachesTheCaller(Till.Way way) {
        Till till = way.open(devices);
        for (int i = 0; i < 10; i++) {
            till.add("a", 1);
            assertThatThrownBy(() -> till.add("a", -99))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasNoSuppressedExceptions();
        }

        assertThat(devices.uses()).as("no call is replayed twice").isEqualTo("[20, 20, 20]");
        assertThat(Replicas.primary(till)).isZero();
        assertThat(world.events(Aligned.class)).isEmpty();
        assertThat(Lifetimes.of(world.environment()))
                .extracting(Lifetimes::failures)
                .containsOnly(0L);
    }

    @Test
    void dissenter_isEjected_andGetsTheStateBeforeItVotesAgain() {
        Till till = new Till.Voting(devices);
        devices.lying().add(2);
        assertThat(till.add("a", 1)).isEqualTo(1);
        devices.lying().clear();
        till.add("a", 1);
        assertThat(devices.uses()).isEqualTo("[2, 2, 1]");

        time.advance(Duration.ofSeconds(30));

        assertThat(till.add("a", 1)).isEqualTo(3);
        assertThat(devices.uses()).isEqualTo("[3, 3, 2]");
        assertThat(world.events(InstanceEvent.Dissented.class))
                .singleElement()
                .extracting("instance", "answer", "majority")
                .containsExactly("replica 2", "1003", "1");
        assertThat(world.events(Aligned.class)).extracting(Aligned::instance).containsExactly("replica 2");
    }

    @Test
    void primaryWasSilentlyWrong_storeIsRepaired() {
        Till till = new Till.Voting(devices);
        devices.lying().add(0);
        till.twice("a", 1);
        devices.lying().clear();
        Checkpoints.checkpoint(till);

        assertThat(till.contents()).isEqualTo("{a=2}");
        till.add("b", 1);
        crash();

        assertThat(new Till.Voting(devices).contents()).isEqualTo("{a=2, b=1}");
    }

    @Test
    void noMajority_callHasNoEffect() {
        Till till = new Till.Voting(devices);
        devices.lying().addAll(List.of(1, 2));

        assertThatThrownBy(() -> till.add("a", 1))
                .isInstanceOf(NoMajorityException.class)
                .hasMessageEndingWith("replica 0: answer 1; replica 1: answer 2; replica 2: answer 3");

        assertThat(till.contents()).isEqualTo("{}");
    }

    @Test
    void primaryChangedByAnEnclosingCall_isNotReplaced() {
        Till till = new Till.Hot(devices);

        assertThatThrownBy(() -> new ReplicaSimulation.Around().atomic(() -> {
                    till.add("a", 1);
                    devices.broken().add(0);
                    till.add("a", 1);
                }))
                .hasMessage("device 0");

        assertThat(till.add("a", 5)).isEqualTo(5);
    }

    @ParameterizedTest
    @EnumSource
    void manyThreads_eachCallCountsOnce(Till.Way way) throws InterruptedException {
        Till till = way.open(devices);
        List<Thread> threads = Stream.generate(() ->
                        new Thread(() -> IntStream.range(0, 50).forEach(each -> till.add("a", 1))))
                .limit(4)
                .toList();
        threads.forEach(Thread::start);
        Checkpoints.checkpoint(till);
        devices.broken().add(0);
        Checkpoints.checkpoint(till);
        for (Thread each : threads) {
            each.join();
        }
        crash();

        assertThat(way.open(new Till.Devices()).contents()).isEqualTo("{a=200}");
    }

    static final class Note {
        private String text;

        Note(String text) {
            this.text = text;
        }
    }

    @Checkpointed(recoverFinals = true)
    @Redundant(strategy = Strategy.VOTE)
    static final class Notes {
        @Key
        private final String owner;

        private final UUID id = UUID.randomUUID();
        private final List<Note> notes;
        private final AtomicLong added = new AtomicLong();
        private final int[] lengths = new int[10];

        Notes(String owner) {
            this(owner, new ArrayList<>());
        }

        Notes(String owner, List<Note> notes) {
            this.owner = owner;
            this.notes = notes;
        }

        @Journaled
        @RateLimit(3)
        @Fallback(fallbackMethod = "full")
        synchronized Notes add(Note note) {
            note.text += "!";
            notes.add(note);
            added.incrementAndGet();
            lengths[note.text.length()]++;
            return this;
        }

        private Notes full(Note note) {
            note.text = owner + " has " + added;
            return this;
        }

        List<Note> all() {
            return List.copyOf(notes);
        }

        Stream<String> texts() {
            return notes.stream().map(each -> each.text);
        }

        void each(Consumer<Note> to) {
            notes.forEach(to);
        }

        @Atomic
        void moveTo(Notes other) {
            other.add(new Note(notes.remove(0).text));
        }

        UUID id() {
            return id;
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return owner.hashCode();
        }
    }

    @Checkpointed
    static final class Desk {
        private Notes open;

        @Journaled
        void open(Notes notes) {
            open = notes;
        }
    }

    @Test
    void proxy_behavesLikeAnOrdinaryObject() {
        Notes notes = new Notes("ann");
        Note fourth = new Note("d");
        List<Note> seen = new ArrayList<>();

        assertThat(notes.add(new Note("a"))
                        .add(new Note("b"))
                        .add(new Note("c"))
                        .add(fourth))
                .isSameAs(notes);
        assertThat(notes.all()).hasSize(3);
        assertThat(world.events(Aligned.class)).isEmpty();
        notes.each(seen::add);

        assertThat(fourth.text).isEqualTo("ann has 3");
        assertThat(notes.texts()).containsExactly("a!", "b!", "c!");
        assertThat(seen).hasSize(3);
        assertThat(notes.id()).isNotNull();
        assertThat(List.of(notes).indexOf(notes)).isZero();
        assertThat(world.events(InstanceEvent.Dissented.class)).isEmpty();
        assertThat(world.value(RuntimeCode.REPLICA_CALL_NOT_REPLICATED, "reason"))
                .startsWith("the method receives an argument that cannot be copied");
    }

    @Test
    void otherDurableObjects_referToTheProxy_andAreChangedOnce() {
        Notes ann = new Notes("ann").add(new Note("a"));
        Notes bob = new Notes("bob");
        ann.moveTo(bob);
        new Desk().open(bob);
        assertThat(ann.all()).isEmpty();
        crash();

        bob = new Notes("bob");

        assertThat(new Desk().open).isSameAs(bob);
        assertThat(bob.texts()).containsExactly("a!!");
        Checkpoints.release(bob);
        assertThat(new Notes("bob").all()).hasSize(1);
    }

    @Test
    void constructorStoresItsArgument_isRejected() {
        assertThatThrownBy(() -> new Notes("ann", new ArrayList<>()))
                .hasMessageEndingWith("ArrayList in common, which each of them would change. Copy the argument in the"
                        + " constructor, or mark the field @Ephemeral");

        assertThat(new Notes("ann").all()).isEmpty();
    }

    @Test
    void replicaIsEjected_rejectedCallsDoNotRestoreIt() {
        Till till = new Till.Cold(devices);
        IntStream.range(0, 2_000).forEach(each -> till.set("a" + each, 1));
        devices.broken().add(2);

        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> till.add("a", -1)).hasMessage("not enough");
        }

        assertThat(devices.uses()).isEqualTo("[2020, 20, 5]");
    }

    @Checkpointed
    @Redundant(strategy = Strategy.VOTE)
    static final class Inbox {
        @Ephemeral
        private final int replica = Replicas.number();

        private final List<String> taken = new ArrayList<>();

        @Journaled
        int drain(List<String> queue) {
            taken.addAll(queue);
            queue.clear();
            if (replica == 0) {
                throw new IllegalStateException();
            }
            return taken.size();
        }
    }

    @Test
    void failedReplicaChangedAnArgument_nextReplicaGetsTheOriginal() {
        assertThat(new Inbox().drain(Stream.of("a", "b").collect(Collectors.toList())))
                .isEqualTo(2);
    }
}
