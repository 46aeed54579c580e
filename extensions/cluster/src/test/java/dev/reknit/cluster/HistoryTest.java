package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.cluster.SeededStoreProvider.Defect;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The clients of three members in one JVM see a linearizable object under any network fault. {@link KilledMembersTest}
 * is the long form.
 */
@Tag("integration")
@Timeout(300)
class HistoryTest {
    private static Network network;
    private static TestCluster cluster;

    @BeforeAll
    static void startAll(@TempDir Path folder) throws Exception {
        network = new Network(TestCluster.NAMES);
        cluster = new TestCluster(
                        folder,
                        network.members(),
                        each -> each.set(
                                "type",
                                "seeded",
                                "bind",
                                network.bind(each.toString()),
                                "electionTimeout",
                                "1s",
                                "timeout",
                                "2s",
                                "snapshotEvery",
                                "20"))
                .startAll();
    }

    @AfterAll
    static void endAll() throws IOException {
        cluster.close();
        network.close();
    }

    @AfterEach
    void heal() throws Exception {
        SeededStoreProvider.defect = null;
        network.heal(false);
        cluster.awaitAll();
    }

    @Test
    void leaderCutOff_historyIsLinearizable() throws Exception {
        String leader = cluster.member("a").leader();
        Clients clients = new Clients(
                TestCluster.NAMES,
                (member, amount) -> amount == 0
                        ? cluster.object(member).left("bolt")
                        : cluster.object(member).put("bolt", amount));
        network.delay(leader, 20);
        Waiting.answered(() -> cluster.object(leader).left("bolt") > 0 || clients.unanswered() > 0 ? true : null);
        network.isolate(leader);
        cluster.member(leader).await(ClusterEvent.WithoutLeader.class);
        Waiting.until(() -> clients.refused() > 0);
        network.heal(true);
        assertThat(clients.end().isLinearizable()).isTrue();
        assertThat(cluster.member(leader).meter("outages")).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void seededDefect_isDetected(Defect defect) throws Exception {
        String leader = cluster.member("a").leader();
        String apart = leader.equals("c") ? "b" : "c";
        boolean reads = defect == Defect.READ_WITHOUT_ASKING;
        Stock writer = cluster.object(reads ? leader : apart);
        Stock reader = cluster.object(reads ? apart : leader);
        History history = new History();
        network.isolate(apart);
        SeededStoreProvider.defect = defect;
        Waiting.answered(() -> {
            long began = history.moment();
            try {
                return history.add(1, () -> writer.put(defect.name(), 1));
            } catch (OutcomeUnknownException unknown) {
                history.unanswered(1, began);
                return null;
            }
        });
        assertThat(history.isLinearizable()).isTrue();
        Waiting.answered(() -> history.get(() -> reader.left(defect.name())));
        assertThat(history.isLinearizable()).isFalse();
    }
}
