package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.NoQuorumException;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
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

    @Test
    void memberOnANetworkWithoutASecret_doesNotStart() throws Exception {
        // Only the settings are read, so nothing binds or contacts these addresses.
        try (TestMember member = new TestMember("a", "a=192.0.2.1:7000,b=192.0.2.2:7000", folder)) {
            assertThatThrownBy(() -> ClusterSettings.of(settings(member)))
                    .hasMessageContaining("reknit.store.default.secret");

            member.set("secret", "none");
            assertThat(ClusterSettings.of(settings(member)).tls()).isNull();
            assertThat(folder).isEmptyDirectory();
        }
    }

    @Test
    void encryptionThatWouldNotCoverTheLog_needsAnEncryptedVolume(@TempDir Path elsewhere) throws Exception {
        Path keys = Files.writeString(
                Files.createTempFile(elsewhere, "keys", ""),
                "one = " + Base64.getEncoder().encodeToString(new byte[32]));
        try (TestMember alone = TestMember.alone(folder).set("encryption", "file:" + keys)) {
            assertThat(alone.make(Stock.class, "Inventory", "one").put("bolt", 1))
                    .isEqualTo(1);
        }
        try (TestMember member =
                new TestMember("a", TestMember.members("a", "b"), folder).set("encryption", "file:" + keys)) {
            assertThatThrownBy(member::start).hasStackTraceContaining("reknit.store.default.encryptedVolume = on");
            assertThat(folder).isDirectoryNotContaining("glob:**/replica-*");

            member.set("encryptedVolume", "on");
            assertThat(ClusterSettings.of(settings(member)).files().keys()).isNotNull();
        }
    }

    private static StoreSettings settings(TestMember member) {
        return Stores.of(member.environment()).settings(Stores.DEFAULT, null);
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
                assertThat(folder).isEmptyDirectory();
            }
        }
    }
}
