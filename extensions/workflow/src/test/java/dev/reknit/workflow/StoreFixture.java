package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.engine.Registration;
import dev.reknit.workflow.internal.store.Hooks;
import dev.reknit.workflow.internal.store.RunStore;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Serves a script from any store. Runs execute on the test's thread, unless a test resumes the registration. */
@Timeout(120)
public abstract class StoreFixture {
    static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    static final Duration MAX_WAIT = Duration.ofSeconds(90);

    final Script script = new Script() {};
    final RecordedEvents events = new RecordedEvents();
    Registration registration;
    RunStore store;
    Environment environment;
    private Environment.Binding binding;

    static final class Crash extends Error {
        private static final long serialVersionUID = 1;
    }

    /** Returns an environment whose default store is empty. */
    protected abstract Environment environment() throws Exception;

    @BeforeEach
    protected final void openStore() throws Exception {
        environment = environment();
        environment.add(events);
        binding = environment.bind();
        restart();
    }

    @AfterEach
    protected final void closeStore() {
        Hooks.LISTENERS.clear();
        Stores.of(environment).close();
        environment.remove(events);
        binding.close();
    }

    final void restart() {
        Stores.of(environment).close();
        registration = Engines.register(script);
        store = Engines.stores().get("default");
        if (store instanceof FolderRunStore folder && archivesAtOnce()) {
            folder.archiveAt(1);
        }
    }

    /** Returns whether each run of a folder store leaves the heap as soon as it ends. */
    protected boolean archivesAtOnce() {
        return Boolean.getBoolean("reknit.archives");
    }

    static void crash(int record, boolean after, Workflows.Call call) {
        Hooks.LISTENERS.add((name, key, index, durable) -> {
            if (index == record && durable == after) {
                throw new Crash();
            }
        });
        assertThatThrownBy(call::run).isInstanceOf(Crash.class);
        Hooks.LISTENERS.clear();
    }

    final Object run() throws Exception {
        return script.run("k", 1);
    }

    final Object saga() throws Exception {
        return script.saga("k", 1);
    }

    final void retry(String name) {
        assertThat(store.reset(store.find(name, "k"), RunState.WAITING, 0, "retry", Integer.MAX_VALUE))
                .isTrue();
    }

    static String cancel() {
        Workflows.find("script", "k").orElseThrow().cancel();
        return "result";
    }

    static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    final StoredRun parked(String name, String key) {
        until(() -> {
            StoredRun run = store.find(name, key);
            return run.state() == RunState.WAITING && run.due() > store.now() + 60_000;
        });
        return store.find(name, key);
    }

    final StoredRun insert(int version) {
        return store.begin(
                new StoredRun(
                        "script", "odd", UUID.randomUUID(), version, RunState.WAITING, 0, 0, 1000, 0, 0, false, ""),
                new StoredRecord(0, 0, StoredRecord.Kind.START, "", 0, 0, "", new byte[] {1}));
    }

    final <T> CompletableFuture<T> inThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    Environment.Binding here = environment.bind();
                    try (here) {
                        return task.get();
                    }
                },
                each -> new Thread(each).start());
    }
}
