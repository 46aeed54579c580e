package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoQuorumException;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.durable.backup.StoreBackups;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member that restarts catches up, also if its files are lost or damaged. A cluster can be restored from a backup.
 */
@Timeout(300)
@Tag("integration")
class RestartTest {
    private static TestCluster cluster;

    @TempDir
    private static Path folder;

    @BeforeAll
    static void startAll() throws Exception {
        cluster = new TestCluster(
                        folder,
                        TestMember.members("a", "b", "c"),
                        each -> each.set(
                                "snapshotEvery",
                                "20",
                                "electionTimeout",
                                "2s",
                                "backup.to",
                                folder.resolve("backups").toString()))
                .startAll();
    }

    @AfterAll
    static void endAll() {
        cluster.close();
    }

    @Test
    void memberThatWasAway_hasWhatTheOthersDid() throws Exception {
        cluster.end("a");
        for (int i = 0; i < 45; i++) {
            cluster.object("b").put("bolt", 1);
        }
        assertThat(cluster.start("a").left("bolt")).isEqualTo(45);
    }

    @Test
    void memberWithoutMajority_rejectsCalls_exceptReadsWithAStalenessBound() throws Exception {
        cluster.object("a").put("nut", 1);
        cluster.close();
        Stock alone = cluster.start("a", "timeout", "1s");
        assertThatThrownBy(() -> alone.put("nut", 1))
                .isInstanceOf(NoQuorumException.class)
                .hasMessageContaining(
                        "Inventory.put(String,int) was not called: member a has not reached a majority for 1000 ms");
        assertThatThrownBy(() -> alone.left("nut"))
                .isInstanceOf(NoQuorumException.class)
                .hasMessageContaining("Inventory.left(String) was not called: member a has not reached a majority");
        Total plain = cluster.member("a").make(Total.class, "PlainTotal", "plain");
        assertThatThrownBy(plain::sum)
                .isInstanceOf(NoQuorumException.class)
                .hasMessageContaining("Sum.sum() was not called: member a has not reached a majority");
        assertThatThrownBy(plain::calls).isInstanceOf(NoQuorumException.class);
        assertThat(plain).hasToString("plain");
        Stock lenient = cluster.start("b", "maxReadAge", "1h");
        assertThat(lenient.left("nut")).isEqualTo(1);
        lenient.put("nut", 1);
        assertThat(lenient.left("nut")).isEqualTo(2);
        cluster.end("a");
        assertThat(lenient.left("nut")).isEqualTo(2);
        cluster.close();
        cluster.startAll();
    }

    @Test
    void memberThatHasLostItsFolder_rejoinsWithANewIdentity() throws Exception {
        cluster.object("a").put("pin", 1);
        String before = mark("c");
        cluster.end("c");
        FileUtils.deleteFully(cluster.folder("c"));
        assertThat(cluster.start("c").put("pin", 1)).isEqualTo(2);
        assertThat(mark("c")).startsWith("c~").isNotEqualTo(before);
        cluster.awaitAll().end("a");
        assertThat(cluster.object("c").put("pin", 1)).isEqualTo(3); // It has a vote.
        assertThat(cluster.start("a").left("pin")).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot\\.\\d+_\\d+", "log_.*"})
    void memberWithDamagedFiles_isRebuiltFromTheOthers(String which) throws Exception {
        cluster.object("a").put(which, 7);
        cluster.awaitAll().end("c");
        try (Stream<Path> files = Files.walk(cluster.folder("c"))) {
            for (Path each : files.filter(file -> file.getFileName().toString().matches(which))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(each);
                bytes[30] ^= 1;
                Files.write(each, bytes);
            }
        }
        assertThat(cluster.start("c").left(which)).isEqualTo(7);
        assertThat(cluster.member("c").await(ClusterEvent.Renewed.class).reason())
                .contains("code=CLUSTER_MEMBER_REBUILT", "damaged", "replica-c.aside");
    }

    @Test
    void backup_isRestoredToThreeMembers_orToOne() throws Exception {
        Cluster operator = cluster.member("a").cluster();
        cluster.object("a").put("cog", 1);
        long first = operator.backUp();
        cluster.object("b").put("cog", 1);
        cluster.member("c").make(Stock.class, "Inventory", "of c").put("cog", 8);
        cluster.member("b").make(Stock.class, "Inventory", "of b").put("cog", 9);
        cluster.end("c"); // No running member has executed the call.
        assertThat(operator.backUp()).isGreaterThan(first);
        cluster.object("a").put("cog", 1);
        cluster.close();
        for (String each : TestCluster.NAMES) {
            FileUtils.deleteFully(folder.resolve(each));
        }
        restore(0, "alone");
        try (TestMember alone = TestMember.alone(folder.resolve("alone"))) {
            assertThat(alone.make(Stock.class, "Inventory", "one").put("cog", 10))
                    .isEqualTo(11);
        }
        restore(1, "b");
        assertThat(cluster.startAll().object("c").left("cog")).isEqualTo(2);
        assertThat(cluster.member("a").make(Stock.class, "Inventory", "of c").left("cog"))
                .isEqualTo(8);
        assertThat(cluster.member("a").make(Stock.class, "Inventory", "of b").left("cog"))
                .isEqualTo(9);
    }

    private static void restore(int backup, String to) throws IOException {
        try (BackupRepository backups =
                        BackupRepository.open(DiskFolder.open(folder.resolve("backups")), null, Instant::now);
                Folder target = DiskFolder.open(folder.resolve(to))) {
            StoreBackups.restore(backups, backups.backups().get(backup), target);
        }
    }

    /** Returns the identity that a member has stored in its folder. */
    private static String mark(String name) throws IOException {
        return Files.readString(cluster.folder(name).resolve("member"));
    }
}
