package dev.reknit.runtime.durable.commit;

import static dev.reknit.runtime.durable.commit.Shop.atomically;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AtomicConflictException;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.commit.Shop.Account;
import dev.reknit.runtime.durable.commit.Shop.Book;
import dev.reknit.runtime.durable.commit.Shop.Order;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An atomic call is isolated however it gets its entities, also while they move between durable objects. */
@Timeout(300)
class MovedPartsTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final Runnable NOTHING = () -> {};

    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);
    private final Book open = Book.of("open");
    private final Book archive = Book.of("archive");
    private final Account ann = Account.of("ann");
    private final Account bob = Account.of("bob");

    @AfterEach
    void close() {
        world.close();
    }

    private CompletableFuture<Void> start(Runnable task) {
        Environment environment = world.environment();
        return CompletableFuture.runAsync(
                () -> {
                    try (Environment.Binding _ = environment.bind()) {
                        task.run();
                    }
                },
                Thread::startVirtualThread);
    }

    /** Runs a call on a thread of its own, since the call after a conflict locks what it reads. */
    private void assertConflict(Runnable call) {
        assertThatThrownBy(start(call)::join).hasCauseInstanceOf(AtomicConflictException.class);
    }

    private void kill() {
        world.crash(disk, SEED);
        world = new World(disk);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void orderThatMovesAfterTheRead_isPaidOnce(int orders) {
        open.open(orders);
        Order order = open.get(0);

        assertConflict(() -> Shop.payOnce(
                order,
                ann,
                () -> start(() -> Shop.payAndMove(open, archive, bob, 0, NOTHING))
                        .join()));

        assertThat(List.of(order.paid(), ann.spent(), bob.spent())).containsExactly(5, 0, 5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void moveThatIsRolledBack_isNeitherSeenNorStored(boolean pays) {
        open.open(1);
        Order order = open.get(0);
        AtomicInteger seen = new AtomicInteger(-1);
        List<CompletableFuture<Void>> other = new ArrayList<>();

        assertThatThrownBy(() -> Shop.payAndMove(open, archive, bob, 0, () -> {
                    other.add(start(() -> atomically(() -> {
                        seen.set(order.paid());
                        if (pays) {
                            order.pay(10);
                        }
                    })));
                    while (!InstanceLock.of(open).hasQueuedThreads()
                            && !other.getFirst().isDone()) {
                        Thread.yield();
                    }
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        other.getFirst().join();
        kill();

        assertThat(seen).hasValue(0);
        assertThat(Book.of("open").get(0).paid()).isEqualTo(pays ? 10 : 0);
    }

    @Test
    void orderThatHasMovedAndReturned_isValidated() {
        open.open(1);
        Order order = open.get(0);
        atomically(() -> archive.put(open.remove(0)));
        atomically(() -> open.put(archive.remove(0)));

        assertConflict(() -> atomically(() -> {
            if (order.paid() == 0) {
                start(() -> open.change(() -> order.pay(1))).join();
                ann.spend(1);
            }
        }));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void orderThatTheCallTakesOutOfItsOwner_needsNoFormerOwner(int orders) {
        Book third = Book.of("third");
        open.open(orders);
        atomically(() -> archive.put(open.remove(0)));

        atomically(() -> {
            Order order = archive.remove(0);
            int before = order.paid();
            start(() -> open.open(1)).join();
            order.pay(before + 1);
            assertThat(InstanceLock.of(open).isHeldByCurrentThread()).isFalse();
            third.put(order);
        });

        assertThat(third.get(0).paid()).isEqualTo(1);
    }

    @Test
    void orderThatAJournaledCallAddsAfterTheRead_isValidated() {
        open.open(1);
        Order order = open.remove(0);

        assertConflict(() -> Shop.payOnce(
                order,
                ann,
                () -> start(() -> {
                            archive.put(order);
                            archive.change(() -> order.pay(1));
                        })
                        .join()));
    }

    @Test
    void orderThatHasLeftEveryOwner_canBePaid() {
        open.open(1);
        Order order = open.remove(0);

        Shop.payOnce(order, ann, NOTHING);

        assertThat(List.of(order.paid(), ann.spent())).containsOnly(10);
    }

    @Test
    void journaledChangeOfAnOrderInTwoBooks_isRefused_untilOneDropsIt() {
        open.open(1);
        Order order = open.get(0);
        archive.put(order);

        for (Book each : List.of(open, archive)) {
            assertThatThrownBy(() -> each.change(() -> order.pay(1)))
                    .isInstanceOf(RefusedCallException.class)
                    .hasMessageContainingAll("belongs to both", "a copy");
        }
        open.remove(0);
        archive.change(() -> order.pay(2));
        kill();

        assertThat(Book.of("archive").get(0).paid()).isEqualTo(2);
    }

    // ---- keys

    private static void bookIfFirst(String name, Runnable afterListing) {
        atomically(() -> {
            if (Checkpoints.keys(Account.class).isEmpty()) {
                afterListing.run();
                Account.of(name).spend(1);
            }
        });
    }

    @Test
    void listingOfKeys_isValidated() {
        assertConflict(() -> bookIfFirst(
                "first", () -> start(() -> bookIfFirst("second", NOTHING)).join()));

        assertThat(Checkpoints.keys(Account.class)).containsExactly("second");
    }

    @Test
    void pageOfKeys_conflictsWithACreationInProgress() {
        atomically(() -> {
            ann.spend(1);
            assertConflict(() -> atomically(
                    () -> assertThat(Checkpoints.keys(Account.class, null, 9)).isEmpty()));
        });
    }

    @Test
    void transaction_createsOnlyTheObjectsThatItCallsOrStores() {
        Account stored = Account.of("stored");
        Account called = Account.of("called");

        Shop.payOnce(new Order(0), called, NOTHING);
        Shop.pair(ann, stored, () -> {
            open.change(() -> open.payer = ann.spent() == 0 ? stored : null);
            bob.spend(0);
        });
        kill();

        assertThat(Checkpoints.keys(Account.class)).containsExactly("bob", "called", "stored");
    }

    // ---- many calls

    @ParameterizedTest
    @ValueSource(ints = {8, 1_200})
    void randomCallsBesideMovesAndKills_keepTheBooksBalanced(int orders) {
        open.open(orders);
        for (int round = 0; round < 3; round++) {
            long seed = SEED * 1_000 + 100L * round;
            List<Order> held = Stream.of("open", "archive", "third")
                    .flatMap(each -> Book.of(each).orders.values().stream())
                    .filter(each -> each.id < 8)
                    .toList();
            IntStream.range(0, 12)
                    .mapToObj(thread -> start(() -> {
                        Random random = new Random(seed + thread);
                        IntStream.range(0, 40).forEach(_ -> callAtRandom(random, held, orders));
                    }))
                    .toList()
                    .forEach(CompletableFuture::join);
            kill();
            audit(orders);
        }
    }

    private static void callAtRandom(Random random, List<Order> held, int orders) {
        Order order = held.get(random.nextInt(held.size()));
        Account account = Account.of("account" + random.nextInt(4));
        List<String> names = new ArrayList<>(List.of("open", "archive", "third"));
        Collections.shuffle(names, random);
        Book from = Book.of(names.get(0));
        Book to = Book.of(names.get(1));
        int kind = random.nextInt(12);
        try {
            if (kind == 0) {
                audit(orders);
            } else if (kind < 6) { // Sets the amount from an earlier read, so that a lost update shows.
                atomically(() -> {
                    int before = order.paid();
                    Thread.yield();
                    order.pay(before + 1 - order.paid());
                    account.spend(1);
                });
            } else {
                Shop.pair(from, to, () -> {
                    if (from.orders.containsKey(order.id)) {
                        Order moved = from.remove(order.id);
                        if (kind % 2 == 0) {
                            moved.pay(1);
                            account.spend(1);
                        }
                        to.put(moved);
                        Thread.yield();
                        if (kind > 9) {
                            throw new ArithmeticException();
                        }
                    }
                });
            }
        } catch (CheckpointDeadlockException | ArithmeticException rolledBack) {
            // The call has no effect.
        }
    }

    private static void audit(int orders) {
        int[] totals = new int[2];
        atomically(() -> {
            Checkpoints.keys(Account.class)
                    .forEach(each -> totals[0] += Account.of(each).spent());
            for (String name : Checkpoints.keys(Book.class)) {
                Book.of(name).orders.values().forEach(each -> totals[0] -= each.paid());
                totals[1] += Book.of(name).orders.size();
            }
        });
        assertThat(totals).as("seed %d", SEED).containsExactly(0, orders);
    }
}
