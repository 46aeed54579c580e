package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoQuorumException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Cluster settings that do not have the effect that they suggest. */
@Tag("integration")
@Timeout(300)
class IgnoredSettingsTest {
    @TempDir
    private Path folder;

    @Test
    void newAddressesOfAllMembers_areReported() throws Exception {
        String before = TestMember.members("a", "b");
        try (TestCluster cluster = new TestCluster(folder, before, each -> {})) {
            cluster.start("a");
            cluster.start("b").put("bolt", 1);
            cluster.member("a").awaitReady();
            assertThat(cluster.member("a").events(ClusterCode.CLUSTER_MEMBER_LIST_IGNORED))
                    .isEmpty();
        }
        String after = TestMember.members("a", "b");

        try (TestCluster moved =
                new TestCluster(folder, after, each -> each.set("electionTimeout", "200ms", "timeout", "1s"))) {
            Stock stock = moved.start("a");

            String[] lists = {before.replace(",", ", "), after.replace(",", ", ")};
            assertThat(moved.member("a").await(ClusterCode.CLUSTER_MEMBER_LIST_IGNORED))
                    .contains(lists);
            assertThatThrownBy(() -> stock.left("bolt"))
                    .isInstanceOf(NoQuorumException.class)
                    .hasMessageContainingAll(lists)
                    .hasMessageContaining("reknit recover");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | a=1,b=2 | type",
                "'' | '' | type",
                "cluster | '' | members",
                "cluster | a=1, | members",
                "cluster | b=2 | members",
                "cluster | a=1 |",
                "folder | a=1,b=2 |"
            })
    void memberThatWouldRunAloneByMistake_doesNotStart(String type, String members, String property) throws Exception {
        try (TestMember member = new TestMember("a", members, folder)) {
            if (type.isEmpty()) {
                member.environment().configuration().remove("reknit.store.default.type");
            } else {
                member.set("type", type);
            }
            if (property == null) {
                assertThat(member.make(Stock.class, "Inventory", "one").put("bolt", 1))
                        .isEqualTo(1);
            } else {
                assertThatThrownBy(() -> member.make(Stock.class, "Inventory", "one"))
                        .rootCause()
                        .hasMessageContainingAll("reknit.store.default." + property, "to folder to run alone");
                assertThat(member.events(ClusterCode.CLUSTER_RUNS_ALONE)).isNotEmpty();
                assertThat(folder).isEmptyDirectory();
            }
        }
    }
}
