package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls that meet a close at a chosen step are stored, or throw. */
@Tag("integration")
@Timeout(120)
class CloseTest {
    @TempDir
    Path folder;

    private Application application;

    @BeforeEach
    void open() {
        application = new Application("folder=" + folder, "segmentBytes=65536", "maxLogBytes=262144");
    }

    @AfterEach
    void close() {
        application.close();
    }

    /** Runs a task while a shutdown waits for a call. */
    private static void duringShutdown(Runnable task) {
        duringShutdown(task, () -> {});
    }

    private static void duringShutdown(Runnable task, Runnable restOfCall) {
        Notebook held = Notebook.get("z");
        held.add("before");
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Runnable hold = () -> {
            entered.complete(true);
            released.join();
            restOfCall.run();
        };
        CompletableFuture<Void> call = Application.start(() -> held.addAfter(hold, "held"));
        entered.join();
        CompletableFuture<Void> shutdown = startShutdown();
        try {
            task.run();
        } finally {
            released.complete(true);
        }
        call.join();
        shutdown.join();
    }

    /** Returns when the shutdown waits, or has ended. */
    private static CompletableFuture<Void> startShutdown() {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<Void> shutdown = Application.start(() -> {
            thread.complete(Thread.currentThread());
            Reknit.shutdown();
        });
        while (!shutdown.isDone() && thread.join().getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
        }
        return shutdown;
    }

    @Test
    void objectThatIsRemovedAndCreatedAgain_isStored() {
        Account.get("a").add("one");
        duringShutdown(() -> {
            Checkpoints.remove(Account.class, "a");
            Account.get("a").add("two");
        });

        assertThat(Account.get("a").lines()).containsExactly("two");
        assertThat(Notebook.get("z").lines()).containsExactly("before", "held");
        Reknit.shutdown();
        Application.verify(folder);
    }

    @Test
    void journalThatOutgrowsItsLimit_isRecovered() {
        Account.get("a").add("one");
        duringShutdown(() -> {
            Account.get("b").add("one");
            Account.get("a").add("two");
            for (int i = 0; i < 150; i++) {
                Account.get("new" + i).add("x".repeat(4_000));
            }
            Account.get("a").add("three");
        });

        Application.verify(folder);
        assertThat(Account.get("a").lines()).containsExactly("one", "two", "three");
    }

    @Test
    void runningCall_loadsAndChangesOtherObjects() {
        duringShutdown(
                () -> Notebook.get("beside").add("one"),
                () -> Notebook.get("within").add("two"));

        assertThat(Notebook.get("beside").lines()).containsExactly("one");
        assertThat(Notebook.get("within").lines()).containsExactly("two");
    }

    @Test
    void secondShutdown_waitsForTheFirst() {
        List<CompletableFuture<Void>> second = new ArrayList<>();
        duringShutdown(() -> {
            second.add(startShutdown());
            Account.get("a").add("one");
            assertThat(second.get(0)).isNotDone();
        });
        second.get(0).join();

        assertThat(application.events.of(StoreEvent.Opened.class)).hasSize(1);
        assertThat(Account.get("a").lines()).containsExactly("one");
    }

    @Test
    void shutdownFromWorkThatTheCloseAwaits_returns() {
        duringShutdown(() -> {}, Reknit::shutdown);
        assertThat(Notebook.get("z").lines()).containsExactly("before", "held");
        Reknit.shutdown();

        List<CompletableFuture<Void>> first = new ArrayList<>();
        application.environment.add(event -> {
            if (event instanceof StoreEvent.Opened && first.isEmpty()) {
                first.add(startShutdown());
                Reknit.shutdown();
            }
        });
        Ledger.returns(() -> Account.get("a"));
        assertThat(first.get(0)).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void listenersOfTheOpeningAndTheLastCheckpoint_useTheOneWriter() {
        AtomicBoolean isFirstCheckpoint = new AtomicBoolean(true);
        application.environment.add(event -> {
            if (event instanceof StoreEvent.Opened
                    || (event instanceof CheckpointEvent.Written && isFirstCheckpoint.getAndSet(false))) {
                try (Environment.Binding bound = application.environment.bind()) {
                    Account.get(event.getClass().getSimpleName()).add("event");
                }
            }
        });
        new Mailer(message -> {}).send("one");
        Reknit.shutdown();

        assertThat(application.events.of(StoreEvent.Opened.class)).hasSize(1);
        assertThat(Account.get("Written").lines()).hasSize(1);
        assertThat(Account.get("Opened").lines()).hasSize(2);
    }

    @Checkpointed
    static class Mailer {
        private final Outbox<String> outbox;

        Mailer(Outbox.Handler<String> handler) {
            outbox = new Outbox<>(handler, /* maxAttempts= */ 1);
        }

        @Journaled
        void send(String message) {
            outbox.add(message);
        }
    }

    @Test
    void runningDelivery_endsBeforeTheClose() {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Mailer mailer = new Mailer(message -> {
            entered.complete(true);
            released.join();
            Account.get("a").add(message);
        });
        mailer.send("one");
        entered.join();
        CompletableFuture<Void> shutdown = startShutdown();
        released.complete(true);
        shutdown.join();

        assertThat(Stores.of(application.environment).open()).isEmpty();
        assertThat(mailer.outbox.size()).isZero();
        assertThat(Account.get("a").lines()).containsExactly("one");
    }

    @Test
    void callThatOutlastsTheShutdown_throws() {
        Notebook own = new Notebook("z");
        Runnable stop = () -> {
            var unused = Checkpoints.request(own); // Blocks the checkpoint writer.
            Application.start(Reknit::shutdown).join();
        };

        assertThatThrownBy(() -> own.addAfter(stop, "late")).hasMessageContaining("store default was closed");
        assertThat(own.lines()).isEmpty();
    }

    @Test
    void objectFromGet_rejectsChangesAfterTheClose() {
        Notebook obtained = Notebook.get("a");
        obtained.add("one");
        Stores.of(application.environment).close(Stores.DEFAULT);

        assertThatThrownBy(() -> obtained.add("late")).hasMessageContaining("store default was closed");
        assertThat(obtained.lines()).containsExactly("one");
        assertThat(Notebook.get("a").lines()).containsExactly("one");
    }

    @Test
    void loadThatOutlastsTheShutdown_throws() {
        Function<String, Notebook> slowFactory = key -> {
            Notebook constructed = new Notebook(key);
            Application.start(Reknit::shutdown).join();
            return constructed;
        };

        assertThatThrownBy(
                        () -> Checkpoints.get(Notebook.class, "a", slowFactory).add("late"))
                .hasMessageContaining("store default was closed");
    }

    @Test
    void constructedObject_outlivesItsStoreInMemory() {
        Notebook own = new Notebook("a");
        Reknit.shutdown();
        own.add("late");

        assertThat(own.lines()).containsExactly("late");
        assertThat(application.events.withCode(StoreCode.CHANGE_AFTER_CLOSE)).hasSize(1);
    }

    @Test
    void secondWriterInAnotherEnvironment_isRejected() {
        Account.get("a").add("one");
        Store open = Stores.of(application.environment).named(Stores.DEFAULT);
        try (Application other = new Application()) {
            Stores.of(other.environment).bind(Stores.DEFAULT, open);

            assertThatThrownBy(() -> Account.get("a")).hasMessageContaining("already has a writer");
            Reknit.shutdown(application.environment);
        }
    }

    @Test
    void closedStore_changesNoFile() {
        Checkpoints.checkpoint(new Account("a"));
        Store store = Stores.of(application.environment).named(Stores.DEFAULT);
        var snapshot = store.snapshots().get(0);
        Reknit.shutdown();

        assertThatThrownBy(() -> store.deleteSnapshot(snapshot)).hasMessageEndingWith("is closed.");
        assertThatThrownBy(() -> store.writeSnapshot(1, output -> {})).hasMessageEndingWith("is closed.");
        assertThatThrownBy(() -> store.prune(1)).hasMessageEndingWith("is closed.");
    }
}
