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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members that are processes, and are killed, paused, cut off and slowed while each has clients. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(value = 45, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KilledMembersTest {
    private static final int ROUNDS = Integer.getInteger("reknit.cluster.rounds", 200);
    private static final List<String> NAMES = TestCluster.NAMES;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random chance = new Random(seed);
    private final Map<String, MemberProcess> running = new ConcurrentHashMap<>();
    private Network network;

    /** With its share of a hundred rounds. A new process takes most of the time. */
    private enum Fault {
        KILL(12),
        KILL_ALL(1),
        LOSE_FOLDER(2),
        PAUSE(25),
        ISOLATE(25),
        CUT_LINK(10),
        CUT_ONE_WAY(10),
        DELAY(15);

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
    void answers_areThoseOfOneObject() throws Exception {
        System.out.println("reknit.seed=" + seed + ", logs in " + folder);
        network = new Network(NAMES);
        restart(NAMES);
        for (MemberProcess each : running.values()) {
            Waiting.answered(() -> each.ask("first", 0));
        }
        List<Fault> faults = new ArrayList<>();
        Stream.of(Fault.values()).forEach(each -> faults.addAll(Collections.nCopies(each.share, each)));
        Collections.shuffle(faults, chance);
        Map<String, Integer> counts = new TreeMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            round("round" + round, faults.get(round % faults.size()), counts);
        }
        counts.put("batched", Integer.valueOf(running.get("a").ask("batched")));
        System.out.println(ROUNDS + " rounds: " + counts);
        assertThat(counts.get("batched")).isGreaterThan(ROUNDS);
        assertThat(counts.get("calls")).isGreaterThan(ROUNDS * 20);
        for (String each : NAMES) {
            assertThat(Files.readAllLines(folder.resolve(each + ".err"))).noneMatch(line -> line.contains("Diverged"));
        }
    }

    private void round(String article, Fault fault, Map<String, Integer> counts) throws Exception {
        String victim = chance.nextBoolean() ? running.get("a").ask("leader") : NAMES.get(chance.nextInt(NAMES.size()));
        int beside = chance.nextInt(6);
        Clients clients =
                new Clients(NAMES, (member, amount) -> running.get(member).ask(article, amount, beside));
        Waiting.pass(chance.nextInt(200));
        harm(fault, victim);
        Waiting.pass(200 + chance.nextInt(1_600));
        if (fault == Fault.PAUSE) {
            running.get(victim).signal("CONT");
        }
        network.heal(chance.nextBoolean());
        History history = clients.end();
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
                            "leaderTimeout",
                            "600ms",
                            "patience",
                            "1s",
                            "snapshotEvery",
                            "50",
                            "compareEvery",
                            "2s"));
        }
    }
}
