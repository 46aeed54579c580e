package dev.reknit.cluster.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** If the thread that runs a replica's queued tasks cannot be created, the tasks still run. */
class LiveReplicaStartTest {
    private final Replica replica = (Replica) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Replica.class},
            (proxy, method, arguments) -> switch (method.getName()) {
                case "member" -> new Member("Cart", null);
                case "tryExclusively" -> false;
                default -> {
                    ((Runnable) arguments[0]).run();
                    yield null;
                }
            });

    @Test
    void errorInTheCreationOfAWorker_leavesNoTaskWaiting() {
        AtomicBoolean hasFailed = new AtomicBoolean();
        ThreadLocal<Boolean> inherited = new InheritableThreadLocal<>() {
            @Override
            protected Boolean childValue(Boolean value) { // Called by the constructor of a thread.
                hasFailed.set(true);
                throw new OutOfMemoryError("injected");
            }
        };
        Object monitor = new Object();
        List<LiveReplica> replicas = new ArrayList<>();
        AtomicInteger done = new AtomicInteger();

        inherited.set(true);
        try {
            synchronized (monitor) { // Blocks the pool's idle threads, until it needs a new one.
                while (!hasFailed.get() && replicas.size() < 1000) {
                    LiveReplica live = new LiveReplica(replica, monitor);
                    replicas.add(live);
                    live.submit(any -> done.incrementAndGet());
                }
            }
        } finally {
            inherited.remove();
        }

        assertThat(hasFailed).isTrue();
        assertThat(replicas).allMatch(each -> each.awaitBacklog(TimeUnit.SECONDS.toNanos(20)));
        assertThat(done).hasValue(replicas.size());
    }
}
