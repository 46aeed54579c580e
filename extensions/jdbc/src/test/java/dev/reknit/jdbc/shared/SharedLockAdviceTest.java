package dev.reknit.jdbc.shared;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CheckpointDeadlockException;
import dev.reknit.LockTimeoutException;
import dev.reknit.Retry;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.state.InstanceLock;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;

/** Provokes the deadlock and the lock timeouts of a shared store, and then follows each remedy of their messages. */
@Timeout(120)
@Tag("integration")
class SharedLockAdviceTest {
    private static final Class<?> IMPATIENT = WovenClasses.load("ImpatientWallet");
    private static final String RETRY_OR_RAISE =
            "Retry it, or raise @Atomic(lockTimeout) for an atomic method and reknit.store.<name>.timeout for others";

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode impatient = new SharedNode(database).set("timeout", "1s");
    private final SharedNode patient = new SharedNode(database).set("timeout", "100s");

    @AfterEach
    void close() {
        List.of(one, impatient, patient).forEach(SharedNode::close);
    }

    @Test
    void callThatTimesOut_succeedsWhenRetried_orWithALongerTimeout() {
        Wallet.Rich holder = ann(one);
        Wallet.Rich waiter = ann(impatient);
        Wallet.Rich longWaiter = ann(patient);
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        Runnable call = () -> waiter.add(100);
        Runnable atomicCall = () -> waiter.atomically(call);

        holder.atomicallyWith(holder, () -> {
            holder.add(1);
            waiting.add(start(patient, () -> longWaiter.add(2)));
            assertTimeout(atomicCall, "which another call has locked");
            waiting.add(start(impatient, () -> waiter.atomicallyWith(waiter, () -> waiter.add(3))));
            Instance.await(() -> blockedSessions() == 2);
            assertTimeout(call, "behind other calls of this process");
        });
        waiting.forEach(CompletableFuture::join);
        start(impatient, call).join();
        start(impatient, atomicCall).join();

        assertThat(holder.amounts()).containsExactlyInAnyOrder(0L, 0L, 0L, 1L, 2L, 3L, 100L, 100L);
    }

    @Test
    void getterThatTimesOut_succeedsWhenItIsTriedAgain() {
        Wallet wallet = whileASnapshotIsDelayed(
                impatient,
                each -> assertThatThrownBy(impatient.start(each::size)::join)
                        .cause()
                        .isInstanceOf(LockTimeoutException.class)
                        .hasMessageContainingAll(
                                "A getter has waited", "Try again, or raise reknit.store.<name>.timeout"));

        assertThat(wallet.size()).isEqualTo(1);
    }

    @Test
    void getterThatTimesOut_succeedsWithALongerTimeout() throws Exception {
        List<FutureTask<Integer>> sizes = new ArrayList<>();
        whileASnapshotIsDelayed(patient, wallet -> {
            FutureTask<Integer> size = new FutureTask<>(() -> patient.call(wallet::size));
            sizes.add(size);
            Thread getter = new Thread(size);
            getter.start();
            Instance.await(() -> Stream.of(getter.getStackTrace())
                    .anyMatch(each -> each.getMethodName().equals("snapshot")));
        });

        assertThat(sizes.get(0).get()).isEqualTo(1);
    }

    @Test
    void getterOfAnObjectThatItsFactoryHolds_succeedsWhenItIsTriedAgain() {
        Wallet wallet = (Wallet) one.call(() -> get(SharedNode.WALLET, key -> {
            Wallet.Rich loaded = (Wallet.Rich) one.construct(key);
            loaded.changing(() -> assertThatThrownBy(one.start(loaded::size)::join)
                    .cause()
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageEndingWith("is held by the call that has loaded it. Try again"));
            return loaded;
        }));

        assertThat(one.start(wallet::size).join()).isEqualTo(1);
    }

    @Test
    void outboxThatATransactionHolds_isReadWhenItIsTriedAgain() throws ReflectiveOperationException {
        Wallet.Sender mailbox = one.pause()
                .deliveringTo(message -> {
                    throw new IOException("the receiver is down");
                })
                .mailbox("ann");
        Field field = mailbox.getClass().getDeclaredField("outbox");
        field.setAccessible(true);
        Outbox<?> outbox = (Outbox<?>) field.get(mailbox);

        ann(one).atomically(() -> {
            mailbox.send("hello");
            CompletableFuture<?> letters = one.start(outbox::deadLetters);
            Instance.await(InstanceLock.of(mailbox)::hasQueuedThreads);
            one.skip(Duration.ofSeconds(1));
            assertThatThrownBy(letters::join)
                    .cause()
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageEndingWith("is still held by another thread. Try again");
        });

        assertThat(one.start(outbox::deadLetters).join()).isEmpty();
        assertThat(mailbox.pending()).isEqualTo(1);
    }

    /** Runs a task while a call holds a wallet of size 1, and a getter waits in the factory for a snapshot of it. */
    private static Wallet whileASnapshotIsDelayed(SharedNode node, Consumer<Wallet> task) {
        AtomicBoolean isDelayed = new AtomicBoolean();
        Phaser factory = new Phaser(2);
        Wallet.Rich wallet = (Wallet.Rich) node.call(() -> get(SharedNode.WALLET, key -> {
            if (isDelayed.getAndSet(false)) {
                factory.arriveAndAwaitAdvance();
                factory.arriveAndAwaitAdvance();
            }
            return node.construct(key);
        }));
        wallet.add(1);
        wallet.atomically(() -> {
            isDelayed.set(true);
            CompletableFuture<Integer> first = node.start(wallet::size);
            factory.arriveAndAwaitAdvance();
            try {
                task.accept(wallet);
            } finally {
                factory.arrive();
            }
            assertThat(first.join()).isEqualTo(1);
        });
        return wallet;
    }

    private static <T> T get(Class<T> type, Function<String, Wallet> factory) {
        return Checkpoints.get(type, "ann", factory.andThen(type::cast));
    }

    @Test
    void deadlock_isAvoidedByPassingBothObjects_andResolvedByRetry() {
        assertThatThrownBy(() -> cross(Runnable::run))
                .cause()
                .isInstanceOf(CheckpointDeadlockException.class)
                .hasMessageContaining(
                        "Pass both objects to an @Atomic method, which locks them in one order, or put @Retry on the outer call");
        assertThat(changes()).isEqualTo(1);

        Guard retry = Guard.of("crossing", policy(Retry.class).with(Retry::maxRetries, 100));
        cross(call -> retry.run(call::run));
        assertThat(changes()).isEqualTo(3);

        CompletableFuture<?> opposite = start(patient, () -> transferOften(patient, "bob", "ann"));
        transferOften(one, "ann", "bob");
        opposite.join();
        assertThat(changes()).isEqualTo(43);
    }

    /** Runs two calls, each of which holds one wallet before it changes the other. */
    private void cross(Consumer<Runnable> outer) {
        Phaser both = new Phaser(2);
        CompletableFuture.allOf(
                        start(one, () -> outer.accept(() -> holdAndAdd(one, "ann", "bob", both))),
                        start(patient, () -> outer.accept(() -> holdAndAdd(patient, "bob", "ann", both))))
                .join();
    }

    private static void holdAndAdd(SharedNode node, String held, String needed, Phaser both) {
        node.get(held).atomically(() -> {
            if (both.getPhase() == 0) {
                both.arriveAndAwaitAdvance();
            }
            node.get(needed).add(1);
        });
    }

    private static void transferOften(SharedNode node, String from, String to) {
        for (int i = 0; i < 10; i++) {
            node.transfer(from, to, () -> {});
        }
    }

    private int changes() {
        return one.get("ann").amounts().size() + one.get("bob").amounts().size();
    }

    private void assertTimeout(Runnable call, String reason) {
        assertThatThrownBy(start(impatient, call)::join)
                .cause()
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContainingAll(reason, RETRY_OR_RAISE);
    }

    private long blockedSessions() {
        return new JdbcTemplate(database)
                .queryForObject(
                        "select count(*) from information_schema.sessions where blocker_id is not null", Long.class);
    }

    private static Wallet.Rich ann(SharedNode node) {
        Wallet wallet = node.get(IMPATIENT, "ann");
        wallet.add(0);
        return (Wallet.Rich) wallet;
    }

    private static CompletableFuture<?> start(SharedNode node, Runnable task) {
        return node.start(() -> {
            task.run();
            return true;
        });
    }
}
