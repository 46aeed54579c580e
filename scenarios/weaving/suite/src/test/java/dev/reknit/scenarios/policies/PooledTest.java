package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoMajorityException;
import dev.reknit.Strategy;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.policies.Pooled.Node;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A pool returns the right answer although one of its members fails, hangs or returns a wrong result. */
@ReknitTest
@BeforeLoading(BeforeLoading.FIELD)
class PooledTest {
    /** Returns a number. Throws for 0, and its stage never completes for a value below -1. */
    private record Fake(int answer) implements Node {
        @Override
        public int find(String words) {
            if (answer == 0) {
                throw new IllegalStateException("down");
            }
            return answer;
        }

        @Override
        public CompletableFuture<Integer> findLater(String words) {
            return answer < -1
                    ? new CompletableFuture<>()
                    : CompletableFuture.supplyAsync(() -> find(words), Runnable::run);
        }
    }

    /** Returns a pool with one member for each answer: 0 fails, -1 is a wrong result, and -2 hangs as a stage. */
    private static Pooled over(int... answers) {
        return new Pooled(java.util.Arrays.stream(answers)
                .mapToObj(each -> (Node) new Fake(each))
                .toList());
    }

    @Test
    void oneFails_anotherAnswers(VirtualTime time) throws Exception {
        for (Strategy each : List.of(Strategy.LEAST_LOADED, Strategy.FASTEST, Strategy.VOTE, Strategy.FAILOVER)) {
            Node node = over(0, 7, 7).node(each);
            assertThat(node.find("x")).as("%s", each).isEqualTo(7);
            assertThat(time.await(node.findLater("x"))).as("%s", each).isEqualTo(7);
        }
    }

    @Test
    void voteThatArrivesAfterTheTest_isNoLeak() {
        Thread test = Thread.currentThread();
        Node late = new Node() {
            @Override
            public int find(String words) {
                // The leak check is the first timed wait of that thread.
                while (test.getState() != Thread.State.TIMED_WAITING && test.isAlive()) {
                    Thread.yield();
                }
                return 7;
            }

            @Override
            public CompletableFuture<Integer> findLater(String words) {
                throw new UnsupportedOperationException();
            }
        };

        assertThat(new Pooled(List.of(late, new Fake(7), new Fake(7)))
                        .node(Strategy.VOTE)
                        .find("x"))
                .isEqualTo(7);
    }

    @Test
    void resultIsWrong_anotherAnswers(VirtualTime time) throws Exception {
        Node node = over(-1, 7).node(Strategy.FAILOVER);
        assertThat(node.find("x")).isEqualTo(7);
        assertThat(time.await(node.findLater("x"))).isEqualTo(7);
    }

    @Test
    void oneHangs_anotherAnswers(VirtualTime time) throws Exception {
        assertThat(time.await(over(-2, 7).node(Strategy.FAILOVER).findLater("x")))
                .isEqualTo(7);
        assertThat(time.await(over(-2, 7).node(Strategy.FASTEST).findLater("x")))
                .isEqualTo(7);
    }

    @Test
    void oneReturnsAWrongResult_theMajorityWins(RecordedEvents events, VirtualTime time) throws Exception {
        Node node = over(7, 8, 7).node(Strategy.VOTE);
        assertThat(time.await(node.findLater("x"))).isEqualTo(7);
        assertThat(events.of(InstanceEvent.Dissented.class)).hasSize(1);
        assertThatThrownBy(() -> over(1, 2, 3).node(Strategy.VOTE).find("x")).isInstanceOf(NoMajorityException.class);
    }
}
