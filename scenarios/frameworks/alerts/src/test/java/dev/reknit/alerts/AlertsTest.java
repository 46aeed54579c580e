package dev.reknit.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Idempotent;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.Redundant;
import dev.reknit.Replicated;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.cluster.Cluster;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.quorum.Quorum;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Each alert is silent while an application is healthy, and fires in its fault. No meter is set by the test. */
@Tag("integration")
@Timeout(300)
@EnabledIf("dev.reknit.alerts.Promtool#isExpected")
class AlertsTest {
    private static final Runnable IDLE = () -> {};

    @TempDir
    Path folder;

    private ScrapedApplication application;
    private Environment.Binding binding;

    static class Client {
        final List<Runnable> servers = List.of(() -> request(0), () -> request(1), () -> request(2));

        @Redundant(from = "servers")
        @Idempotent
        Runnable pool;

        int serversDown;

        @Retry(jitter = 0)
        @CircuitBreaker
        void fetch() {
            request(0);
        }

        @LeaderOnly("reports")
        void report() {}

        @Locked("stock")
        void exclusively() {}

        private void request(int server) {
            if (server < serversDown) {
                throw new IllegalStateException("refused");
            }
        }
    }

    @Checkpointed
    static class Orders {
        private int count;

        @Journaled
        void add() {
            count++;
        }
    }

    @Checkpointed
    static class Settings {
        private Object value = "";

        void set(Object changed) {
            value = changed;
        }
    }

    @Replicated
    @Checkpointed
    static class Stock {
        private int count;

        @Journaled
        void add(int amount) {
            count += countDown(amount);
        }

        /** Overflows the stack for a negative amount. */
        private static int countDown(int amount) {
            return amount == 0 ? 0 : countDown(amount - 1) + 1;
        }
    }

    static class Billing {
        @Workflow(failOn = IllegalStateException.class)
        static void bill(@Key String key) {
            if (key.equals("later")) {
                Workflows.sleep(Duration.ofHours(1));
            }
            charge(key);
        }

        /** A bug in the body would be replayed automatically, which the pause could interrupt. */
        @Step
        static void charge(String key) {
            throw key.equals("bug") ? new NullPointerException() : new IllegalStateException("declined");
        }
    }

    @BeforeEach
    void start() {
        application = new ScrapedApplication(folder);
        binding = application.environment.bind();
    }

    @AfterEach
    void stop() {
        binding.close();
        application.close();
    }

    @Test
    void everyAlert_hasAFaultHere() throws IOException {
        assertThat(Files.readString(Path.of("src/test/java/dev/reknit/alerts/AlertsTest.java")))
                .contains(Pattern.compile("alert: (\\w+)")
                        .matcher(Files.readString(ScrapedApplication.RULES))
                        .results()
                        .map(each -> '"' + each.group(1) + '"')
                        .toList());
    }

    @Test
    void serverIsDown() throws Exception {
        Client client = new Client();
        application.expect(everyTenSeconds(client::fetch));
        client.serversDown = 1;
        application.expect(everyTenSeconds(failing(client::fetch)), "ReknitBreakerOpen", "ReknitManyRetries");
    }

    @Test
    void lastMemberOfAPoolIsDown() throws Exception {
        Client client = new Client();
        application.expect(everyTenSeconds(client.pool));
        client.serversDown = 2;
        application.expect(everyTenSeconds(client.pool));
        client.serversDown = 3;
        application.expect(everyTenSeconds(failing(client.pool)), "ReknitNoInstanceInUse");
    }

    @Test
    void lockFolderIsUnusableAfterARestart() throws Exception {
        Path locks = Files.createDirectory(folder.resolve("locks"));
        application.set("locks.folder", locks);
        application.expect(new Client()::report);
        stop();
        lose("locks");
        start();
        application.set("locks.folder", locks);
        application.expect(new Client()::report, "ReknitNoLeader");
    }

    @Test
    void quorumMemberIsLost() throws Exception {
        List<String> members = new ArrayList<>();
        for (String each : List.of("a", "b", "c")) {
            members.add(Files.createDirectory(folder.resolve(each)).toString());
        }
        Quorum.create(members).close();
        application.set("locks.type", "quorum");
        application.set("locks.members", String.join(",", members));
        Client client = new Client();
        client.exclusively();
        application.expect(IDLE);
        lose("c");
        client.exclusively();
        application.awaitMeter("ft_quorum_member_up.* 0.0");
        application.expect(IDLE, "ReknitQuorumMemberDown");
    }

    @Test
    void folderOfTheStoreIsLost() throws Exception {
        Orders orders = new Orders();
        application.expect(orders::add);
        lose("store");
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).untilAsserted(failing(orders::add)::run);
        application.expect(failing(orders::add), "ReknitStoreEnded");
    }

    /** The gauges are refreshed only every ten seconds. */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void runIsBlocked_andThenAnotherIsOverdue() throws Exception {
        Workflows.serve(Billing.class);
        Workflows.start(() -> Billing.bill("declined"));
        Workflows.start(() -> Billing.bill("later"));
        application.awaitMeter("ft_workflow_runs.*failed.* 1.0");
        application.awaitMeter("ft_workflow_runs.*waiting.* 1.0");
        application.expect(IDLE);

        Workflows.start(() -> Billing.bill("bug"));
        application.awaitMeter("ft_workflow_runs.*blocked.* 1.0");
        Engines.stores().get("default").setPaused(true);
        application.expect(IDLE, "ReknitRunsBlocked");

        application.skip(Duration.ofHours(2));
        application.awaitMeter("ft_workflow_overdue_seconds.* \\d{4}\\..*");
        application.expect(IDLE, "ReknitRunsBlocked", "ReknitRunsOverdue");
    }

    @Test
    void stateCannotBeSaved() throws Exception {
        Settings settings = new Settings();
        application.expect(() -> Checkpoints.checkpoint(settings));
        settings.set(Thread.currentThread());
        application.expect(failing(() -> Checkpoints.checkpoint(settings)), "ReknitCheckpointsFail");
        settings.value = "";
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void databaseIsKilled() throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            application.set("store.default.type", "jdbc");
            application.set("store.default.url", server.url());
            application.set("store.default.timeout", "3s");
            Orders orders = new Orders();
            application.expect(orders::add);
            server.kill();
            application.expect(failing(orders::add), "ReknitStoreUnavailable");
        }
    }

    @Test
    void backupsAndThenTheSiteAreLost() throws Exception {
        application.set("store.default.backup.to", folder.resolve("backups"));
        application.set("store.default.ship.to", Files.createDirectory(folder.resolve("site")));
        Orders orders = new Orders();
        orders.add();
        application.awaitMeter("ft_store_ship_lag.* 0.0");
        application.skip(Duration.ofDays(2));
        Backups.now();
        application.awaitMeter("ft_backup_offsite_age.* \\d\\d?.0");
        application.awaitMeter("ft_store_ship_lag.* 0.0");
        application.expect(IDLE);

        lose("backups");
        application.skip(Duration.ofHours(2));
        application.expect(failing(Backups::now), "ReknitBackupsFail");

        lose("site");
        orders.add();
        application.awaitMeter("ft_store_ship_lag.* (?!0.0$).*");
        application.skip(Duration.ofHours(25));
        application.expect(
                IDLE, "ReknitBackupsFail", "ReknitBackupIsOld", "ReknitOffSiteBackupIsOld", "ReknitShippingLags");
    }

    @Test
    void clusterLosesAMemberAnObjectAndItsMajority() throws Exception {
        try (ScrapedApplication b = new ScrapedApplication(folder.resolve("b"));
                ScrapedApplication c = new ScrapedApplication(folder.resolve("c"))) {
            String members = freeAddresses();
            join(application, "a", members);
            join(b, "b", members);
            join(c, "c", members);
            Stock stock = new Stock();
            stock.add(1);
            application.awaitMeter("ft_cluster_members.*\"reachable.* 3.0");
            application.awaitMeter("ft_cluster_healthy.* 1.0");
            application.expect(IDLE);

            c.close();
            stock.add(1);
            application.awaitMeter("ft_cluster_members.*unreachable.* 1.0");
            application.awaitMeter("ft_cluster_healthy.* 1.0");
            application.expect(IDLE, "ReknitMemberUnreachable");

            assertThatThrownBy(() -> stock.add(-1)).hasRootCauseInstanceOf(StackOverflowError.class);
            application.awaitMeter("ft_cluster_stopped.* 1.0");
            application.expect(IDLE, "ReknitMemberUnreachable", "ReknitReplicaStopped", "ReknitMemberUnhealthy");

            b.close();
            application.awaitMeter("ft_cluster_quorum.* 0.0");
            application.expect(
                    IDLE, "ReknitMemberUnreachable", "ReknitReplicaStopped", "ReknitMemberUnhealthy", "ReknitNoQuorum");
        }
    }

    private static void join(ScrapedApplication member, String name, String members) throws Exception {
        member.set("store.default.type", "cluster");
        member.set("store.default.members", members);
        member.set("store.default.member", name);
        member.set("store.default.electionTimeout", "3s");
        member.set("store.default.timeout", "60s");
        member.environment.call(() -> Cluster.of("default"));
    }

    private static String freeAddresses() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback)) {
            return "a=127.0.0.1:%d,b=127.0.0.1:%d,c=127.0.0.1:%d"
                    .formatted(a.getLocalPort(), b.getLocalPort(), c.getLocalPort());
        }
    }

    /** Replaces a folder with a file, so that it can be neither used nor created again. */
    private void lose(String name) throws IOException {
        Files.move(folder.resolve(name), folder.resolve(name + "-lost"));
        Files.createFile(folder.resolve(name));
    }

    private Runnable everyTenSeconds(Runnable call) {
        return () -> {
            for (int i = 0; i < 6; i++) {
                call.run();
                application.skip(Duration.ofSeconds(10));
            }
        };
    }

    private static Runnable failing(Runnable call) {
        return () -> assertThatThrownBy(call::run).isInstanceOf(RuntimeException.class);
    }
}
