package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member whose disk is full reports it, acknowledges nothing that it cannot write, and keeps its data. Member
 * {@code a} runs in a child process, whose disk the tests fill; {@code b} and {@code c} run in this JVM.
 */
@Timeout(300)
@EnabledIf("dev.reknit.cluster.MemberProcess#canFillDisk")
@Tag("integration")
class FullDiskTest {
    @Test
    void memberWithAFullDisk_isUnhealthy_andRejoinsWhenThereIsSpace(@TempDir Path folder) throws Exception {
        String members = TestMember.members("a", "b", "c");
        // The first member by name founds the cluster, and leads it.
        try (MemberProcess a = start(members, folder);
                TestCluster others = others(members, folder)) {
            others.start("c");
            Stock stock = others.start("b");
            stock.put("bolt", 1);
            a.awaitReady();

            a.fillDisk(true);
            assertThat(stock.put("bolt", 1)).isEqualTo(2);

            Waiting.until(() -> a.ask("CLUSTER_STORAGE_FAILED").contains("replica-a"));
            assertThat(a.ask("gauges")).isEqualTo("0 0");
            assertThat(a.ask("problem")).contains("cannot write", "replica-a");
            assertThat(others.member("b").cluster().getMembers().get(0).problem())
                    .isNotEmpty();

            a.fillDisk(false);
            Waiting.until(() -> a.ask("gauges").equals("1 1"));
            Waiting.until(() -> a.ask("CLUSTER_STORAGE_RECOVERED").contains("replica-a"));
            assertThat(a.ask("CLUSTER_MEMBER_REBUILT")).isEqualTo("[]");
            others.end("c");
            assertThat(a.ask("bolt", 1)).isEqualTo(3);
        }
    }

    @Test
    void electionWithAFullDisk_keepsTheMembersData_acrossARestart(@TempDir Path folder) throws Exception {
        String members = TestMember.members("a", "b", "c");
        try (TestCluster others = others(members, folder)) {
            try (MemberProcess a = start(members, folder)) {
                others.start("c");
                others.start("b").put("bolt", 1);
                others.awaitAll();
                a.awaitReady();
                a.fillDisk(true);

                others.member("b").cluster().lead("b");
                Waiting.until(() -> a.ask("CLUSTER_STORAGE_FAILED").contains("replica-a"));
                a.stop();
            }
            others.end("c"); // Without a majority, a could not be rebuilt.

            try (MemberProcess a = start(members, folder)) {
                Waiting.until(() -> {
                    assertThat(a.ask("CLUSTER_REBUILD_BLOCKED")).isEqualTo("[]");
                    return a.ask("ready").equals("true");
                });
                assertThat(a.ask("bolt", 1)).isEqualTo(2);
            }
        }
    }

    @Test
    void followerWithAFullDisk_acknowledgesNoResentEntry(@TempDir Path folder) throws Exception {
        String members = TestMember.members("a", "b", "c");
        try (MemberProcess a = start(members, folder);
                TestCluster others = others(members, folder)) {
            others.start("c");
            Stock stock = others.start("b");
            others.awaitAll();
            a.awaitReady();
            others.member("b").cluster().lead("b");
            others.end("c");
            stock.put("bolt", 1);

            a.fillDisk(true);
            CompletableFuture<Void> call = Waiting.beside(() -> stock.put("bolt", 1));
            Waiting.until(() -> a.ask("CLUSTER_STORAGE_FAILED").contains("replica-a"));

            assertThat(call).as("a call that only the leader has on disk").isNotDone();
            a.fillDisk(false);
            call.join();
            assertThat(a.ask("bolt", 0)).isEqualTo(2);
        }
    }

    private static MemberProcess start(String members, Path folder) throws IOException {
        return new MemberProcess(
                MemberProcess.class, "-XX:TieredStopAtLevel=1", "a", members, folder, "electionTimeout", "2s");
    }

    private static TestCluster others(String members, Path folder) {
        return new TestCluster(folder, members, each -> each.set("electionTimeout", "2s"));
    }
}
