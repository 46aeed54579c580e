package dev.reknit.runtime.durable.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Trolley;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A writer cannot outrun compaction. */
@Timeout(120)
class CompactionBackpressureTest {
    /** The limit of changed objects that is set on the compactor. */
    private static final int LIMIT = 10;

    private static final int USERS = 10 * LIMIT;

    private final World world = new World(World.open(new SimulatedDisk().open()), VirtualTime.manual());
    private final CompletableFuture<Boolean> resume = new CompletableFuture<>();

    static final class Till {
        private Till() {}

        @Atomic
        static void atomically(Runnable body) {
            body.run();
        }
    }

    @AfterEach
    void close() {
        resume.complete(true);
        world.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void stalledCompaction_blocksTheWriter_whichHoldsNoLock(boolean isAtomic, boolean usesNew) throws Exception {
        Trolley total = Trolley.of("total");
        DurableStore store = Durables.of(world.environment()).known(Stores.DEFAULT);
        Compactor.of(store).maxChangedObjects(LIMIT);
        var unused = store.submit(resume::join);
        FutureTask<Boolean> writes = new FutureTask<>(() -> write(isAtomic, usesNew), true);
        Thread writer = new Thread(writes);
        writer.start();
        while (!writes.isDone() && !isThrottled(writer)) {
            Thread.yield();
        }

        assertThat(store.index().size()).isLessThan(3 * LIMIT);
        assertThat(store.durables()).allMatch(each -> each.calls().betweenCalls(each.context()::isSettled));
        resume.complete(true);
        assertThat(writes.get()).isTrue();
        assertThat(total.counted()).isEqualTo(USERS);
    }

    private void write(boolean isAtomic, boolean usesNew) {
        try (Environment.Binding here = world.environment().bind()) {
            for (int i = 0; i < USERS; i++) {
                String user = "user" + i;
                Runnable body = () -> {
                    Trolley.of("total").count();
                    (usesNew ? new Trolley(user) : Trolley.of(user)).count();
                };
                if (isAtomic) {
                    Till.atomically(body);
                } else {
                    body.run();
                }
            }
        }
    }

    private static boolean isThrottled(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(each -> each.getMethodName().equals("awaitRunning"));
    }
}
