package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.Hooks;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A run that has received so many messages that it no longer searches the whole inbox for the next one. */
public abstract class LongInboxSuite extends VirtualTimeFixture {
    private static final Duration DAY = Duration.ofDays(1);
    private static final int MANY = 20;

    private final Flows flows = new Flows();

    static final class Flows {
        final List<Integer> received = new CopyOnWriteArrayList<>();
        volatile IntConsumer inStep = number -> {};

        /** Keeps its thread between messages. */
        @Workflow(name = "lingering")
        void lingering(@Key String key) {
            receiveAll();
        }

        /** Frees its thread in each wait. */
        @Workflow(name = "parking", concurrency = 1)
        void parking(@Key String key) {
            receiveAll();
        }

        private void receiveAll() {
            int number;
            do {
                number = Workflows.receive("number", int.class, DAY).orElse(-1);
                note(number);
            } while (number >= 0);
            note(Workflows.receive("other", int.class, Duration.ZERO).orElse(-2));
            note(Workflows.receive("number", int.class, Duration.ZERO).orElse(-2));
        }

        @Step
        void note(int number) {
            received.add(number);
            inStep.accept(number);
        }
    }

    @BeforeEach
    protected final void serveFlows() {
        Workflows.serve(flows);
    }

    private static void send(String workflow, int number) {
        assertThat(Workflows.send(workflow, "k", "number", number, "" + number)).isEqualTo(Delivery.ACCEPTED);
    }

    private void receiveMany(String workflow) {
        IntStream.range(0, MANY).forEach(each -> send(workflow, each));
        start(workflow.equals("parking") ? () -> flows.parking("k") : () -> flows.lingering("k"));
        assertThat(flows.received).startsWith(IntStream.range(0, MANY).boxed().toArray(Integer[]::new));
    }

    private List<Integer> further() {
        settle();
        return flows.received.subList(MANY, flows.received.size());
    }

    @Test
    public void messageThatCommitsAfterLaterOnesWereReceived_isReceivedBeforeItsSuccessor() {
        receiveMany("lingering");
        CompletableFuture<Boolean> sent = new CompletableFuture<>();
        CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();
        CompletableFuture<Boolean> late = inThread(() -> {
            Script.commit(() -> {
                send("lingering", 100);
                sent.complete(true);
                mayCommit.join();
            });
            send("lingering", 103);
            return true;
        });
        try {
            CompletableFuture.anyOf(sent, late).join();
            send("lingering", 101);
            send("lingering", 102);
            assertThat(further()).containsExactly(101, 102);
        } finally {
            mayCommit.complete(true);
        }
        late.join();
        assertThat(further()).containsExactly(101, 102, 100, 103);
    }

    @Test
    public void messageThatWasRolledBack_isReceivedOnlyIfSentAgain_andInItsNewPlace() {
        StoredRun missing =
                new StoredRun("none", "k", UUID.randomUUID(), 1, RunState.WAITING, 0, 0, 0, 0, 0, false, "");
        flows.inStep = number -> {
            if (number == MANY - 1) {
                assertThatThrownBy(() -> Script.commit(() -> {
                            send("lingering", 100);
                            send("lingering", 101);
                            store.cancel(missing); // A folder store now inserts the messages into their shard.
                            throw new IllegalStateException("rolls back");
                        }))
                        .isInstanceOf(IllegalStateException.class);
                send("lingering", 102);
                send("lingering", 100);
            }
        };
        receiveMany("lingering");
        assertThat(further()).containsExactly(102, 100);
    }

    @Test
    public void messageBetweenTheLastReadAndTheRelease_wakesTheRun() {
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (durable && index == 2 * MANY + 1) { // The record of the first wait that finds no message.
                inThread(() -> Workflows.send("parking", "k", "number", 100)).join();
                store.inbox().wakeReceivers();
            }
        });
        receiveMany("parking");
        assertThat(further()).containsExactly(100);
    }

    @Test
    public void messagesDuringAStep_outlastARestart() {
        flows.inStep = number -> {
            if (number == MANY - 1) {
                Workflows.send("lingering", "k", "other", 7);
                store.inbox().wakeReceivers();
            }
        };
        receiveMany("lingering");
        redeploy();
        Workflows.serve(flows);
        send("lingering", -1);
        assertThat(further()).containsExactly(-1, 7, -2);
    }

    @Test
    public void messageAfterTheTimeout_isLeftToTheNextWait() {
        receiveMany("parking");
        store.setPaused(true);
        time.advance(DAY.plusSeconds(1));
        send("parking", 100);
        store.setPaused(false);
        assertThat(further()).containsExactly(-1, -2, 100);
    }
}
