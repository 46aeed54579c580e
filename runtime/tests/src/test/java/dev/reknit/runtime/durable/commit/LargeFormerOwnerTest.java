package dev.reknit.runtime.durable.commit;

import static dev.reknit.runtime.durable.commit.Shop.atomically;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.commit.Shop.Account;
import dev.reknit.runtime.durable.commit.Shop.Book;
import dev.reknit.runtime.durable.commit.Shop.Order;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A large object shows by its index that a part has left it, and never mistakes a part that it still has. */
@Timeout(300)
class LargeFormerOwnerTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);

    /** The oracle is the list of the book's references, which the test changes at random. */
    @Test
    void changeOfAMovedOrder_isRefusedExactlyIfItsFormerOwnerStillLeadsToIt() {
        SimulatedDisk disk = new SimulatedDisk();
        Random random = new Random(SEED);
        World world = new World(disk);
        Book open = Book.of("open");
        Book archive = Book.of("archive");
        open.open(3_000);
        int refused = 0;
        for (long id = 0; id < 300; id++) {
            Order order = open.get(id);
            for (int i = random.nextInt(3); i > 0; i--) {
                changeReferences(open, order, random);
            }
            atomically(() -> archive.put(open.remove(order.id)));
            boolean isKept = open.latest == order
                    || open.pins.containsValue(new Shop.Pin(order))
                    || open.lines.contains(order.lines.getFirst());
            Runnable payment = () -> archive.change(() -> order.pay(1));

            Throwable outcome = catchThrowable(random.nextBoolean() ? payment::run : () -> atomically(payment));

            assertThat(outcome instanceof RefusedCallException ? "refused" : String.valueOf(outcome))
                    .as("seed %d, order %d", SEED, id)
                    .isEqualTo(isKept ? "refused" : "null");
            refused += isKept ? 1 : 0;
        }
        world.crash(disk, SEED);
        try (World _ = new World(disk)) {
            assertThat(refused).isBetween(30, 200);
            assertThat(Book.of("archive").orders.values().stream()
                            .mapToInt(Order::paid)
                            .sum())
                    .isEqualTo(300 - refused);
            assertThat(Book.of("open").orders).hasSize(2_700);
        }
    }

    private static void changeReferences(Book book, Order order, Random random) {
        String key = "pin" + random.nextInt(2);
        Runnable change = switch (random.nextInt(6)) {
            case 0 -> () -> book.latest = order;
            case 1 -> () -> book.pins.put(key, new Shop.Pin(order));
            case 2 -> () -> book.lines.add(order.lines.getFirst());
            case 3 -> () -> book.orders.put(order.id, order);
            case 4 -> () -> book.pins.remove(key);
            default ->
                () -> {
                    book.latest = null;
                    book.lines.clear();
                };
        };
        switch (random.nextInt(4)) {
            case 0 -> book.change(change);
            case 1 -> atomically(change);
            case 2 -> change.run();
            default ->
                assertThatThrownBy(() -> atomically(() -> {
                            change.run();
                            throw new ArithmeticException();
                        }))
                        .isInstanceOf(ArithmeticException.class);
        }
    }

    @Test
    @Tag("integration")
    void callsOnGivenAndMovedOrders_allocateTheSameInALargerBook() {
        long[] small = medianBytes(2_000);
        long[] large = medianBytes(Boolean.getBoolean("reknit.slow") ? 200_000 : 40_000);

        System.out.println("bytes: " + Arrays.toString(small) + " and " + Arrays.toString(large));
        for (int i = 0; i < small.length; i++) {
            assertThat(large[i]).as("call %d", i).isLessThan(2 * small[i]);
        }
    }

    /** Returns the cost of a journaled and an atomic change after a move, and of a change of a given order. */
    private static long[] medianBytes(int orders) {
        try (World _ = new World(new SimulatedDisk())) {
            Book open = Book.of("open");
            Book archive = Book.of("archive");
            Account account = Account.of("ann");
            open.open(orders);
            Checkpoints.checkpoint(open);
            long[][] bytes = new long[3][41];
            for (int round = 0; round < bytes[0].length; round++) {
                for (int kind = 0; kind < bytes.length; kind++) {
                    Order order = open.get(3L * round + kind);
                    Runnable payment = () -> archive.change(() -> order.pay(1));
                    int chosen = kind;
                    bytes[kind][round] = allocatedBy(() -> {
                        if (chosen == 2) {
                            Shop.payOnce(order, account, () -> {});
                            return;
                        }
                        atomically(() -> archive.put(open.remove(order.id)));
                        (chosen == 0 ? payment : (Runnable) () -> atomically(payment)).run();
                        open.change(() -> open.pins.remove("none"));
                    });
                }
            }
            return Stream.of(bytes)
                    .mapToLong(each -> LongStream.of(each).sorted().toArray()[each.length / 2])
                    .toArray();
        }
    }

    private static long allocatedBy(Runnable call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        call.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
