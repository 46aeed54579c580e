package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the requests to the leader and the log entries of a call. Each is one round trip. Heartbeats are 15
 * seconds apart, so a call that waited for one would time out.
 */
@Tag("integration")
@Timeout(300)
class RoundTripsTest {
    private static final int CALLS = 18;

    private static TestCluster cluster;
    private static TestMember leader;
    private static TestMember follower;
    private static TestMember other;
    private static AtomicLong submitted;
    private static AtomicLong polls;

    private final String key = UUID.randomUUID().toString();

    /** The requests to the leader that submit an entry, those that poll its commit index, and the new log entries. */
    private record Cost(long submitted, long polls, long entries) {}

    @BeforeAll
    static void startAll(@TempDir Path folder) throws Exception {
        cluster = new TestCluster(
                        folder,
                        TestMember.members("a", "b", "c"),
                        each -> each.set("electionTimeout", "1m", "timeout", "12s", "compareEvery", "1h"))
                .startAll();
        List<String> names = new ArrayList<>(TestCluster.NAMES);
        leader = cluster.member(cluster.member("a").leader());
        names.remove(leader.toString());
        follower = cluster.member(names.get(0));
        other = cluster.member(names.get(1));
        Waiting.until(() -> leader.state().protocol() == Protocol.NEWEST);
        submitted = leader.count(Request.SUBMIT);
        polls = leader.count(Request.COMMITTED);
    }

    @AfterAll
    static void endAll() {
        // A leader would wait an election timeout for a successor that stops at the same time.
        cluster.end(follower.toString(), other.toString());
        cluster.close();
    }

    private Stock on(TestMember member) throws Exception {
        return member.make(Stock.class, "Inventory", key);
    }

    /** Returns the cost of each of several calls. On a busy machine, some have a second proposal or a poll. */
    private static List<Cost> costs(Runnable call) throws Exception {
        List<Cost> all = new ArrayList<>();
        for (int i = 0; i < CALLS; i++) {
            Cost before = new Cost(submitted.get(), polls.get(), leader.node().committed());
            call.run();
            all.add(new Cost(
                    submitted.get() - before.submitted,
                    polls.get() - before.polls,
                    leader.node().committed() - before.entries));
        }
        return all;
    }

    private static void assertCost(Runnable call, int requests, int entries) throws Exception {
        List<Cost> costs = costs(call);
        assertThat(costs)
                .filteredOn(new Cost(requests, 0, entries)::equals)
                .as("%s", costs)
                .hasSizeGreaterThan(CALLS / 3);
    }

    @Test
    void callOnTheLeader_takesTwoRoundTrips() throws Exception {
        Stock here = on(leader);

        assertCost(() -> here.put("bolt", 1), 0, 2);
    }

    @Test
    void callOnAFollower_takesThreeRoundTrips() throws Exception {
        Stock there = on(leader);
        Stock here = on(follower);

        assertCost(() -> here.put("bolt", 1), 1, 2);

        assertThat(List.of(here.left("bolt"), there.left("bolt"))).containsOnly(CALLS);
    }

    @Test
    void callWithoutAnInstanceOnTheLeader_takesFourRoundTrips() throws Exception {
        Stock here = on(follower);

        assertCost(() -> here.put("bolt", 1), 2, 2);
    }

    /** During a rollout, the leader's version could return an object that the caller's cannot read. */
    @Test
    void callThatReturnsAnObject_isDecidedByItsOwnMember_inFourRoundTrips() throws Exception {
        Stock there = on(leader);
        Stock here = on(follower);

        assertCost(() -> here.note("x"), 2, 2);

        assertThat(there.notes()).hasSize(CALLS);
    }

    @Test
    void callThatThrows_takesFourRoundTrips_andOnlyItsMemberReportsTheRollback() throws Exception {
        List<Stock> all = List.of(on(leader), on(follower), on(other));
        List<TestMember> reporters = new CopyOnWriteArrayList<>();
        for (TestMember each : List.of(leader, follower, other)) {
            each.environment().add(event -> {
                if (event instanceof Event.StateRestored) {
                    reporters.add(each);
                }
            });
        }

        assertCost(() -> assertThatThrownBy(() -> all.get(1).take("bolt", 1)).hasMessage("only 0 left"), 2, 2);

        assertThat(all).extracting(Stock::changes).containsOnly(0);
        assertThat(reporters).hasSizeGreaterThanOrEqualTo(CALLS).containsOnly(follower);
    }

    @Test
    void readsAfterCallsOfOtherMembers_waitForNoHeartbeat() throws Exception {
        List<Stock> all = List.of(on(leader), on(follower), on(other));

        for (int i = 1; i <= CALLS; i++) {
            all.get(i % 3).put("bolt", 1);
            assertThat(all).extracting(each -> each.left("bolt")).containsOnly(i);
        }
    }

    @Test
    void slowReadOnTheLeader_blocksNoCallOnAFollower() throws Exception {
        Stock there = on(leader);
        Stock here = on(follower);
        here.put("bolt", 1);
        CompletableFuture<Void> reading = new CompletableFuture<>();
        CompletableFuture<Void> finish = new CompletableFuture<>();
        Replica replica = leader.state()
                .replica(leader.state().objects().stream()
                        .filter(each -> key.equals(each.key()))
                        .findFirst()
                        .orElseThrow());
        var unused = Waiting.beside(() -> replica.exclusively(() -> {
            reading.complete(null);
            finish.join();
        }));
        reading.join();
        try {
            assertThat(List.of(here.put("bolt", 1), here.put("bolt", 1))).containsExactly(2, 3);
        } finally {
            finish.complete(null);
        }

        assertThat(there.left("bolt")).isEqualTo(3);
    }
}
