package dev.reknit.cluster.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error in the thread that runs a replica's queued tasks does not keep the remaining tasks from running. */
class LiveReplicaErrorsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void errorInAWorker_leavesNoTaskWaiting(boolean inTask) {
        AtomicInteger locks = new AtomicInteger();
        Replica replica = (Replica) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "member" -> new Member("Cart", null);
                    case "tryExclusively" -> false;
                    default -> {
                        if (locks.incrementAndGet() == 1 && !inTask) {
                            throw new OutOfMemoryError("injected");
                        }
                        ((Runnable) arguments[0]).run();
                        yield null;
                    }
                });
        Object monitor = new Object();
        LiveReplica live = new LiveReplica(replica, monitor);
        List<Integer> done = new ArrayList<>();

        synchronized (monitor) {
            for (int i = 0; inTask && i < 2; i++) { // The second fails the worker's handler too.
                live.submit(any -> {
                    throw new OutOfMemoryError("injected");
                });
            }
            live.submit(any -> done.add(1));
            live.submit(any -> done.add(2));
        }

        assertThat(live.awaitBacklog(TimeUnit.SECONDS.toNanos(20))).isTrue();
        assertThat(done).containsExactly(1, 2);
    }
}
