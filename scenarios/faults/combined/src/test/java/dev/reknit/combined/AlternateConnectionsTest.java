package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Ephemeral;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.PoolOrder;
import dev.reknit.testkit.VirtualTime;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** While a database is down, each reservation of a connection waits for the timeout of its pool. */
class AlternateConnectionsTest {
    static class Orders {
        @Ephemeral
        private final Set<Site> users = new ConcurrentSkipListSet<>(Comparator.comparing(Site::member));

        private int queued;

        @Atomic
        @Redundant(alternates = "queue")
        int place(boolean queuesInDatabase) {
            users.add(PoolOrder.noteUse());
            throw new IllegalStateException("no connection");
        }

        private int queue(boolean inDatabase) {
            if (inDatabase) {
                users.add(PoolOrder.noteUse());
            }
            return ++queued;
        }
    }

    @Test
    void alternate_reservesAConnection_onlyOnceItHasNeededOne() throws Exception {
        VirtualTime time = VirtualTime.autoAdvancing();
        Environment environment = new Environment(time, time, null);
        Orders orders = new Orders();
        AtomicInteger reservations = new AtomicInteger();
        PoolOrder.of(environment).add((method, call) -> {
            if (orders.users.contains(method) || call == PoolOrder.Call.FIRST_ATOMIC) {
                reservations.incrementAndGet();
            }
            return null;
        });
        Callable<Integer> inMemory = () -> orders.place(false);
        Callable<Integer> inDatabase = () -> orders.place(true);

        assertThat(environment.call(inMemory)).isEqualTo(1);
        assertThat(environment.call(inDatabase)).isEqualTo(2);
        assertThat(reservations).hasValue(2);

        assertThat(environment.call(inDatabase)).isEqualTo(3);
        assertThat(reservations).hasValue(4);
    }
}
