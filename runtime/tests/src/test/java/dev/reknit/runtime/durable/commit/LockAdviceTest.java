package dev.reknit.runtime.durable.commit;

import static java.time.temporal.ChronoUnit.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.LockTimeoutException;
import dev.reknit.Retry;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Provokes each deadlock and each lock timeout of an object, and then follows each remedy of its message. */
@Timeout(120)
@Tag("integration")
class LockAdviceTest {
    private static final Runnable NOTHING = () -> {};

    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);
    private final Account one = new Account("one");
    private final Account other = new Account("other");
    private final Object monitor = new Object();

    @Checkpointed
    static final class Account {
        @Key
        private final String name;

        private int balance;

        Account(String name) {
            this.name = name;
        }

        @Checkpointed
        void deposit(Runnable then) {
            balance++;
            then.run();
        }

        @Retry(retryOn = CheckpointDeadlockException.class, maxRetries = 10_000, delay = 1, maxDelay = 1)
        @Checkpointed
        void depositWithRetry(Runnable then) {
            balance++;
            then.run();
        }

        int balance() {
            return balance;
        }
    }

    /** Each method deposits in a transaction, and then runs a task within it. */
    static final class Teller {
        private Teller() {}

        @Atomic(lockTimeout = 1, lockTimeoutUnit = MILLIS)
        static void withShortTimeout(Account account, Runnable then) {
            account.deposit(NOTHING);
            then.run();
        }

        @Atomic(lockTimeout = 600)
        static void withLongTimeout(Account account, Runnable then) {
            account.deposit(NOTHING);
            then.run();
        }

        @Retry(maxRetries = 10_000, delay = 1, maxDelay = 1)
        @Atomic(lockTimeout = 1, lockTimeoutUnit = MILLIS)
        static void withRetry(Account account) {
            account.deposit(NOTHING);
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void deadlockOfCalls_isAvoidedByAConsistentOrder() {
        List<CompletableFuture<Void>> calls = inOppositeOrder(Account::deposit);
        assertThatThrownBy(() -> join(calls))
                .cause()
                .isInstanceOf(CheckpointDeadlockException.class)
                .hasMessageContaining("in a consistent order, or put @Retry on the outer call");
        assertThat(List.of(one.balance(), other.balance())).containsExactly(1, 1);

        CompletableFuture<Void> first = holding(one, Account::deposit, () -> {
            await(() -> isAwaited(one));
            other.deposit(NOTHING);
        });
        one.deposit(() -> other.deposit(NOTHING));
        first.join();

        assertThat(List.of(one.balance(), other.balance())).containsExactly(3, 3);
    }

    @Test
    void deadlockOfCalls_isResolvedByRetry() {
        join(inOppositeOrder(Account::depositWithRetry));

        assertThat(hasRetried()).isTrue();
        assertThat(List.of(one.balance(), other.balance())).containsExactly(2, 2);
    }

    @Test
    void transactionThatTimesOut_succeedsWithRetry() {
        CompletableFuture<Void> holder = holding(one, Teller::withLongTimeout, () -> await(this::hasRetried));
        assertThatThrownBy(() -> Teller.withShortTimeout(one, NOTHING))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining("put @Retry on the atomic method, or raise its @Atomic(lockTimeout)");

        Teller.withRetry(one);
        holder.join();

        assertDurableBalance(2);
    }

    @Test
    void transactionThatTimesOut_succeedsWithALongerTimeout() {
        whileLongTransactionRuns(() -> Teller.withLongTimeout(one, NOTHING));

        assertDurableBalance(2);
    }

    @Test
    void callThatATransactionWaitsFor_succeedsOutsideOfIt_orWithALongerTimeout() {
        Function<Account, CompletableFuture<?>> call = account -> fork(() -> account.deposit(NOTHING));
        assertTimeoutWithin(call, "move the wait out of it; if it needs the time, raise its lockTimeout");

        Teller.withShortTimeout(one, NOTHING);
        call.apply(one).join();
        whileLongTransactionRuns(() -> one.deposit(NOTHING));
        Checkpoints.checkpoint(one);

        assertDurableBalance(4);
    }

    @Test
    void checkpointThatATransactionWaitsFor_succeedsOutsideOfIt_orWithALongerTimeout() {
        assertTimeoutWithin(
                Checkpoints::request,
                "Do not wait for a checkpoint in it; if it needs the time, raise its lockTimeout");

        Teller.withShortTimeout(one, NOTHING);
        Checkpoints.request(one).join();
        whileLongTransactionRuns(() -> Checkpoints.checkpoint(one));

        assertDurableBalance(2);
    }

    @Test
    void releaseThatTimesOut_succeedsLater() {
        assertTimeoutWithin(
                account -> fork(() -> Checkpoints.release(account)),
                "Try again later, or raise its @Atomic(lockTimeout)");

        one.deposit(NOTHING);
        Checkpoints.release(one);

        assertDurableBalance(1);
    }

    @Test
    void releaseThatTimesOut_succeedsWithALongerTimeout() {
        whileLongTransactionRuns(() -> Checkpoints.release(one));

        assertDurableBalance(1);
    }

    @Test
    void releaseThatDeadlocks_succeedsWithoutTheMonitor() {
        assertDeadlockWithMonitor(
                Checkpoints::release, "release or delete the object after you have released that lock", NOTHING);

        Checkpoints.release(one);

        assertDurableBalance(1);
    }

    @Test
    void checkpointThatDeadlocks_succeedsWithoutTheMonitor() {
        assertDeadlockWithMonitor(
                Checkpoints::checkpoint, "call Checkpoints after you have released that lock", NOTHING);

        Checkpoints.checkpoint(one);

        assertDurableBalance(1);
    }

    @Test
    void checkpointThatDeadlocks_succeedsAsARequest() {
        CompletableFuture<?>[] request = new CompletableFuture<?>[1];
        assertDeadlockWithMonitor(
                Checkpoints::checkpoint, "or use Checkpoints.request", () -> request[0] = Checkpoints.request(one));

        request[0].join();

        assertDurableBalance(1);
    }

    /** Starts two calls, each of which holds one account before it calls the other. */
    private List<CompletableFuture<Void>> inOppositeOrder(BiConsumer<Account, Runnable> outer) {
        Phaser both = new Phaser(2);
        Function<Account, Runnable> inner = account -> () -> {
            if (both.getPhase() == 0) {
                both.arriveAndAwaitAdvance();
            }
            account.deposit(NOTHING);
        };
        return List.of(
                fork(() -> outer.accept(one, inner.apply(other))), fork(() -> outer.accept(other, inner.apply(one))));
    }

    /** Expects a timeout of an operation that a transaction waits for, although the transaction holds its object. */
    private void assertTimeoutWithin(Function<Account, CompletableFuture<?>> operation, String advice) {
        assertThatThrownBy(() ->
                        Teller.withShortTimeout(one, () -> operation.apply(one).join()))
                .cause()
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining(advice);
        assertThat(one.balance()).isZero();
    }

    /** Runs an operation while a transaction holds the account, and ends the transaction once the operation waits. */
    private void whileLongTransactionRuns(Runnable operation) {
        CompletableFuture<Void> holder = holding(one, Teller::withLongTimeout, () -> await(() -> isAwaited(one)));
        operation.run();
        holder.join();
    }

    /** Expects a deadlock of an operation whose thread has a monitor that a call on the account is waiting for. */
    private void assertDeadlockWithMonitor(Consumer<Account> operation, String advice, Runnable stillWithMonitor) {
        CompletableFuture<Void> call;
        synchronized (monitor) {
            call = holding(one, Account::deposit, this::passMonitor);
            assertThatThrownBy(() -> operation.accept(one))
                    .isInstanceOf(CheckpointDeadlockException.class)
                    .hasMessageContaining(advice);
            stillWithMonitor.run();
        }
        call.join();
    }

    private void passMonitor() {
        synchronized (monitor) {
            monitor.notifyAll();
        }
    }

    private void assertDurableBalance(int expected) {
        world.crash(disk, 0);
        world = new World(disk);
        assertThat(new Account("one").balance()).isEqualTo(expected);
    }

    /** Returns when a call in another thread holds an account. The call then runs a task. */
    private CompletableFuture<Void> holding(Account account, BiConsumer<Account, Runnable> call, Runnable task) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Void> holder = fork(() -> call.accept(account, () -> {
            begun.complete(true);
            task.run();
        }));
        CompletableFuture.anyOf(begun, holder).join();
        return holder;
    }

    private CompletableFuture<Void> fork(Runnable task) {
        World current = world;
        return CompletableFuture.runAsync(
                () -> {
                    try (var here = current.environment().bind()) {
                        task.run();
                    }
                },
                each -> new Thread(each).start());
    }

    private static void join(List<CompletableFuture<Void>> calls) {
        CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new)).join();
    }

    private boolean hasRetried() {
        return !world.events(Event.AttemptFailed.class).isEmpty();
    }

    private static boolean isAwaited(Account account) {
        return InstanceLock.of(account).hasQueuedThreads();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Thread.yield();
        }
    }
}
