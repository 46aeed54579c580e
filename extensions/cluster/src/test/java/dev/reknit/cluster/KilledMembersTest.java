package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks linearizability while member processes suffer faults and each has clients. Every other round uses a keyed
 * object, which the clients also remove.
 */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(value = 45, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class KilledMembersTest {
    private static final int ROUNDS = Integer.getInteger("reknit.cluster.rounds", 50);
    private static final List<String> NAMES = TestCluster.NAMES;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random chance = new Random(seed);
    private final Map<String, MemberProcess> running = new ConcurrentHashMap<>();
    private Network network;

    /** Each fault has a weight, because starting a process takes most of the time. */
    private enum Fault {
        KILL(12),
        KILL_ALL(1),
        LOSE_FOLDER(2),
        PAUSE(25),
        ISOLATE(25),
        CUT_LINK(10),
        CUT_ONE_WAY(10),
        DELAY(15),
        FULL_DISK(10),
        ALL_DISKS_FULL(2),
        CLOCK_SKEW(8),
        ROLLING_RESTART(3);

        private final int share;

        Fault(int share) {
            this.share = share;
        }
    }

    @AfterEach
    void endAll() throws IOException {
        running.values().forEach(MemberProcess::close);
        network.close();
    }

    @Test
    void history_isLinearizable() throws Exception {
        System.out.println("reknit.seed=" + seed + ", logs in " + folder);
        network = new Network(NAMES);
        restart(NAMES);
        for (MemberProcess each : running.values()) {
            Waiting.answered(() -> each.ask("first", 0));
        }
        List<Fault> faults = new ArrayList<>();
        Stream.of(Fault.values()).forEach(each -> faults.addAll(Collections.nCopies(each.share, each)));
        Collections.shuffle(faults, chance);
        // A short run, too, has each fault with both kinds of object.
        Stream.of(Fault.values()).forEach(each -> faults.addAll(0, List.of(each, each)));
        if (!MemberProcess.canFillDisk()) {
            faults.removeAll(List.of(Fault.FULL_DISK, Fault.ALL_DISKS_FULL));
        }
        Map<String, Integer> counts = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            round((round % 2 == 0 ? "round" : MemberProcess.KEYED) + round, faults.get(round % faults.size()), counts);
        }
        counts.put("batched", Integer.valueOf(running.get("a").ask("batched")));
        System.out.println(ROUNDS + " rounds: " + counts);
        assertThat(counts.get("batched")).isGreaterThan(ROUNDS / 2);
        assertThat(counts.get("calls")).isGreaterThan(ROUNDS * 20);
        for (String each : NAMES) {
            assertThat(Files.readAllLines(folder.resolve(each + ".err"))).noneMatch(line -> line.contains("Diverged"));
        }
    }

    /** Injects one fault while clients call an object, and checks their history. Adds its statistics to the counts. */
    private void round(String article, Fault fault, Map<String, Integer> counts) throws Exception {
        String victim = chance.nextBoolean() ? running.get("a").ask("leader") : NAMES.get(chance.nextInt(NAMES.size()));
        int beside = chance.nextInt(6);
        Clients clients = new Clients(
                NAMES,
                article.startsWith(MemberProcess.KEYED),
                fault == Fault.ROLLING_RESTART ? 1_000 : 120,
                (member, amount) -> running.get(member).ask(article, amount, beside));
        Waiting.pass(chance.nextInt(200));
        harm(fault, victim);
        Waiting.pass(200 + chance.nextInt(1_600));
        heal(fault, victim);
        History history = clients.end();
        for (MemberProcess each : running.values()) {
            each.awaitReady();
        }
        System.out.println(
                Instant.now() + " " + article + ": " + fault + " " + victim + ", " + history.size() + " calls");
        assertThat(history.isLinearizable()).as("%s of seed %s", article, seed).isTrue();
        Map.of(
                        fault.name(),
                        1,
                        "calls",
                        history.size(),
                        "refused",
                        clients.refused(),
                        "unanswered",
                        clients.unanswered())
                .forEach((what, count) -> counts.merge(what, count, Integer::sum));
    }

    private void harm(Fault fault, String victim) throws Exception {
        String other = NAMES.get((NAMES.indexOf(victim) + 1 + chance.nextInt(2)) % NAMES.size());
        switch (fault) {
            case KILL -> restart(List.of(victim));
            case KILL_ALL -> restart(NAMES);
            case LOSE_FOLDER -> {
                running.get(victim).close();
                FileUtils.deleteFully(folder.resolve("replica-" + victim));
                restart(List.of(victim));
            }
            case PAUSE -> running.get(victim).signal("STOP");
            case ISOLATE -> network.isolate(victim);
            case CUT_LINK -> {
                network.cut(victim, other);
                network.cut(other, victim);
            }
            case CUT_ONE_WAY -> NAMES.forEach(each -> network.cut(each, victim));
            case DELAY -> network.delay(victim, 20 + chance.nextInt(400));
            case FULL_DISK -> fillDisks(List.of(victim), true);
            case ALL_DISKS_FULL -> fillDisks(NAMES, true);
            case CLOCK_SKEW -> running.get(victim).ask("skew " + (chance.nextBoolean() ? 24 : -24));
            case ROLLING_RESTART -> {
                for (String each : NAMES) {
                    running.get(each).stop();
                    restart(List.of(each));
                    running.get(each).awaitReady();
                }
            }
        }
    }

    private void heal(Fault fault, String victim) throws Exception {
        MemberProcess member = running.get(victim);
        switch (fault) {
            case PAUSE -> member.signal("CONT");
            case FULL_DISK, ALL_DISKS_FULL -> fillDisks(NAMES, false);
            case CLOCK_SKEW -> {
                String[] time = {""};
                Waiting.until(() -> (time[0] = member.ask("time")).matches("\\d+"));
                assertThat(Long.parseLong(time[0]) - System.currentTimeMillis()).isBetween(-60_000L, 60_000L);
                member.ask("skew 0");
            }
            default -> network.heal(chance.nextBoolean());
        }
    }

    private void fillDisks(List<String> names, boolean full) throws Exception {
        for (String each : names) {
            running.get(each).fillDisk(full);
        }
    }

    private void restart(List<String> names) throws IOException {
        names.stream().filter(running::containsKey).map(running::get).forEach(MemberProcess::close);
        for (String each : names) {
            running.put(
                    each,
                    new MemberProcess(
                            MemberProcess.class,
                            "-XX:TieredStopAtLevel=1",
                            each,
                            network.members(),
                            folder,
                            "bind",
                            network.bind(each),
                            "electionTimeout",
                            "600ms",
                            "timeout",
                            "1s",
                            "snapshotEvery",
                            "50",
                            "compareEvery",
                            "2s"));
        }
    }
}
