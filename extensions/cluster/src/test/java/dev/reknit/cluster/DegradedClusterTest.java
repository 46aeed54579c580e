package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.ReplicatedStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Listeners and health checks under faults that take several timeouts to show. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(400)
@Tag("integration")
class DegradedClusterTest {
    private Network network;
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        network = new Network(List.of("a", "b", "c", "x", "y"));
        cluster = new TestCluster(
                        folder,
                        network.members().replaceAll(",x=.*", ""),
                        each -> each.set(
                                "electionTimeout", "2s", "snapshotEvery", "10", "bind", network.bind(each.toString())))
                .startAll();
    }

    @AfterEach
    void stop() throws IOException {
        Pace.go();
        network.heal(true);
        cluster.close();
        network.close();
    }

    private Stock listener(String name) throws Exception {
        Stock object = cluster.start(
                name,
                "role",
                "listener",
                "address",
                network.members().replaceAll(".*" + name + "=(\\d+).*", "$1"),
                "timeout",
                "8s");
        cluster.member(name).awaitReady();
        return object;
    }

    @Test
    void listeners_surviveSnapshotsEvictionAndElections_butFormNoQuorum() throws Exception {
        cluster.member("a").cart("erased").write("private");
        erase("erased"); // Purges the log, so that listeners need a snapshot.
        cluster.object("a").put("bolt", 1);
        Stock x = listener("x");
        Stock y = listener("y");
        cluster.member("x").await(ClusterCode.CLUSTER_SNAPSHOT_INSTALLED);
        assertThat(x.put("bolt", 1)).isEqualTo(2);

        network.isolate("x");
        assertThat(y.put("bolt", 1)).isEqualTo(3);
        assertThatThrownBy(() -> x.left("bolt")).isInstanceOf(NoQuorumException.class);
        Waiting.until(() -> cluster.member("a").cluster().getMembers().size() == 4);
        assertThat(cluster.member("x").cluster().isReady()).isFalse();
        network.heal(true);
        cluster.member("x").awaitReady();
        assertThat(x.left("bolt")).isEqualTo(3);

        cluster.member("x").make(Basket.class, "Cart$Wired", "only on x").add(100);
        Checkpoints.checkpoint(cluster.object("a"));
        cluster.member("a").type("Cart").getField("percent").setInt(null, 121);
        assertThat(cluster.member("a")
                        .make(Basket.class, "Cart$Wired", "only on x")
                        .total())
                .isEqualTo(119);

        cluster.member("x").cart("second").write("confidential");
        erase("second");
        try (Stream<Path> files = Files.walk(cluster.folder("y"))) {
            for (Path each : files.filter(file -> file.getFileName().toString().startsWith("log_"))
                    .toList()) {
                assertThat(Files.readString(each, StandardCharsets.ISO_8859_1).contains("confidential"))
                        .isFalse();
            }
        }

        cluster.end("a");
        assertThat(x.put("bolt", 1)).isEqualTo(4);
        cluster.end("b");
        assertThatThrownBy(() -> y.left("bolt")).isInstanceOf(NoQuorumException.class);
        assertThat(cluster.member("c").cluster().isHealthy()).isFalse();

        assertThat(cluster.start("a").put("bolt", 1)).isEqualTo(5);
        assertThat(y.left("bolt")).isEqualTo(5);

        cluster.end("y"); // A dead listener must not block the replacement of a voter.
        FileUtils.deleteFully(cluster.folder("b"));
        assertThat(cluster.start("b").put("bolt", 1)).isEqualTo(6);
        assertThat(x.left("bolt")).isEqualTo(6);
    }

    private void erase(String key) throws Exception {
        TestMember a = cluster.member("a");
        a.in(() -> {
            Checkpoints.delete(a.type("Cart"), key);
            return null;
        });
    }

    @Test
    void callThatDoesNotReturn_makesMembersUnhealthy() throws Exception {
        cluster.end("c");
        cluster.start("c", "timeout", "2s");
        TestMember c = cluster.member("c");
        cluster.object("a").put("bolt", 1);
        c.awaitReady();

        Pace.hold();
        var unused = Waiting.beside(() -> cluster.object("a").slowly("bolt"));
        c.await(ClusterCode.CLUSTER_MEMBER_STALLED);
        assertThat(c.cluster().isHealthy() || c.cluster().isReady()).isFalse();
        assertThat(c.cluster().getProblem()).contains("has not returned", "skipEntries");

        Pace.go();
        c.awaitReady();
    }

    @Test
    void snapshotThatCannotBeWritten_isReported_andTheMemberKeepsServing() throws Exception {
        cluster.end("c");
        cluster.start("c", "timeout", "8s");
        TestMember c = cluster.member("c");
        c.awaitReady();
        Files.createDirectories(
                cluster.folder("c").resolve(ReplicatedStore.id("default") + "/sm/unfinished.tmp/obstacle"));

        Waiting.until(() -> cluster.object("a").put("bolt", 1) > 0
                && !c.events(ClusterCode.CLUSTER_SNAPSHOT_FAILED).isEmpty());

        assertThat(cluster.object("c").put("nut", 1)).isEqualTo(1);
    }

    @Test
    void leaderWhoseDiskHangs_isUnhealthy_andHandsOver() throws Exception {
        cluster.end("c");
        cluster.start("c", "timeout", "5s");
        TestMember c = cluster.member("c");
        c.awaitReady();
        cluster.member("a").cluster().lead("c");
        CompletableFuture<Void> disk = new CompletableFuture<>();
        delayFsync(c, disk);
        try {
            assertThat(cluster.object("a").put("bolt", 1)).isEqualTo(1);
            c.await(ClusterCode.CLUSTER_MEMBER_STALLED);
            assertThat(c.cluster().isHealthy() || c.cluster().isReady()).isFalse();
        } finally {
            disk.complete(null);
        }
        c.awaitReady();
        assertThat(cluster.object("c").put("bolt", 1)).isEqualTo(2);
    }

    /** Until its successor commits an entry, the former leader has applied every committed one. */
    @Test
    void formerLeaderWhoseDiskHangs_staysUnhealthy() throws Exception {
        cluster.end("c");
        cluster.start("c", "timeout", "5s");
        TestMember c = cluster.member("c");
        c.awaitReady();
        cluster.member("a").cluster().lead("c");
        cluster.object("c").put("bolt", 1);
        CompletableFuture<Void> disks = new CompletableFuture<>();
        long last = c.node().committed() + 1;
        delayFsync(c, disks, last);
        delayFsync(cluster.member("a"), disks, last + 1);
        delayFsync(cluster.member("b"), disks, last + 1);
        try {
            Stock stock = cluster.object("c");
            assertThatThrownBy(() -> stock.put("bolt", 1)).isInstanceOf(OutcomeUnknownException.class);
            Waiting.until(() -> !c.node().leads());
            Waiting.pass(2_000); // Several polls of the members, but less than the timeout.

            assertThat(c.cluster().isHealthy() || c.cluster().isReady()).isFalse();
            assertThat(c.cluster().getProblem()).contains("Check its disk");
        } finally {
            disks.complete(null);
        }
        c.awaitReady();
    }

    @Test
    void followerWhoseFsyncFails_isNoPartOfAMajority() throws Exception {
        cluster.end("b");
        Stock stock = cluster.start("b", "timeout", "5s");
        cluster.member("b").awaitReady();
        cluster.member("a").cluster().lead("b");
        cluster.end("c");
        cluster.object("a").put("bolt", 1);

        delayFsync(cluster.member("a"), CompletableFuture.failedFuture(new IOException("input/output error")));

        assertThatThrownBy(() -> stock.put("bolt", 1)).isInstanceOf(OutcomeUnknownException.class);
    }

    private static void delayFsync(TestMember member, CompletableFuture<Void> until) throws Exception {
        delayFsync(member, until, 0);
    }

    /** Ratis's log writer asks its state machine to flush before each fsync. */
    private static void delayFsync(TestMember member, CompletableFuture<Void> until, long fromIndex) throws Exception {
        member.interceptLogWriter(new BaseStateMachine() {
            @Override
            public CompletableFuture<Void> flush(long index) {
                if (index < fromIndex) {
                    return CompletableFuture.completedFuture(null);
                }
                until.exceptionally(failure -> null).join();
                return until;
            }
        });
    }

    /** One step back per reply would take eight minutes. */
    @Test
    void formerLeaderWithManyUncommittedEntries_returns() throws Exception {
        for (String each : TestCluster.NAMES) { // A snapshot would spare the search.
            cluster.end(each);
            cluster.start(each, "snapshotEvery", "100000");
            cluster.member(each).awaitReady();
        }
        String name = cluster.member("a").leader();
        Stock other = cluster.object(name.equals("a") ? "b" : "a");
        Node leader = cluster.member(name).node();
        long committed = leader.committed();
        network.isolate(name);
        var unused = appendMany(leader);
        Waiting.until(() -> !leader.leads());
        assertThat(leader.member().getRaftLog().getNextIndex()).isGreaterThan(committed + 1_000);

        other.put("bolt", 1);
        String next = cluster.member(name.equals("a") ? "b" : "a").leader();
        appendMany(cluster.member(next).node()).join();
        // A leader starts from the end of its own log, which is now beyond the conflict.
        String last = TestCluster.NAMES.stream()
                .filter(each -> !each.equals(name) && !each.equals(next))
                .findFirst()
                .orElseThrow();
        cluster.member(next).cluster().lead(last);
        network.heal(true);

        Waiting.until(() -> cluster.object(name).toString().equals("1"));
    }

    private static CompletableFuture<?> appendMany(Node leader) {
        return CompletableFuture.allOf(
                Stream.generate(() -> leader.append(Command.nothing().encoded()))
                        .limit(2_000)
                        .toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void withoutStandIns_removalEndsTheInstancesOfOtherMembers() throws Exception {
        cluster.end("c");
        cluster.start("c", "standIns", "false");
        Basket removed = cluster.member("c").cart("gone");
        removed.add(100);

        cluster.member("a").remove("gone");

        assertThatThrownBy(removed::total).hasMessageContaining("was removed");
        assertThat(cluster.member("c").cart("gone").add(100)).isEqualTo(119);
    }
}
