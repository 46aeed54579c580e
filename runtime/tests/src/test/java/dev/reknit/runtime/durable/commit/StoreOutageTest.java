package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.OutboxTest;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions and outboxes continue when an unavailable store is back. */
@Timeout(60)
class StoreOutageTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final AtomicInteger timeouts = new AtomicInteger();
    private final Store remote = new ForwardingStore(World.open(disk.open())) {
        @Override
        public void awaitDurable(long position, Durability durability) {
            if (timeouts.getAndDecrement() > 0) {
                throw new StoreException("unavailable", null);
            }
            super.awaitDurable(position, durability);
        }
    };

    @Checkpointed(name = "tally", store = "other")
    static final class Tally {
        private long count;

        @Journaled
        long add(long more) {
            return count += more;
        }
    }

    @Test
    void preparedObjects_resumeWithTheDecidingStore() {
        SimulatedDisk other = new SimulatedDisk();
        World world = new World(remote);
        Stores.of(world.environment()).bind("other", World.open(other.open()));
        Stock stock = new Stock("main");
        Tally tally = new Tally();
        timeouts.set(Integer.MAX_VALUE);
        assertThatThrownBy(() -> Depot.run(() -> {
                    stock.add("nut", 1);
                    tally.add(1);
                }))
                .hasMessageContaining("it is not known whether");
        assertThatThrownBy(() -> tally.add(100)).hasMessageContaining("it is not known whether");
        assertThatThrownBy(() -> Checkpoints.release(tally)).isInstanceOf(StoreException.class);
        timeouts.set(0);
        while (world.events(AtomicEvent.Settled.class).isEmpty()) {
            Thread.yield();
        }
        assertThat(tally.add(2)).isEqualTo(3);
        other.crash(0);
        world.crash(disk, 0);
        try (World next = new World(disk)) {
            Stores.of(next.environment()).bind("other", World.open(other.open()));
            assertThat(new Tally().count).isEqualTo(3);
            assertThat(new Stock("main").goods()).containsEntry("nut", 1L);
        }
    }

    @Test
    void outbox_resumesWithoutANewMessage() throws Exception {
        try (World world = new World(remote)) {
            CountDownLatch delivered = new CountDownLatch(1);
            OutboxTest.Letters letters = new OutboxTest.Letters(text -> delivered.countDown());
            timeouts.set(2); // The call and the first delivery.
            assertThatThrownBy(() -> letters.write("one", false)).isInstanceOf(StoreException.class);
            delivered.await();
        }
    }
}
