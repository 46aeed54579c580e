package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.util.concurrent.RateLimiter;
import dev.reknit.Atomic;
import dev.reknit.AtomicConflictException;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.OwnsState;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An atomic call reads a durable object of a folder, while another call changes it. */
@Timeout(120)
class AtomicIsolationTest {
    private final World world = new World(new SimulatedDisk());
    private final Seat seat = savedSeat("A1");
    private final Seat other = savedSeat("A2");

    static final class Ticket {
        private int buyers;

        boolean isFree() {
            return buyers == 0;
        }

        void sell() {
            buyers++;
        }
    }

    @Checkpointed
    static final class Seat {
        @Key
        private final String name;

        private final Ticket ticket = new Ticket();
        private final List<String> buyers = new ArrayList<>();
        private final List<Ticket> spares = new ArrayList<>();
        private final List<String> tags = List.of("aisle");
        private int sales;

        Seat(String name) {
            this.name = name;
        }

        String name() {
            return name;
        }

        boolean isFree() {
            return sales == 0;
        }

        Ticket ticket() {
            return ticket;
        }

        List<String> buyers() {
            return buyers;
        }

        List<String> tags() {
            return tags;
        }

        @Journaled
        void sell() {
            sales++;
            ticket.sell();
            buyers.add("somebody");
        }

        @Journaled
        void sellAndFail(Runnable between) {
            sales++;
            between.run();
            throw new ArithmeticException();
        }

        @Journaled
        void addSpare() {
            spares.add(new Ticket());
        }

        @Journaled
        void putSpareFirst(Ticket spare) {
            spares.add(0, spare);
        }

        @Journaled
        Ticket takeSpare() {
            return spares.remove(0);
        }

        int spares() {
            return spares.size();
        }
    }

    /** The ways to find out whether a seat is free. The constructor runs before the atomic call. */
    enum Way {
        GETTER,
        FIELD,
        PART,
        COLLECTION,
        HELD_PART,
        HELD_COLLECTION
    }

    static final class Question implements BooleanSupplier {
        private final Way way;
        private final Seat seat;
        private final Ticket ticket;
        private final List<String> buyers;

        Question(Way way, Seat seat) {
            this.way = way;
            this.seat = seat;
            this.ticket = seat.ticket();
            this.buyers = seat.buyers();
        }

        @Override
        public boolean getAsBoolean() {
            return switch (way) {
                case GETTER -> seat.isFree();
                case FIELD -> seat.sales == 0;
                case PART -> seat.ticket().isFree();
                case COLLECTION -> seat.buyers().isEmpty();
                case HELD_PART -> ticket.isFree();
                case HELD_COLLECTION -> buyers.isEmpty();
            };
        }
    }

    @Atomic
    static void atomically(Runnable body) {
        body.run();
    }

    @Atomic
    @Retry(jitter = 0)
    static boolean retried(BooleanSupplier body) {
        return body.getAsBoolean();
    }

    private static Seat savedSeat(String name) {
        Seat seat = Checkpoints.get(Seat.class, name);
        seat.addSpare();
        return seat;
    }

    private CompletableFuture<Void> start(Runnable task) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Environment.Binding here = world.environment().bind()) {
                        task.run();
                    }
                },
                each -> new Thread(each).start());
    }

    private void meanwhile(Runnable task) {
        start(task).join();
    }

    private static void awaitWaiterFor(Object object) {
        while (!InstanceLock.of(object).hasQueuedThreads()) {
            Thread.yield();
        }
    }

    @AfterEach
    void close() {
        atomically(other::isFree); // The call after a conflict locks what it reads, which would affect the next test.
        world.close();
    }

    @ParameterizedTest
    @EnumSource
    void seatThatIsSoldAfterTheRead_isNotSoldAgain(Way way) {
        BooleanSupplier isFree = new Question(way, seat)::getAsBoolean;
        AtomicInteger bodies = new AtomicInteger();

        assertThatThrownBy(() -> atomically(() -> {
                    bodies.incrementAndGet();
                    if (isFree.getAsBoolean()) {
                        meanwhile(seat::sell);
                        seat.sell();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class)
                .hasMessageContainingAll("atomically", "A1", "@Retry", "@Checkpointed");
        assertThat(seat.sales).isOne();
        assertThat(bodies).hasValue(1);
    }

    @ParameterizedTest
    @EnumSource
    void decisionByAnObjectThatTheCallNeverChanges_isValidated(Way way) {
        BooleanSupplier isFree = new Question(way, seat)::getAsBoolean;

        assertThatThrownBy(() -> atomically(() -> {
                    if (isFree.getAsBoolean()) {
                        meanwhile(() -> atomically(seat::sell));
                        other.sell();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class);
        assertThat(other.sales).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void readersOfOneObject_overlap(Way way) {
        BooleanSupplier isFree = new Question(way, seat)::getAsBoolean;
        Phaser all = new Phaser(8);

        IntStream.range(0, 8)
                .mapToObj(each -> start(() -> atomically(() -> {
                    assertThat(isFree.getAsBoolean()).isTrue();
                    assertThat(seat.tags()).hasSize(1);
                    all.arriveAndAwaitAdvance();
                    Checkpoints.get(Seat.class, "B" + each).sell();
                })))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void retry_repeatsTheCall_whichThenLocksWhatItReads() {
        List<Boolean> locked = new ArrayList<>();
        AtomicInteger attempts = new AtomicInteger();

        boolean isSold = retried(() -> {
            boolean isFree = seat.isFree();
            locked.add(InstanceLock.of(seat).isHeldByCurrentThread());
            if (attempts.getAndIncrement() == 0) {
                meanwhile(seat::sell);
            }
            return isFree;
        });

        assertThat(isSold).isFalse();
        assertThat(locked).endsWith(true);
        assertThat(retried(() -> seat.isFree() || InstanceLock.of(seat).isLocked()))
                .isFalse();
    }

    @Test
    void callThatDoesNotReadTheState_neverConflicts() {
        atomically(() -> {
            assertThat(seat.name()).isEqualTo("A1");
            meanwhile(seat::sell);
            seat.sell();
        });

        assertThat(seat.sales).isEqualTo(2);
    }

    @Test
    void queriesAndCheckpoints_causeNoConflict() {
        atomically(() -> {
            assertThat(seat.isFree()).isTrue();
            meanwhile(() -> {
                assertThat(seat.spares()).isOne();
                atomically(() -> assertThat(seat.spares()).isOne());
                Checkpoints.checkpoint(seat);
            });
            seat.sell();
        });

        assertThat(seat.sales).isOne();
    }

    @Test
    void read_waitsForARunningCall() {
        Phaser both = new Phaser(2);
        CompletableFuture<Void> writer = start(() -> atomically(() -> {
            seat.sell();
            both.arrive();
            awaitWaiterFor(seat);
            other.sell();
        }));
        both.arriveAndAwaitAdvance();

        atomically(() -> assertThat(List.of(seat.isFree(), other.isFree())).containsOnly(false));
        writer.join();
        assertThat(world.events(StoreCode.READ_UNCOMMITTED)).isEmpty();
    }

    @Test
    void readOfAChangeThatIsRolledBack_conflicts() {
        Phaser both = new Phaser(2);

        assertThatThrownBy(() -> atomically(() -> {
                    assertThat(seat.isFree()).isTrue();
                    CompletableFuture<Void> writer = start(() -> seat.sellAndFail(() -> {
                        both.arriveAndAwaitAdvance();
                        both.arriveAndAwaitAdvance();
                    }));
                    both.arriveAndAwaitAdvance();
                    assertThat(seat.isFree()).isFalse();
                    both.arrive();
                    writer.exceptionally(failure -> null).join();
                }))
                .isInstanceOf(AtomicConflictException.class)
                .hasNoSuppressedExceptions();
    }

    @Test
    void failureAfterHalfATransaction_isReplacedByTheConflict() {
        RuntimeException inconsistent = new IllegalStateException("one of the two seats is sold");

        assertThatThrownBy(() -> atomically(() -> {
                    boolean isFree = seat.isFree();
                    meanwhile(() -> atomically(() -> List.of(seat, other).forEach(Seat::sell)));
                    if (isFree != other.isFree()) {
                        throw inconsistent;
                    }
                }))
                .isInstanceOf(AtomicConflictException.class)
                .hasSuppressedException(inconsistent);
        assertThatThrownBy(() -> atomically(() -> {
                    if (!seat.isFree()) {
                        throw inconsistent;
                    }
                }))
                .isSameAs(inconsistent);
    }

    @Test
    void caughtConflict_stillRollsTheCallBack() {
        assertThatThrownBy(() -> atomically(() -> {
                    if (seat.isFree()) {
                        meanwhile(seat::sell);
                        assertThatThrownBy(seat::sell).isInstanceOf(AtomicConflictException.class);
                        other.sell();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class);

        assertThat(other.sales).isZero();
    }

    @Test
    void deadlockWithACallThatOnlyWrites_failsTheReader() {
        Phaser both = new Phaser(2);
        CompletableFuture<Void> writer = start(() -> atomically(() -> {
            seat.sell();
            both.arriveAndAwaitAdvance();
            awaitWaiterFor(seat);
            other.sell();
        }));

        assertThatThrownBy(() -> atomically(() -> {
                    other.addSpare();
                    both.arriveAndAwaitAdvance();
                    assertThat(seat.isFree()).isFalse();
                }))
                .isInstanceOf(CheckpointDeadlockException.class);
        writer.join();
        assertThat(other.sales).isOne();
    }

    @Test
    void changeOfAPart_locksItsOwnerFirst() {
        Ticket held = other.ticket();

        assertThatThrownBy(() -> atomically(() -> {
                    Ticket ticket = seat.ticket();
                    if (ticket.isFree()) {
                        meanwhile(() -> atomically(() -> seat.ticket().sell()));
                        ticket.sell();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class);
        atomically(() -> {
            held.sell();
            assertThat(InstanceLock.of(other).isHeldByCurrentThread()).isTrue();
        });

        assertThat(List.of(seat.ticket().buyers, held.buyers)).containsOnly(1);
    }

    @Test
    void removedPart_isChangedUnderTheLockOfItsLastOwner() {
        Ticket removed = seat.takeSpare();

        atomically(() -> {
            assertThat(removed.isFree()).isTrue();
            removed.sell();
            assertThat(InstanceLock.of(seat).isHeldByCurrentThread()).isTrue();
        });

        assertThat(removed.buyers).isOne();
    }

    /** The former owner is too large for the search that precedes the lock. */
    @Test
    void returnedPart_causesNoDeadlockWithALargeFormerOwner() {
        atomically(() -> IntStream.range(0, 2_000).forEach(any -> seat.addSpare()));
        seat.putSpareFirst(other.takeSpare());
        Ticket returned = seat.takeSpare();
        other.putSpareFirst(returned);

        changeInOppositeOrders(returned).join();

        assertThat(List.of(returned.buyers, seat.sales, other.sales)).containsExactly(1, 1, 2);
    }

    @Test
    void heldPart_isNotChangedWithoutTheLockOfItsOwner() {
        Ticket held = seat.spares.get(0);

        assertThatThrownBy(() -> changeInOppositeOrders(held)).isInstanceOf(CheckpointDeadlockException.class);

        atomically(seat::sell); // Waits for the other call.
        assertThat(List.of(held.buyers, seat.sales, other.sales)).containsExactly(0, 2, 1);
    }

    /** Locks the other seat and sells a ticket, while the returned call locks the seat and then the other one. */
    private CompletableFuture<Void> changeInOppositeOrders(Ticket ticket) {
        Phaser bothLocked = new Phaser(2);
        CompletableFuture<Void> opposite = start(() -> atomically(() -> {
            seat.sell();
            bothLocked.arriveAndAwaitAdvance();
            other.sell();
        }));
        atomically(() -> {
            other.sell();
            bothLocked.arriveAndAwaitAdvance();
            ticket.sell();
        });
        return opposite;
    }

    @Test
    void objectThatIsCreatedAfterASearchInVain_conflicts() {
        Runnable register = () -> Checkpoints.get(Seat.class, "new").sell();

        assertThatThrownBy(() -> atomically(() -> {
                    if (Checkpoints.find(Seat.class, "new").isEmpty()) {
                        meanwhile(register);
                        register.run();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class);
        atomically(() -> {
            if (Checkpoints.find(Seat.class, "newer").isEmpty()) {
                Checkpoints.get(Seat.class, "newer").sell();
            }
        });

        assertThat(Checkpoints.get(Seat.class, "new").sales).isOne();
        assertThat(Checkpoints.find(Seat.class, "newer")).isPresent();
    }

    @Test
    void objectThatIsRemovedAfterTheRead_conflicts() {
        assertThatThrownBy(() -> atomically(() -> {
                    if (seat.isFree()) {
                        meanwhile(() -> Checkpoints.remove(Seat.class, "A1"));
                        other.sell();
                    }
                }))
                .isInstanceOf(AtomicConflictException.class);
    }

    // ---- services

    record Settings(int price, List<String> rows, Map<String, Seat> reserved) {}

    static final class Pricing {}

    static final class Bookings {
        private final Object collaborator;

        Bookings(Object collaborator) {
            this.collaborator = collaborator;
        }

        @Atomic
        boolean isLockedDuring(Runnable body) {
            body.run();
            return collaborator != null && InstanceLock.of(this).isHeldByCurrentThread();
        }
    }

    @Test
    void serviceWithoutMutableState_booksDifferentSeatsAtOnce() {
        Supplier<String> function = seat::name;
        Bookings service = new Bookings(List.of(
                new Settings(5, List.of("A"), Map.of("A1", seat)), new Pricing(), Logger.getGlobal(), function));

        assertThat(service.isLockedDuring(() -> {
                    seat.sell();
                    meanwhile(() -> service.isLockedDuring(other::sell));
                }))
                .isFalse();
        assertThat(List.of(seat.sales, other.sales)).containsOnly(1);
    }

    static final class Gateway {
        private final Object client = RateLimiter.create(1);

        @Override
        public String toString() {
            return client.toString();
        }
    }

    static final class Counts {
        @OwnsState
        private final Object counts = ConcurrentHashMultiset.create();

        @Override
        public String toString() {
            return counts.toString();
        }
    }

    @Test
    void serviceWhoseBeanHasAClient_isNotLocked_unlessThatIsDeclaredAsData() {
        assertThat(new Bookings(new Gateway()).isLockedDuring(seat::sell)).isFalse();
        assertThat(new Bookings(new Counts()).isLockedDuring(seat::sell)).isTrue();
    }

    @Test
    void serviceThatLeadsToAList_isLocked_andRollsItBack() {
        List<String> rows = new ArrayList<>();
        Supplier<Boolean> function = () -> rows.add("A");
        Bookings service = new Bookings(new Settings(5, rows, Map.of()));

        assertThat(service.isLockedDuring(() -> {})).isTrue();
        assertThat(new Bookings(function).isLockedDuring(() -> {})).isTrue();
        assertThat(new Bookings(List.of(new int[1])).isLockedDuring(() -> {})).isTrue();
        assertThatThrownBy(() -> service.isLockedDuring(() -> {
                    rows.add("A");
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(rows).isEmpty();
    }
}
