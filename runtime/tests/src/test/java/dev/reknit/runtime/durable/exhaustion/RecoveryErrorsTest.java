package dev.reknit.runtime.durable.exhaustion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Work that a crash or an outage has left is finished although an error interrupts it. */
@Timeout(60)
@Tag("integration")
class RecoveryErrorsTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "tally", store = "other")
    static final class Tally {
        private long count;

        @Journaled
        long add(long more) {
            return count += more;
        }
    }

    @Checkpointed
    static final class Mailbox {
        @Key
        private final String user;

        private final Outbox<String> mails;

        Mailbox(String user, Outbox.Handler<String> handler) {
            this.user = user;
            this.mails = new Outbox<>(handler);
        }

        @Journaled
        void send() {
            mails.add("to " + user);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorWhileAnOutcomeIsRecorded_stillResumesTheObjects(boolean isAppended) throws InterruptedException {
        AtomicBoolean isDown = new AtomicBoolean();
        AtomicBoolean isHeapFull = new AtomicBoolean();
        SimulatedDisk other = new SimulatedDisk();
        World world = new World(new ForwardingStore(World.open(disk.open())) {
            @Override
            public void awaitDurable(long position, Durability durability) {
                if (isDown.get()) {
                    throw new StoreException("unavailable", null);
                }
                super.awaitDurable(position, durability);
            }
        });
        Stores.of(world.environment()).bind("other", new ForwardingStore(World.open(other.open())) {
            @Override
            public long append(int type, RecordWriter data, Durability durability) {
                if (!isHeapFull.getAndSet(false)) {
                    return super.append(type, data, durability);
                }
                long unused = isAppended ? super.append(type, data, durability) : 0;
                throw new OutOfMemoryError("injected");
            }
        });
        CountDownLatch settled = new CountDownLatch(1);
        world.environment().add(event -> {
            if (event instanceof AtomicEvent.Settled) {
                settled.countDown();
            }
        });
        Stock stock = new Stock("main");
        Tally tally = new Tally();
        isDown.set(true);
        assertThatThrownBy(() -> Depot.run(() -> {
                    stock.add("nut", 1);
                    tally.add(1);
                }))
                .hasMessageContaining("it is not known whether");

        isHeapFull.set(true);
        isDown.set(false);

        assertThat(settled.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(isHeapFull).isFalse();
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
    void errorInTheLoadOfOneOutbox_isReportedOnce_andDelaysNoOther() throws InterruptedException {
        World first = new World(World.open(disk.open()), VirtualTime.manual());
        for (String user : List.of("ann", "zoe")) {
            Mailbox mailbox = new Mailbox(user, any -> {
                throw new IOException("down");
            });
            mailbox.send();
        }
        first.crash(disk, 0);

        VirtualTime time = VirtualTime.manual();
        try (World world = new World(World.open(disk.open()), time)) {
            BlockingQueue<String> sent = new LinkedBlockingQueue<>();
            AtomicBoolean isBroken = new AtomicBoolean(true);
            Checkpoints.register(Mailbox.class, (String user) -> {
                if (isBroken.get() && user.equals("ann")) {
                    throw new NoClassDefFoundError("injected");
                }
                return new Mailbox(user, sent::add);
            });

            time.advance(Duration.ofSeconds(30));

            assertThat(world.events(RuntimeCode.BACKGROUND_TASK_FAILED)).isEmpty();
            assertThat(world.events(StoreCode.OUTBOX_NOT_LOADED)).hasSize(1);
            assertThat(sent.take()).isEqualTo("to zoe");
            isBroken.set(false);
            time.advance(Duration.ofSeconds(6));
            assertThat(sent.take()).isEqualTo("to ann");
        }
    }
}
