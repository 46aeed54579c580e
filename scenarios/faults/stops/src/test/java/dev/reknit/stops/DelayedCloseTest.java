package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.StampedLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A close that meets a long call, a hung file operation or a failure. */
@Tag("integration")
@Timeout(120)
class DelayedCloseTest {
    private final CompletableFuture<Boolean> entered = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @TempDir
    Path folder;

    private Application application;
    private volatile String failingMethod = "";

    @BeforeEach
    void open() {
        application = new Application("folder=" + folder);
    }

    @AfterEach
    void close() {
        released.complete(true);
        application.close();
    }

    private void hold() {
        entered.complete(true);
        released.join();
    }

    @Test
    void callThatEndsAfterItsCheckpointHasTimedOut_isStored() {
        Notebook held = Notebook.get("a");
        held.add("before");
        CompletableFuture<Void> call = Application.start(() -> held.addAfter(this::hold, "late"));
        // This task runs after the drain, and before the fence.
        Stores.of(application.environment).beforeClosing(() -> {
            released.complete(true);
            call.join();
        });
        entered.join();
        Reknit.shutdown();

        assertThat(application.events.of(CheckpointEvent.Failed.class)).hasSize(1);
        assertThat(Notebook.get("a").lines()).containsExactly("before", "late");
    }

    @Test
    void callThatHangs_isReportedOnce() {
        Notebook held = Notebook.get("a");
        held.add("before");

        assertThatThrownBy(() ->
                        held.addAfter(() -> Application.start(Reknit::shutdown).join(), "late"))
                .hasMessageContaining("store default was closed");
        assertThat(application.events.of(CheckpointEvent.Failed.class)).hasSize(1);
    }

    @Test
    void checkpointThatFails_isReportedOnce() {
        Store store = faultyStore();
        try (Application other = new Application()) {
            Stores.of(other.environment).bind(Stores.DEFAULT, store);
            Notebook large = Notebook.get("a");
            large.add("x".repeat(1 << 20));
            failingMethod = "writeSnapshot";
            Reknit.shutdown();

            assertThat(other.events.of(CheckpointEvent.Failed.class)).hasSize(1);
        }
    }

    @Test
    void closeThatFails_freesTheStoreForTheNextWriter() {
        Store store = faultyStore();
        try (Application other = new Application()) {
            Stores.of(other.environment).bind(Stores.DEFAULT, store);
            Account.get("a").add("one");
            failingMethod = "failure";
            Reknit.shutdown();
            failingMethod = "";
            Stores.of(other.environment).bind(Stores.DEFAULT, store);

            assertThat(other.events.withCode(StoreCode.STORE_SHUTDOWN_TASK_FAILED))
                    .hasSize(1);
            assertThat(Account.get("a").lines()).containsExactly("one");
        }
    }

    /** Returns a store that stays open, and fails in {@link #failingMethod}. */
    private Store faultyStore() {
        Store open = Stores.of(application.environment).named(Stores.DEFAULT);
        return (Store) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Store.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals(failingMethod)) {
                        throw new StoreException("injected", null);
                    }
                    return method.getName().equals("close") ? null : method.invoke(open, arguments);
                });
    }

    @Test
    void hungFileOperation_keepsTheFolderLocked() {
        Checkpoints.checkpoint(new Account("a"));
        Store store = Stores.of(application.environment).named(Stores.DEFAULT);
        CompletableFuture<Void> write = Application.start(() -> store.writeSnapshot(1, output -> hold()));
        entered.join();
        Thread closing = new Thread(store::close);
        closing.start();
        while (closing.isAlive() && !(LockSupport.getBlocker(closing) instanceof StampedLock)) {
            Thread.yield();
        }

        try (Application other = new Application("folder=" + folder)) {
            assertThatThrownBy(() -> Stores.of(other.environment).named(Stores.DEFAULT))
                    .isInstanceOf(StoreException.class);
        }
        released.complete(true);
        write.join();
    }
}
