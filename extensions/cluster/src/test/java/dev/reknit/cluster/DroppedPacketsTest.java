package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks linearizability and recovery while packets between network namespaces are dropped. */
@Tag("integration")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@EnabledIf(value = "dev.reknit.cluster.Hosts#areAvailable", disabledReason = "needs root, iproute2 and nftables")
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DroppedPacketsTest {
    /** By default, each partition is applied once to the leader and once to a follower. */
    private static final int ROUNDS = Integer.getInteger("reknit.cluster.rounds", 2 * Partition.values().length);

    private static final List<String> NAMES = TestCluster.NAMES;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Map<String, MemberProcess> running = new ConcurrentHashMap<>();
    private Hosts hosts;

    private enum Partition {
        /** The victim exchanges no packet with the others. */
        FULL,
        /** The victim's packets arrive, but none reaches it. */
        ONE_WAY,
        /** The victim can call the others, but they cannot call it. */
        INBOUND_CONNECTIONS,
        /** The victim and one member reach only the third. */
        BRIDGE
    }

    @BeforeEach
    void startAll() throws Exception {
        System.out.println("reknit.seed=" + seed + ", logs in " + folder);
        hosts = new Hosts(NAMES);
        for (String each : NAMES) {
            running.put(
                    each,
                    new MemberProcess(
                            hosts.launcher(each),
                            MemberProcess.class,
                            List.of("-XX:TieredStopAtLevel=1"),
                            each,
                            hosts.members(),
                            folder,
                            "secret",
                            "none",
                            "electionTimeout",
                            "1s",
                            "timeout",
                            "2s",
                            "compareEvery",
                            "2s"));
        }
        for (MemberProcess each : running.values()) {
            Waiting.answered(() -> each.ask("first", 0));
        }
    }

    @AfterEach
    void endAll() {
        running.values().forEach(MemberProcess::close);
        hosts.close();
    }

    @Test
    void history_isLinearizable() throws Exception {
        int failed = 0;
        for (int round = 0; round < ROUNDS; round++) {
            Partition partition = Partition.values()[round / 2 % Partition.values().length];
            String victim = round % 2 == 0 ? running.get("a").ask("leader") : follower();
            String article = "round" + round;
            Clients clients = new Clients(
                    NAMES, false, 300, (member, amount) -> running.get(member).ask(article, amount, 2));
            Waiting.pass(random.nextInt(300));
            cut(partition, victim);
            Waiting.pass(3_000 + random.nextInt(3_000));
            hosts.heal();
            History history = clients.end();
            for (MemberProcess each : running.values()) {
                each.awaitReady();
            }

            System.out.println(article + ": " + partition + " " + victim + ", " + history.size() + " calls, "
                    + clients.refused() + " refused");
            assertThat(history.isLinearizable())
                    .as("%s of seed %s", article, seed)
                    .isTrue();
            failed += clients.refused() + clients.unanswered();
        }
        assertThat(failed).as("calls that met a partition").isPositive();
        for (String each : NAMES) {
            assertThat(Files.readAllLines(folder.resolve(each + ".err"))).noneMatch(line -> line.contains("Diverged"));
        }
    }

    /** After a minute without acknowledgements, TCP's next retransmission is more than 40 seconds away. */
    @Test
    void followerAfterALongPartition_returnsBeforeTcpRetransmits() throws Exception {
        String leader = running.get("a").ask("leader");
        String victim = follower();
        cut(Partition.FULL, victim);
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (end - System.nanoTime() > 0) {
            running.get(leader).ask("bolt 1 0");
            Waiting.pass(200);
        }
        hosts.heal();
        long healed = System.nanoTime();

        Waiting.answered(() -> running.get(victim).ask("bolt", 0));

        Duration absent = Duration.ofNanos(System.nanoTime() - healed);
        System.out.println("back after " + absent);
        assertThat(absent).isLessThan(Duration.ofSeconds(25));
    }

    private String follower() {
        return NAMES.get((NAMES.indexOf(running.get("a").ask("leader")) + 1 + random.nextInt(2)) % NAMES.size());
    }

    private void cut(Partition partition, String victim) throws IOException, InterruptedException {
        List<String> others =
                NAMES.stream().filter(each -> !each.equals(victim)).toList();
        for (String other : partition == Partition.BRIDGE ? List.of(others.get(random.nextInt(2))) : others) {
            switch (partition) {
                case FULL, BRIDGE -> {
                    hosts.drop(other, victim);
                    hosts.drop(victim, other);
                }
                case ONE_WAY -> hosts.drop(other, victim);
                case INBOUND_CONNECTIONS -> hosts.dropRequests(other, victim);
            }
        }
    }
}
