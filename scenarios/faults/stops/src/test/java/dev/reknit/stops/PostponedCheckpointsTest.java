package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.reknit.Atomic;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LockTimeoutException;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.DiskFolder;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A checkpoint that meets a running call follows that call, or reports it. */
@Tag("integration")
@Timeout(120)
class PostponedCheckpointsTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private static ConditionFactory eventually() {
        return await().atMost(MAX_WAIT).pollInSameThread();
    }

    private static long written(Application application, String name) {
        return application.events.of(CheckpointEvent.Written.class).stream()
                .filter(each -> each.object().contains(name))
                .count();
    }

    @Checkpointed(name = "meter", interval = 50, intervalUnit = ChronoUnit.MILLIS)
    static class Meter {
        private int readings;

        @Checkpointed
        void read(Runnable device) {
            readings++;
            device.run();
        }
    }

    @ParameterizedTest(name = "{0} threads")
    @ValueSource(ints = {1, 3})
    void longCallsWithoutAPause_stillGetTheCheckpointsOfTheInterval(int threads) {
        try (Application application = new Application("folder=" + folder)) {
            Meter meter = new Meter();
            Runnable slowDevice =
                    () -> LockSupport.parkNanos(Duration.ofMillis(150).toNanos());
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<?>[] callers = new CompletableFuture<?>[threads];
            for (int i = 0; i < threads; i++) {
                callers[i] = Application.start(() -> {
                    while (!isDone.get()) {
                        meter.read(slowDevice);
                    }
                });
            }
            Cart other = new Cart("other");
            try {
                eventually().pollInterval(Duration.ofMillis(1)).until(() -> {
                    other.note("tea");
                    Checkpoints.checkpoint(other);
                    return written(application, "meter") >= 5;
                });
            } finally {
                isDone.set(true);
                CompletableFuture.allOf(callers).join();
            }
        }
    }

    @Test
    void checkpointDelayedForAMinute_logsOneWarningWithTheObjectAndTheMethod() {
        VirtualTime time = VirtualTime.manual();
        Environment environment = new Environment(time, time, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);
        try (Environment.Binding bound = environment.bind()) {
            Reknit.configuration().set("reknit.store.default.folder", folder.toString());
            Cart cart = Cart.get("slow");
            cart.add("tea");
            CompletableFuture<?> first;
            try (HangingCalls hanging = new HangingCalls()) {
                var unused = hanging.start(cart::checkout);
                first = Checkpoints.request(cart);
                var second = Checkpoints.request(cart);
                Checkpoints.checkpoint(Cart.get("other")); // Follows the first attempts of both.

                time.advance(Duration.ofSeconds(60));
                eventually().until(() -> events.codes().contains("CHECKPOINT_DELAYED"));

                assertThat(second).isNotDone();
            } finally {
                Reknit.shutdown();
            }
            first.join();
            assertThat(events.withCode(StoreCode.CHECKPOINT_DELAYED))
                    .singleElement()
                    .asString()
                    .contains("slow", "checkout", "60");
        }
    }

    @Atomic
    static void settle(Cart cart, Runnable bank) {
        cart.add("settled");
        bank.run();
    }

    @Test
    void transactionThatOutlastsSeveralCheckpoints_isReportedAfterAMinute() {
        VirtualTime time = VirtualTime.manual();
        Environment environment = new Environment(time, time, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);
        try (Environment.Binding bound = environment.bind()) {
            Reknit.configuration().set("reknit.store.default.folder", folder.toString());
            Cart cart = Cart.get("slow");
            try (HangingCalls hanging = new HangingCalls()) {
                var unused = hanging.start(bank -> settle(cart, bank));
                CompletableFuture<?> first = Checkpoints.request(cart);
                Checkpoints.checkpoint(Cart.get("other")); // Follows the first attempt.
                time.advance(Duration.ofSeconds(60));
                assertThat(first)
                        .failsWithin(MAX_WAIT)
                        .withThrowableThat()
                        .withCauseInstanceOf(LockTimeoutException.class);

                var unusedRepetition = Checkpoints.request(cart);

                eventually().until(() -> events.codes().contains("CHECKPOINT_DELAYED"));
            } finally {
                Reknit.shutdown();
            }
            assertThat(events.withCode(StoreCode.CHECKPOINT_DELAYED))
                    .singleElement()
                    .asString()
                    .contains("settle");
        }
    }

    @Test
    void checkpointOfACallThatWaitsForThisThread_isRejectedAsADeadlock() {
        try (Application application = new Application("folder=" + folder)) {
            Cart cart = Cart.get("a");
            Object monitor = new Object();
            CompletableFuture<Boolean> entered = new CompletableFuture<>();
            CompletableFuture<Void> call;
            synchronized (monitor) {
                call = Application.start(() -> cart.checkout(() -> {
                    entered.complete(true);
                    synchronized (monitor) {
                        monitor.notifyAll();
                    }
                }));
                entered.join();

                assertThatThrownBy(() -> Checkpoints.checkpoint(cart)).isInstanceOf(CheckpointDeadlockException.class);
            }
            call.join();
        }
    }

    @Test
    void fileThatFailsWhileACallHangs_delaysNoOtherObject_andLosesNoChange() {
        AtomicReference<Runnable> beforeFailure = new AtomicReference<>();
        Folder failing = new ForwardingFolder(DiskFolder.open(folder)) {
            @Override
            public void rename(String from, String to) throws IOException {
                Runnable task = beforeFailure.getAndSet(null);
                if (task != null) {
                    task.run();
                    throw new IOException("No space left on device");
                }
                super.rename(from, to);
            }
        };
        try (Application application = new Application("folder=" + folder)) {
            Stores.of(application.environment)
                    .bind(Stores.DEFAULT, FolderStore.open(failing, FolderStoreSettings.DEFAULTS));
            Notebook notebook = new Notebook("a");
            Checkpoints.checkpoint(notebook);
            notebook.add("before");
            try (HangingCalls hanging = new HangingCalls()) {
                beforeFailure.set(() -> {
                    var unused = hanging.start(notebook::holdWithoutChange);
                });

                assertThat(Checkpoints.request(notebook))
                        .failsWithin(MAX_WAIT)
                        .withThrowableThat()
                        .withMessageContaining("No space");
                assertThat(Checkpoints.request(new Notebook("b"))).succeedsWithin(MAX_WAIT);
            }
            Checkpoints.checkpoint(notebook);
        }
        try (Application restarted = new Application("folder=" + folder)) {
            assertThat(new Notebook("a").text).isEqualTo("before");
        }
    }

    @Checkpointed(name = "pad")
    static class Notebook {
        @Key
        private final String key;

        private String text = "";

        Notebook(String key) {
            this.key = key;
        }

        @Checkpointed
        void add(String more) {
            text += more;
        }

        @Checkpointed
        void holdWithoutChange(Runnable task) {
            task.run();
        }
    }

    @Checkpointed(name = "register", journal = JournalMode.CALLS)
    static class Register {
        private int sales;

        @Journaled
        void sell() {
            sales++;
        }

        @Checkpointed
        void print(Runnable printer) {
            printer.run();
        }
    }

    @Test
    void compactionThatNeedsAHangingObject_namesItsCall() {
        try (Application application = new Application("folder=" + folder);
                HangingCalls hanging = new HangingCalls()) {
            Register register = new Register();
            register.sell();
            var unused = hanging.start(register::print);

            assertThatThrownBy(() -> Checkpoints.compact(Stores.DEFAULT)).hasMessageContainingAll("print", "register");
        }
    }

    @Checkpointed(name = "diary", interval = 3_600)
    static class Diary {
        private int entries;

        @Checkpointed
        void write() {
            entries++;
        }
    }

    static class Shipment {
        private static volatile Runnable carrier = () -> {};

        @Workflow(name = "ship")
        void ship(@Key String id) {
            book();
        }

        @Step
        void book() {
            carrier.run();
        }
    }

    @Test
    void stopThatWaitsForAWorkflowStep_savesTheIdleObjectsFirst() {
        try (Application application = new Application("folder=" + folder)) {
            new Diary().write();
            CompletableFuture<Boolean> entered = new CompletableFuture<>();
            CompletableFuture<Boolean> answer = new CompletableFuture<>();
            Shipment.carrier = () -> {
                entered.complete(true);
                answer.join();
            };
            Shipment shipment = new Shipment();
            var unusedServing = Workflows.serve(shipment);
            var unusedRun = Workflows.start(() -> shipment.ship("a"));
            entered.join();

            CompletableFuture<Void> stop = Application.start(Reknit::shutdown);
            try {
                // The stop gives up on the step after 30 seconds.
                eventually().atMost(Duration.ofSeconds(25)).until(() -> written(application, "diary") == 1);
            } finally {
                answer.complete(true);
                stop.join();
            }
        }
    }
}
