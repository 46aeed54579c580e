package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.stops.Traffic.Kind;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/** No administrative operation loses a call that has returned, in any kind of store. */
@Tag("integration")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class AdministrationTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int ROUNDS = SLOW ? 3 : 1;
    private static final Set<Kind> CALLS = EnumSet.complementOf(EnumSet.of(Kind.WORKFLOW));
    private static final String SMALL_SEGMENTS = "segmentBytes=65536";
    private static final String SMALL_JOURNAL = "maxLogBytes=131072";

    private final long seed = Long.getLong("reknit.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Traffic traffic = new Traffic();

    @TempDir
    Path folder;

    @BeforeEach
    void printSeed() {
        System.out.println("-Dreknit.seed=" + seed);
    }

    @Test
    void stopsWithDefaultSettings_loseNoCall() {
        for (int i = 0; i < (SLOW ? 250 : 10); i++) {
            Path store = folder.resolve("store" + i);
            try (Application application = new Application("folder=" + store)) {
                stopBesideTraffic(Reknit::shutdown, i, store).assertStored();
            }
        }
    }

    @EnableAutoConfiguration
    static class Service {}

    @Test
    void closedSpringContexts_loseNoCall() {
        for (int i = 0; i < (SLOW ? 25 : 3); i++) {
            Path store = folder.resolve("store" + i);
            try (ConfigurableApplicationContext context = startSpring(store)) {
                Traffic stopped = stopBesideTraffic(context::close, i, store);
                assertThatThrownBy(() -> Account.get("a0")).hasMessageContaining("closed with the application context");
                try (ConfigurableApplicationContext restarted = startSpring(store)) {
                    stopped.assertStored();
                }
            }
        }
    }

    @Test
    void springContextsThatRestartBesideTraffic_loseNoCall() {
        try (traffic) {
            for (int i = 0; i < 2 * ROUNDS; i++) {
                try (ConfigurableApplicationContext context = startSpring(folder)) {
                    if (i == 0) {
                        traffic.start(random, CALLS);
                    }
                    traffic.awaitProgress();
                }
            }
        }
        Reknit.shutdown();
        Application.verify(folder);
        try (ConfigurableApplicationContext restarted = startSpring(folder)) {
            traffic.assertStored();
        }
    }

    private static ConfigurableApplicationContext startSpring(Path store) {
        return SpringApplication.run(
                Service.class, "--spring.main.banner-mode=off", "--reknit.stores.default.folder=" + store);
    }

    private Traffic stopBesideTraffic(Runnable stop, int round, Path store) {
        Traffic workers = new Traffic();
        try (workers) {
            workers.start(random, CALLS);
            workers.awaitProgress();
            if (round % 2 == 0) {
                workers.besideHeldCall(stop);
            } else {
                stop.run();
            }
        }
        Reknit.shutdown(); // A late call may have reopened the store.
        Application.verify(store);
        return workers;
    }

    @ParameterizedTest(name = "workflows: {0}")
    @ValueSource(booleans = {false, true})
    void folder_agreesWithTheLedger(boolean hasWorkflows) {
        Path store = folder.resolve("store");
        try (Application application =
                new Application("folder=" + store, Traffic.SMALL_CACHE, SMALL_SEGMENTS, SMALL_JOURNAL, backups())) {
            administerUnshared(hasWorkflows);
            Application.verify(store);
            traffic.assertStored();
        }
    }

    @Test
    void reboundFolderWithSlowFiles_agreesWithTheLedger() {
        try (Application application = new Application(Traffic.SMALL_CACHE, SMALL_JOURNAL)) {
            bindSlowFolder();
            Runnable rebind = () -> {
                Reknit.shutdown();
                bindSlowFolder();
            };
            administer(CALLS, List.of(rebind, rebind), List.of(AdministrationTest::compact));
            Application.verify(folder);
            bindSlowFolder();
            traffic.assertStored();
        }
    }

    private void bindSlowFolder() {
        Folder slow = new ForwardingFolder(DiskFolder.open(folder)) {
            @Override
            public void rename(String from, String to) throws IOException {
                traffic.widenWindow();
                super.rename(from, to);
            }

            @Override
            public void delete(String name) throws IOException {
                traffic.widenWindow();
                super.delete(name);
            }
        };
        LogSettings log = LogSettings.DEFAULTS.withSegmentBytes(65_536);
        Stores.of(Environment.current())
                .bind(Stores.DEFAULT, FolderStore.open(slow, FolderStoreSettings.DEFAULTS.withLog(log)));
    }

    @ParameterizedTest(name = "shared: {0}")
    @ValueSource(booleans = {false, true})
    void databaseWithWorkflows_agreesWithTheLedger(boolean isShared) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase database = new PostgresDatabase();
                HikariDataSource pool = new HikariDataSource();
                Application application = new Application(
                        "type=jdbc",
                        "url=" + database.url(),
                        Traffic.SMALL_CACHE,
                        isShared ? "shared=on" : backups())) {
            if (isShared) {
                pool.setJdbcUrl(database.url());
                var unused = AtomicDataSource.of(pool); // Commits the atomic steps.

                administer(
                        EnumSet.allOf(Kind.class),
                        List.of(Reknit::shutdown, AdministrationTest::shutDownTwice),
                        List.of());
            } else {
                administerUnshared(/* hasWorkflows= */ true);
            }
            Application.verify(database.url());
            traffic.assertStored();
        }
    }

    @Test
    void cluster_agreesWithTheLedger() throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (Application application = new Application(
                "type=cluster", "members=a=" + port, "member=a", "folder=" + folder, Traffic.SMALL_CACHE)) {
            administer(EnumSet.of(Kind.ADD, Kind.REMOVE), List.of(AdministrationTest::shutDownTwice), List.of());
            traffic.assertStored();
        }
    }

    private String backups() {
        return "backup.to=" + folder.resolve("backups");
    }

    private void administerUnshared(boolean hasWorkflows) {
        administer(
                hasWorkflows ? EnumSet.allOf(Kind.class) : CALLS,
                List.of(
                        Reknit::shutdown,
                        AdministrationTest::shutDownTwice,
                        () -> Stores.of(Environment.current()).close(Stores.DEFAULT)),
                List.of(AdministrationTest::compact, () -> ifOpen(Backups::now)));
    }

    /** Runs each task beside the traffic: once alone, and once beside a stop. Ends with all stores closed. */
    private void administer(Set<Kind> kinds, List<Runnable> stops, List<Runnable> tasksOfThisStore) {
        List<Runnable> tasks = new ArrayList<>(tasksOfThisStore);
        tasks.add(() -> traffic.release(random));
        tasks.add(() -> traffic.delete(random));
        tasks.add(() -> Checkpoints.checkpoint(Account.get("a50")));
        try (traffic) {
            traffic.start(random, kinds);
            for (int round = 0; round < ROUNDS; round++) {
                Collections.shuffle(tasks, random);
                for (int i = 0; i < tasks.size(); i++) {
                    runAloneAndBesideStop(kinds, tasks.get(i), stops.get(i % stops.size()));
                }
            }
            traffic.awaitProgress();
        }
        Reknit.shutdown();
    }

    private void runAloneAndBesideStop(Set<Kind> kinds, Runnable task, Runnable stop) {
        if (kinds.contains(Kind.WORKFLOW)) {
            var unused = Workflows.serve(traffic.teller); // The next stop ends the serving.
        }
        traffic.allowStarts();
        traffic.awaitProgress();
        task.run();
        traffic.allowStarts();
        traffic.widenWindow();
        CompletableFuture<Void> beside = Application.start(() -> Ledger.returns(task));
        if (kinds.contains(Kind.NOTE) && random.nextBoolean()) {
            traffic.besideHeldCall(stop);
        } else {
            stop.run();
        }
        beside.join();
    }

    private static void shutDownTwice() {
        CompletableFuture<Void> other = Application.start(Reknit::shutdown);
        Reknit.shutdown();
        other.join();
    }

    private static void compact() {
        ifOpen(() -> Checkpoints.compact(Stores.DEFAULT));
    }

    private static void ifOpen(Runnable task) {
        try {
            task.run();
        } catch (IllegalArgumentException closed) {
            assertThat(closed).hasMessageContaining("is not open");
        }
    }
}
