package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A rolling upgrade of a cluster loses and repeats no call. The test kills and replaces one member of the last
 * release after the other, while the other two take calls. The property {@code releasedClassPath} names the jars of
 * that release, and the application as that release wove it.
 */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "releasedClassPath", matches = ".+")
class RollingUpgradeTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<String> TROUBLES = List.of("DIVERGED", "STUCK", "CLUSTER_OUTCOME_", "UNVERIFIED");

    private final Map<String, Application> members = new ConcurrentHashMap<>();
    private final Map<String, Long> balances = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private final List<Integer> ports = Setup.freePorts();

    private boolean hasSecret;

    @TempDir
    Path folder;

    RollingUpgradeTest() throws IOException {}

    @AfterEach
    void killAll() {
        members.values().forEach(Application::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void upgradeUnderLoad_losesAndRepeatsNothing(boolean withSecret) throws Exception {
        hasSecret = withSecret;
        Files.writeString(folder.resolve("secret"), "s".repeat(32));
        for (String each : NAMES) {
            start(System.getProperty("releasedClassPath"), each);
        }
        for (String each : NAMES) {
            members.get(each).receive();
            load(each, () -> true);
        }
        for (String each : NAMES) {
            upgrade(each);
        }
        for (FutureTask<Integer> each : startLoads(any -> true, () -> true)) { // The protocol version rises about now.
            each.get();
        }
        assertThat(members.get("a").run("sessions")).startsWith("requests " + requests + "\n");
        members.values().forEach(Application::close);
        for (String each : NAMES) { // All replay a log with the calls of both releases.
            assertThat(members.get(each).log()).doesNotContain(TROUBLES);
            start(Release.THIS_BUILD, each);
        }
        for (Application each : members.values()) {
            each.receive();
        }
        for (Application each : members.values()) {
            assertThat(each.run("sessions")).startsWith("requests " + requests + "\n");
            for (String owner : balances.keySet()) {
                deposit(each, owner);
            }
            assertThat(each.log()).doesNotContain(TROUBLES);
        }
        assertThat(members.get("a").run("delete owner-b0", "accounts"))
                .contains("owner-b1")
                .doesNotContain("owner-b0");
        System.out.println(requests + " requests, balances " + balances);
    }

    private void upgrade(String name) throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        List<FutureTask<Integer>> loads = startLoads(each -> !each.equals(name), done::get);
        try {
            members.get(name).run("lead " + name);
            members.get(name).close();
            start(Release.THIS_BUILD, name);
            members.get(name).receive();
        } finally {
            done.set(true);
        }
        for (FutureTask<Integer> each : loads) {
            each.get();
        }
    }

    private List<FutureTask<Integer>> startLoads(Predicate<String> which, BooleanSupplier done) {
        List<FutureTask<Integer>> loads = NAMES.stream()
                .filter(which)
                .map(each -> new FutureTask<>(() -> load(each, done)))
                .toList();
        loads.forEach(each -> new Thread(each).start());
        return loads;
    }

    /** Calls an object that all members have, and accounts that only this one has. Returns the number of rounds. */
    private int load(String name, BooleanSupplier done) throws IOException {
        int round = 0;
        for (; round < 10 || !done.getAsBoolean(); round++) {
            members.get(name).run("count 4");
            requests.addAndGet(4);
            deposit(members.get(name), "owner-" + name + round % 5);
        }
        return round;
    }

    private void deposit(Application member, String owner) throws IOException {
        assertThat(member.run("deposit " + owner + " 1")).isEqualTo("%d", balances.merge(owner, 1L, Long::sum));
    }

    private void start(String classPath, String name) throws IOException {
        List<String> settings = new ArrayList<>(List.of(Setup.member(name, ports)));
        // Each release must accept the certificate that the other derives from the secret.
        settings.add("store.default.secret=" + (hasSecret ? "file:" + folder.resolve("secret") : "none"));
        members.put(name, new Application(classPath, folder, settings.toArray(String[]::new)));
        members.get(name).send("sessions");
    }
}
