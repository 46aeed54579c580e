package dev.reknit.runtime.durable.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Idempotent;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.NoMajorityException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Stateful;
import dev.reknit.Strategy;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.redundancy.Aligned;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Pools and alternates combined with state. The stateful members of a voting pool stay in step, a failed alternate is
 * rolled back, and reliability statistics survive restarts.
 */
@Timeout(120)
class RedundantStateTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.manual();
    private World world = new World(World.open(disk.open()), time);

    @AfterEach
    void end() {
        world.close();
    }

    private void restart() {
        world.close();
        world = new World(World.open(disk.open()), time);
    }

    interface Sum {
        long add(long amount);

        default CompletableFuture<Long> later(long amount) {
            return CompletableFuture.completedFuture(add(amount));
        }
    }

    static final class Plain implements Sum, Stateful<Long> {
        private long total;
        private boolean refuses;
        private boolean down;

        @Override
        public long add(long amount) {
            if (down) {
                throw new IllegalStateException("down");
            }
            return total += amount;
        }

        @Override
        public Long checkpoint() {
            return total;
        }

        @Override
        public void restore(Long checkpoint) throws IOException {
            if (refuses) {
                throw new IOException("read-only");
            }
            total = checkpoint;
        }
    }

    @Checkpointed(keep = 1)
    static final class Saved implements Sum {
        @Key
        private final int number;

        private long total;

        Saved(int number) {
            this.number = number;
        }

        @Override
        @Journaled
        public long add(long amount) {
            return total += amount;
        }
    }

    static final class Client {
        private final List<Sum> sums;

        @Redundant(from = "sums", strategy = Strategy.VOTE, delay = 3_600_000)
        private Sum voted;

        @Redundant(from = "sums", ejectAfter = 0)
        @Idempotent
        private Sum first;

        Client(Sum... sums) {
            this.sums = new ArrayList<>(List.of(sums));
        }

        @Retry(maxRetries = 0)
        void guarded(boolean fails) {
            if (fails) {
                throw new IllegalStateException();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void dissenter_getsTheStateOfTheMajorityBeforeItVotesAgain(boolean durable, boolean asynchronous) {
        Sum[] sums = IntStream.range(0, 3)
                .mapToObj(each -> durable ? new Saved(each) : new Plain())
                .toArray(Sum[]::new);
        Client client = new Client(sums);
        LongUnaryOperator add =
                amount -> asynchronous ? client.voted.later(amount).join() : client.voted.add(amount);
        sums[0].add(100);
        assertThat(add.applyAsLong(1)).isEqualTo(1);
        assertThat(add.applyAsLong(1)).isEqualTo(2);
        assertThat(sums[0].add(0)).as("kept out").isEqualTo(101);

        time.advance(Duration.ofSeconds(30));
        sums[2].add(50);

        assertThat(add.applyAsLong(1)).as("its vote decides").isEqualTo(3);
        assertThat(add.applyAsLong(0)).isEqualTo(3);
        // The second dissenter is aligned at once if its vote was judged while the first was still on trial.
        assertThat(world.events(Aligned.class).get(0).instance()).endsWith("#0");
        if (durable) {
            restart();
            assertThat(new Saved(0).add(0)).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "false, 3"})
    void noMajority_faultyInstanceDoesNotWin_andCorrectOnesAgreeAgain(boolean bothDown, long next) {
        Plain[] sums = {new Plain(), new Plain(), new Plain()};
        Client client = new Client(sums);
        client.voted.later(1).join();
        sums[0].total = 99;
        sums[1].down = true;
        sums[2].down = bothDown;
        assertThatThrownBy(() -> client.voted.add(1)).isInstanceOf(NoMajorityException.class);
        sums[1].down = false;
        sums[2].down = false;

        assertThat(client.voted.add(1)).isEqualTo(next);
    }

    @Test
    void allInstancesAreReplaced_stateIsPreserved() {
        Client client = new Client(new Plain(), new Plain(), new Plain());
        client.voted.add(8);
        client.sums.replaceAll(each -> new Plain());

        assertThat(client.voted.add(1)).isEqualTo(9);
    }

    @Test
    void instanceJoins_votesOnceItHasTheState() {
        Client client = new Client(new Plain(), new Plain());
        Plain late = new Plain();
        late.refuses = true;
        client.voted.add(5);
        client.sums.add(late);

        assertThat(client.voted.add(1)).isEqualTo(6);
        assertThat(late.total).isZero();
        late.refuses = false;
        client.voted.add(0);
        assertThat(late.total).isEqualTo(6);
    }

    @Test
    void concurrentCallers_reachStatefulInstancesInOneOrder() throws InterruptedException {
        Client client = new Client(new Plain(), new Plain(), new Plain());
        List<Thread> threads = Stream.generate(
                        () -> new Thread(() -> IntStream.rangeClosed(1, 100).forEach(client.voted::add)))
                .limit(4)
                .toList();
        threads.forEach(Thread::start);
        for (Thread each : threads) {
            each.join();
        }

        assertThat(client.voted.add(0)).isEqualTo(4 * 5050);
        assertThat(world.events(InstanceEvent.Dissented.class)).isEmpty();
    }

    @Test
    void outcomeIsUnknown_noOtherInstanceIsCalled() {
        RuntimeException unknown = new IllegalStateException(new OutcomeUnknownException("no answer", null));
        Client client = new Client(
                amount -> {
                    throw unknown;
                },
                new Plain());

        assertThatThrownBy(() -> client.first.add(1)).isSameAs(unknown);
    }

    static final class Block {
        private final List<String> done = new ArrayList<>();

        @Checkpointed
        @Redundant(
                alternates = {"failing", "wrong", "right"},
                accept = "isRight")
        String run() {
            return wrong();
        }

        private String failing() {
            done.add("failing");
            throw new IllegalStateException();
        }

        private String wrong() {
            done.add("wrong");
            return "wrong";
        }

        private String right() {
            done.add("right");
            return "right";
        }

        private boolean isRight(String result) {
            return result.equals("right");
        }
    }

    @Test
    void alternates_areRolledBackLikeTheMethod() {
        Block block = new Block();

        assertThat(block.run()).isEqualTo("right");
        assertThat(block.done).containsExactly("right");
    }

    /** Up for nine minutes, down for one, up for five. */
    private void outage() {
        world.environment().metrics().countSuccesses(true);
        Client client = new Client(new Plain());
        client.guarded(false);
        time.advance(Duration.ofMinutes(9));
        assertThatThrownBy(() -> client.guarded(true)).isInstanceOf(IllegalStateException.class);
        time.advance(Duration.ofMinutes(1));
        assertThatThrownBy(() -> client.guarded(true)).isInstanceOf(IllegalStateException.class);
        client.guarded(false);
        time.advance(Duration.ofMinutes(5));
    }

    /** Returns the expected statistics of {@code Client.guarded}, for times in minutes. */
    private static Lifetimes minutes(long failures, long up, long down) {
        return new Lifetimes(
                Client.class.getName() + ".guarded",
                failures,
                TimeUnit.MINUTES.toNanos(up),
                failures,
                TimeUnit.MINUTES.toNanos(down),
                0,
                0);
    }

    @Test
    void reliability_survivesRestartsAndPruning_andUsesASlidingWindow() {
        new Saved(0).add(1);
        outage();
        restart();
        Saved saved = new Saved(0);
        for (int i = 0; i < 100; i++) {
            saved.add(1);
        }
        Checkpoints.checkpoint(saved);
        assertThat(DurableObject.of(saved).store().storage().first())
                .as("pruned")
                .isGreaterThan(50);
        restart();
        new Saved(0).add(1);

        outage();

        assertThat(Lifetimes.of(world.environment())).containsExactly(minutes(2, 28, 2));
        assertThat(Lifetimes.ofLast(Duration.ofMinutes(7), world.environment())).containsExactly(minutes(1, 6, 1));
        assertThat(Lifetimes.ofLast(Duration.ofMinutes(4), world.environment())).containsExactly(minutes(0, 4, 0));
        assertThat(world.environment().metrics().meters())
                .filteredOn(each -> each.toString().startsWith("ft.reliability.changes"))
                .extracting(each -> each.value())
                .containsExactly(1L, 1L);
    }
}
