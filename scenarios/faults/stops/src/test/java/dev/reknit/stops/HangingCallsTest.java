package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** All work for other objects finishes beside calls that hang, each of which has a checkpoint waiting for it. */
@Tag("integration")
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SAME_THREAD)
class HangingCallsTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    /** Longer than {@link #MAX_WAIT}, so that no wait for a hanging call ends in time by itself. */
    private static final String LONG_TIMEOUT = "timeout=10m";

    @TempDir
    Path folder;

    private final List<CompletableFuture<?>> waitingCheckpoints = new ArrayList<>();

    @ParameterizedTest(name = "{0} calls")
    @ValueSource(ints = {1, 10})
    void folder_servesTheOtherObjects(int calls) {
        Path store = folder.resolve("store");
        Path site = folder.resolve("site");
        try (Application application =
                new Application("folder=" + store, Traffic.SMALL_CACHE, backups(), "ship.to=" + site)) {
            besideHangingCalls(calls, () -> {
                useOtherObjects(application);
                maintainUnshared();
                Account.get("shipped").add("last");
                String standby = folder.resolve("standby").toString();
                await().atMost(MAX_WAIT).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
                    Application.command(0, "standby", site.toString(), "--to", standby, "--once");
                    assertThat(Application.command(0, "list", standby)).contains("shipped");
                });
            });
            Application.verify(store);
        }
    }

    @ParameterizedTest(name = "shared: {0}, {1} calls")
    @CsvSource({"false,1", "false,10", "true,1", "true,10"})
    @SlowExcept({2, 4})
    void database_servesTheOtherObjects(boolean isShared, int calls) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase database = new PostgresDatabase();
                HikariDataSource pool = new HikariDataSource();
                Application application = new Application(
                        "type=jdbc",
                        "url=" + database.url(),
                        Traffic.SMALL_CACHE,
                        LONG_TIMEOUT,
                        isShared ? "shared=on" : backups())) {
            if (isShared) {
                pool.setJdbcUrl(database.url());
                var unused = AtomicDataSource.of(pool); // Commits the atomic steps.
            }
            besideHangingCalls(calls, () -> {
                useOtherObjects(application);
                if (!isShared) {
                    maintainUnshared();
                }
            });
            Application.verify(database.url());
        }
    }

    private String backups() {
        return "backup.to=" + folder.resolve("backups");
    }

    private void besideHangingCalls(int calls, Runnable work) {
        try (HangingCalls hanging = new HangingCalls()) {
            for (int i = 0; i < calls; i++) {
                Cart cart = Cart.get("hanging" + i);
                cart.add("tea");
                cart.note("milk");
                var unused = hanging.start(cart::checkout);
                waitingCheckpoints.add(Checkpoints.request(cart));
            }

            assertThat(Application.start(work)).succeedsWithin(MAX_WAIT);
            assertThat(waitingCheckpoints).noneMatch(CompletableFuture::isDone);
        }
        waitingCheckpoints.forEach(CompletableFuture::join);
        Reknit.shutdown();
        for (int i = 0; i < calls; i++) {
            assertThat(Cart.get("hanging" + i).lines()).containsExactly("tea", "milk", "paid");
        }
        assertThat(Cart.get("other99").lines()).containsExactly("tea");
        Reknit.shutdown();
    }

    private static void useOtherObjects(Application application) {
        for (int i = 0; i < 100; i++) { // More than the cache holds.
            Cart.get("other" + i).note("tea");
        }
        Cart merged = Cart.get("merged");
        for (int i = 0; i < 40; i++) { // More increments than are left unmerged.
            merged.note("line " + i);
            Checkpoints.checkpoint(merged);
        }
        assertThat(application.events.of(CheckpointEvent.Failed.class)).isEmpty();
        Checkpoints.release(merged);
        Checkpoints.delete(Cart.class, "other0");
        assertThat(Checkpoints.remove(Cart.class, "other1")).isTrue();

        CompletableFuture<String> delivered = new CompletableFuture<>();
        Checkpoints.get(Mailer.class, "mailer", key -> new Mailer(key, delivered::complete))
                .send("letter");
        assertThat(delivered.join()).isEqualTo("letter");

        Teller teller = new Teller();
        try (Workflows.Serving serving = Workflows.serve(teller)) {
            Workflows.start(() -> teller.order("order", "from", "to")).await(MAX_WAIT);
        }
        assertThat(Account.get("to").lines()).containsExactly("order");

        assertThat(Reknit.view().toJson()).contains("hanging0");
        assertThat(Reknit.metrics().meters()).isNotEmpty();
    }

    private static void maintainUnshared() {
        Cart restored = Cart.get("restored");
        restored.add("kept");
        RestorePoint point = RestorePoints.create(restored);
        restored.add("dropped");
        RestorePoints.restore(restored, point);
        assertThat(restored.lines()).containsExactly("kept");

        Checkpoints.compact(Stores.DEFAULT);
        assertThat(Backups.now().hasDamagedStore()).isFalse();
    }

    @Checkpointed(name = "mailer")
    static class Mailer {
        @Key
        private final String key;

        private final Outbox<String> outbox;

        Mailer(String key, Outbox.Handler<String> handler) {
            this.key = key;
            outbox = new Outbox<>(handler);
        }

        @Journaled
        void send(String message) {
            outbox.add(message);
        }
    }

    @ParameterizedTest(name = "shared: {0}")
    @ValueSource(booleans = {false, true})
    void stop_savesTheOthers_andRejectsTheHangingCalls(boolean isShared) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase database = new PostgresDatabase();
                Application application = new Application(
                        "type=jdbc", "url=" + database.url(), LONG_TIMEOUT, "shared=" + (isShared ? "on" : "off"))) {
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            try (HangingCalls hanging = new HangingCalls()) {
                for (int i = 0; i < 10; i++) {
                    Cart.get("hanging" + i).add("tea");
                    calls.add(hanging.start(Cart.get("hanging" + i)::checkout));
                }
                Cart.get("idle").note("tea");

                // Ten waits of five seconds would take longer.
                assertThat(Application.start(Reknit::shutdown)).succeedsWithin(Duration.ofSeconds(45));
            }

            calls.forEach(each -> assertThatThrownBy(each::join).hasMessageContaining("was closed"));
            assertThat(Cart.get("idle").lines()).containsExactly("tea");
            assertThat(Cart.get("hanging0").lines()).containsExactly("tea");
        }
    }
}
