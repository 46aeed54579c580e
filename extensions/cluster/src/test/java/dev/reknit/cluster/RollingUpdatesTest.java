package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.NoQuorumException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.launcher.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks linearizability while member processes restart with another setting or method body. */
@Tag("integration")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RollingUpdatesTest {
    private static final int UPDATES = Integer.getInteger("reknit.cluster.updates", 4);
    private static final String RELEASE = "reknit.cluster.release";
    private static final String THIS_BUILD = System.getProperty("java.class.path");
    private static final List<String> NAMES = TestCluster.NAMES;

    /** A total has the sum of the amounts above these bits, and the fees of whichever members decided below them. */
    private static final int FEE_BITS = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final String members = TestMember.members("a", "b", "c");
    private final Map<String, MemberProcess> running = new ConcurrentHashMap<>();

    /** Answers {@code KEY AMOUNT}, where 0 reads and -1 inflates, and queries like {@link MemberProcess#main}. */
    public static void main(String[] arguments) throws Exception {
        TestMember member = MemberProcess.member(arguments).postage(Integer.getInteger("postage"));
        member.start();
        Map<String, Bills> objects = new HashMap<>();
        MemberProcess.serve(words -> {
            if (words[0].equals("stop")) {
                member.close();
                return "stopped";
            } else if (words.length == 1) {
                return words[0].equals("ready")
                        ? member.cluster().isReady()
                        : member.events(ClusterCode.valueOf(words[0]));
            }
            Bills bills;
            synchronized (objects) {
                if (!objects.containsKey(words[0])) {
                    objects.put(words[0], member.bills("FlatBilling", words[0], Integer.getInteger("fee")));
                }
                bills = objects.get(words[0]);
            }
            long amount = Long.parseLong(words[1]);
            if (amount < 0) {
                bills.inflate();
            }
            return amount > 0 ? bills.bill(amount << FEE_BITS) : bills.billed();
        });
    }

    private void startAll(String classPath) throws Exception {
        System.out.println("reknit.seed=" + seed + ", logs in " + folder);
        for (String each : NAMES) {
            restart(each, 0, 10, classPath);
        }
        awaitReady();
    }

    @AfterEach
    void endAll() {
        running.values().forEach(MemberProcess::close);
    }

    @Test
    void history_isLinearizable() throws Exception {
        startAll(THIS_BUILD);
        update(UPDATES, update -> THIS_BUILD);
    }

    /** Goes from an earlier release to this build and back, and upgrades again. The property is a class path of its jars. */
    @Test
    @EnabledIfSystemProperty(named = RELEASE, matches = ".+")
    void upgradeOfReknit_keepsTheHistoryLinearizable() throws Exception {
        String release = Stream.concat(
                        Stream.of(System.getProperty(RELEASE)),
                        Stream.of(THIS_BUILD.split(File.pathSeparator))
                                .filter(each -> !each.matches(
                                        ".*(reknit-(?!test-launcher)[^/]*[.]jar|(?<!launcher)/target/classes)")))
                .collect(Collectors.joining(File.pathSeparator));
        startAll(release);
        update(3, update -> update == 2 ? release : THIS_BUILD);
    }

    private void update(int updates, IntFunction<String> classPath) throws Exception {
        for (int update = 1; update <= updates; update++) {
            for (String victim : NAMES) {
                String key = "update" + update + victim;
                boolean large = random.nextBoolean();
                boolean killed = random.nextBoolean();
                Waiting.answered(() -> ask("a", key, large ? -1 : 0));
                Map<Long, Set<Long>> totals = new ConcurrentHashMap<>();
                Clients clients = new Clients(NAMES, false, 1_000, (member, amount) -> {
                    long total = ask(member, key, amount);
                    totals.computeIfAbsent(total >> FEE_BITS, any -> ConcurrentHashMap.newKeySet())
                            .add(total);
                    return (int) (total >> FEE_BITS);
                });
                Waiting.pass(2_000 + random.nextInt(1_000));
                if (!killed) {
                    running.get(victim).stop();
                }
                // The setting and the code change in turn.
                restart(victim, (update + 1) / 2, 10 + update / 2, classPath.apply(update));
                awaitReady();
                Waiting.pass(2_000);
                History history = clients.end();

                System.out.println(key + ": large " + large + ", killed " + killed + ", " + history.size() + " calls, "
                        + clients.refused() + " refused, " + clients.unanswered() + " unanswered");
                assertThat(totals.values()).as("%s of seed %s", key, seed).allMatch(each -> each.size() == 1);
                assertThat(history.isLinearizable())
                        .as("%s of seed %s", key, seed)
                        .isTrue();
            }
        }
        assertThat(Files.readString(folder.resolve("a.err"))).contains("CLUSTER_OUTCOME_DIFFERS");
    }

    @Test
    void crashOfAllAndAnUpdate_givesTheAcknowledgedResult_orIsRejected() throws Exception {
        startAll(THIS_BUILD);
        Waiting.answered(() -> ask("a", "large", -1));
        long large = ask("a", "large", 1);
        long small = ask("a", "small", 1);
        running.values().forEach(MemberProcess::close);

        for (String each : NAMES) {
            restart(each, 7, 10, THIS_BUILD);
        }
        Waiting.answered(() -> ask("a", "small", 0));
        assertThat(NAMES).extracting(each -> ask(each, "small", 0)).containsOnly(small);
        assertThat(running.get("b").ask("large 0")).startsWith("refused").contains("settings that it had then");
        Waiting.until(() -> running.get("b").ask("CLUSTER_OUTCOME_UNAVAILABLE").contains("large"));

        restart("c", 0, 10, THIS_BUILD);
        Waiting.answered(() -> ask("c", "large", 0));
        assertThat(NAMES).extracting(each -> ask(each, "large", 0)).containsOnly(large);
    }

    private long ask(String member, String key, int amount) {
        String answer = running.get(member).ask(key + " " + amount);
        if (answer.startsWith("refused") || (answer.equals("unknown") && amount <= 0)) {
            throw new NoQuorumException(answer, null);
        } else if (answer.equals("unknown")) {
            throw new OutcomeUnknownException(key, null);
        }
        return Long.parseLong(answer);
    }

    private void awaitReady() throws Exception {
        for (MemberProcess each : running.values()) {
            each.awaitReady();
        }
    }

    private void restart(String name, int fee, int postage, String classPath) throws IOException {
        if (running.containsKey(name)) {
            running.get(name).close();
        }
        List<String> options = List.of("-XX:TieredStopAtLevel=1", "-Dfee=" + fee, "-Dpostage=" + postage);
        ChildJvm jvm = ChildJvm.java().classPath(classPath).options(options);
        running.put(
                name,
                new MemberProcess(
                        classPath.equals(THIS_BUILD) ? jvm.options(TestMember.wovenOption()) : jvm,
                        List.of(),
                        RollingUpdatesTest.class,
                        name,
                        members,
                        folder,
                        "electionTimeout",
                        "2s",
                        "timeout",
                        "10s",
                        "snapshotEvery",
                        "50",
                        "compareEvery",
                        "2s"));
    }
}
