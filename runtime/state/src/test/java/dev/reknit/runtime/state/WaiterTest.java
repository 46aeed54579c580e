package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Deadlock detection while the other thread makes progress. */
@Timeout(60)
class WaiterTest {
    private final Thread searching = Thread.currentThread();
    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final Thread other = onOtherThread(Thread::currentThread);
    private final AtomicReference<Waiter> waitOfOther = new AtomicReference<>();

    private <T> T onOtherThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, executor).join();
    }

    private void otherBeginsToWait() {
        waitOfOther.set(onOtherThread(() -> Waiter.begin(() -> searching, () -> "waits for the first account")));
    }

    @AfterEach
    void close() {
        waitOfOther.get().close();
        executor.shutdown();
    }

    private List<String> search(Supplier<Thread> owner) {
        try (Waiter waiter = Waiter.begin(owner, () -> "waits for the second account")) {
            return waiter.circleOfWaiters();
        }
    }

    @Test
    void ownerThatReleasesTheLock_andThenWaitsForThisThread_isNoDeadlock() {
        AtomicBoolean isHeld = new AtomicBoolean(true);

        assertThat(search(() -> {
                    if (!isHeld.getAndSet(false)) {
                        return null;
                    }
                    otherBeginsToWait(); // Between the reading of the owner and the next step of the search.
                    return other;
                }))
                .isEmpty();
    }

    @Test
    void ownerThatWaitsForThisThread_isADeadlock() {
        otherBeginsToWait();

        assertThat(search(() -> other)).singleElement().asString().contains("waits for the first account");
    }
}
