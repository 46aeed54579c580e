package dev.reknit.weaver.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers may synchronize on woven objects as they did before weaving. Each kind names a class in {@link Accounts}. */
@Timeout(60)
@Tag("integration")
class HeldMonitorsTest {
    private static final DurableLoader LOADER = new DurableLoader(Accounts.class, UnaryOperator.identity());

    @TempDir
    Path folder;

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private Environment.Binding binding;

    @BeforeEach
    void open() {
        binding = environment.bind();
        Stores.of(environment).bind("default", FolderStore.open(folder, FolderStoreSettings.DEFAULTS));
    }

    @AfterEach
    void close() {
        Stores.of(environment).close();
        binding.close();
    }

    private static Account account(String kind, String name) throws Exception {
        Constructor<?> constructor = LOADER.nested(kind).getDeclaredConstructor(String.class);
        constructor.setAccessible(true);
        return (Account) constructor.newInstance(name);
    }

    private interface Task {
        void run() throws Exception;
    }

    /** Another thread. */
    private final class Other {
        private final AtomicReference<Thread> thread = new AtomicReference<>();
        private final CompletableFuture<Void> end = new CompletableFuture<>();

        Other(boolean isVirtual, Task task) throws Exception {
            Runnable run = () -> {
                thread.set(Thread.currentThread());
                try (Environment.Binding ignored = environment.bind()) {
                    task.run();
                    end.complete(null);
                } catch (Throwable failure) {
                    end.completeExceptionally(failure);
                }
            };
            if (isVirtual) {
                Thread.startVirtualThread(run);
            } else {
                new Thread(run, "other thread").start();
            }
        }

        void awaitState(Thread.State... states) {
            while (thread.get() == null
                    || !List.of(states).contains(thread.get().getState())) {
                assertThat(end).isNotDone();
                Thread.onSpinWait();
            }
        }

        void join() throws Exception {
            end.get(20, TimeUnit.SECONDS);
        }
    }

    /** Combines each class with each kind of thread. */
    static Stream<Arguments> kinds() {
        return Stream.of("Modifiers", "Blocks", "Retried", "Parts", "Durables")
                .flatMap(kind -> Stream.of(false, true)
                        .filter(isVirtual -> !isVirtual || !kind.equals("Parts"))
                        .map(isVirtual -> Arguments.of(kind, isVirtual)));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void callerHoldsTheMonitor_proceedsWhileOthersWait(String kind, boolean isVirtual) throws Exception {
        Account account = account(kind, "a");
        Other other;
        synchronized (account) {
            other = new Other(isVirtual, () -> account.deposit(1));
            other.awaitState(Thread.State.BLOCKED);
            account.deposit(5);
            int found = account.balance();
            account.deposit(5);
            assertThat(List.of(found, account.balance())).containsExactly(5, 10);
            if (kind.equals("Durables")) {
                Checkpoints.checkpoint(account);
            }
        }
        other.join();
        assertThat(account.balance()).isEqualTo(11);
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void transfersInBothDirections_oneFailsAndRollsBack(String kind, boolean isVirtual) throws Exception {
        Account one = account(kind, "one");
        Account two = account(kind, "two");
        CyclicBarrier both = new CyclicBarrier(2);
        Runnable meet = () -> {
            try {
                both.await();
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        };
        List<Other> others = List.of(
                new Other(isVirtual, () -> one.transfer(two, 1, meet)),
                new Other(isVirtual, () -> two.transfer(one, 10, meet)));
        List<Throwable> failures = new ArrayList<>();
        for (Other each : others) {
            Throwable failure = catchThrowable(each::join);
            failures.add(failure == null ? null : failure.getCause());
        }
        assertThat(failures)
                .filteredOn(each -> each != null)
                .singleElement()
                .isInstanceOf(CheckpointDeadlockException.class);
        int moved = failures.get(0) == null ? 1 : -10;
        assertThat(List.of(one.balance(), two.balance())).containsExactly(-moved, moved);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Modifiers", "Parts", "Durables"})
    void callAwaitsANotification_anotherCallCanNotifyIt(String kind) throws Exception {
        Account account = account(kind, "a");
        Other other = new Other(false, () -> account.await(3));
        other.awaitState(Thread.State.WAITING);
        for (int i = 0; i < 4; i++) {
            synchronized (account) {
                account.deposit(1);
            }
        }
        other.join();
        assertThat(account.balance()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Modifiers", "Blocks", "Retried", "Parts", "Durables"})
    void eightThreadsWithAndWithoutTheMonitor_reportNoDeadlock(String kind) throws Exception {
        Account account = account(kind, "a");
        int rounds = (kind.equals("Durables") ? 10 : 100) * (Boolean.getBoolean("reknit.slow") ? 5 : 1);
        List<Other> others = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            boolean hasMonitor = i % 2 == 0;
            others.add(new Other(false, () -> {
                for (int round = 0; round < rounds; round++) {
                    if (hasMonitor) {
                        synchronized (account) {
                            int before = account.balance();
                            account.deposit(1);
                            assertThat(account.balance()).isEqualTo(before + 1);
                        }
                    } else {
                        account.deposit(1);
                    }
                }
            }));
        }
        for (Other each : others) {
            each.join();
        }
        assertThat(account.balance()).isEqualTo(8 * rounds);
    }

    @Test
    void journaledCall_waitsForTheDiskWithoutTheMonitor() throws Exception {
        List<Boolean> held = new ArrayList<>();
        Account[] account = new Account[1];
        try (FolderStore store = FolderStore.open(folder.resolve("other"), FolderStoreSettings.DEFAULTS)) {
            Environment watched = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            InvocationHandler handler = (proxy, method, arguments) -> {
                if (method.getName().equals("awaitDurable") && account[0] != null) {
                    held.add(Thread.holdsLock(account[0]));
                }
                return method.invoke(store, arguments);
            };
            Object proxy = Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class}, handler);
            try (Environment.Binding ignored = watched.bind()) {
                Stores.of(watched).bind("default", (Store) proxy);
                account[0] = account("Durables", "a");
                account[0].deposit(1);
                assertThat(held).containsExactly(false);
            } finally {
                Stores.of(watched).close();
            }
        }
    }
}
