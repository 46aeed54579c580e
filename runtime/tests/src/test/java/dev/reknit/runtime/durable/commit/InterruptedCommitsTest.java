package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers that are interrupted at random while they commit to a real disk, beside compactions and backups. */
@Tag("integration")
@Timeout(300)
class InterruptedCommitsTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int COUNTERS = 60;
    private static final int MIN_INTERRUPTS = 300;

    @TempDir
    Path folder;

    private final AtomicLongArray acknowledged = new AtomicLongArray(COUNTERS);

    @Checkpointed
    static final class Counter {
        @Key
        private final int id;

        private long count;

        Counter(int id) {
            this.id = id;
        }

        @Journaled
        long increment() {
            return ++count;
        }
    }

    /** Gets its next interrupt only after it has seen the last one, so that a lost interrupt makes the test time out. */
    private final class Caller {
        final AtomicBoolean hasUnseenInterrupt = new AtomicBoolean();
        final FutureTask<Boolean> calls;
        final Thread thread;

        Caller(int first, int step, FutureTask<?> upkeep) {
            calls = new FutureTask<>(() -> call(first, step, upkeep), true);
            thread = new Thread(calls);
            thread.setDaemon(true);
        }

        private void call(int first, int step, FutureTask<?> upkeep) {
            for (int id = first, seen = 0; seen < MIN_INTERRUPTS || !upkeep.isDone(); id = (id + step) % COUNTERS) {
                assertThat(Checkpoints.get(Counter.class, id).increment()).isEqualTo(acknowledged.incrementAndGet(id));
                if (Thread.interrupted()) {
                    seen++;
                    hasUnseenInterrupt.set(false);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void interrupts_loseNothingAndLeaveTheStoreOpen(int threads) throws Exception {
        System.out.println("seed " + SEED);
        Environment first = environment();
        try (Environment.Binding bound = first.bind()) {
            acknowledged.set(0, Checkpoints.get(Counter.class, 0).increment());
            FutureTask<Boolean> upkeep = new FutureTask<>(InterruptedCommitsTest::compactAndBackUp, true);
            List<Caller> callers = IntStream.range(0, threads)
                    .mapToObj(each -> new Caller(each, threads, upkeep))
                    .toList();
            callers.forEach(each -> each.thread.start());
            new Thread(upkeep).start();
            interruptAtRandom(callers);
            for (Caller each : callers) {
                each.calls.get();
            }
            upkeep.get();
        } finally {
            Stores.of(first).close();
        }

        Environment second = environment();
        try (Environment.Binding bound = second.bind()) {
            for (int id = 0; id < COUNTERS; id++) {
                assertThat(Checkpoints.get(Counter.class, id).increment()).isEqualTo(acknowledged.get(id) + 1);
            }
        } finally {
            Stores.of(second).close();
        }
    }

    private static void compactAndBackUp() {
        for (int i = 0; i < 5; i++) {
            long unused = Checkpoints.compact("default");
            Backups.now();
        }
    }

    private static void interruptAtRandom(List<Caller> callers) {
        Random random = new Random(SEED);
        while (!Thread.currentThread().isInterrupted() && !callers.stream().allMatch(each -> each.calls.isDone())) {
            for (int pause = random.nextInt(5_000); pause > 0; pause--) {
                Thread.onSpinWait();
            }
            Caller victim = callers.get(random.nextInt(callers.size()));
            if (victim.hasUnseenInterrupt.compareAndSet(false, true)) {
                victim.thread.interrupt();
            }
        }
    }

    private Environment environment() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment
                .configuration()
                .set("reknit.store.default.folder", folder.resolve("store").toString());
        environment.configuration().set("reknit.store.default.segmentBytes", "65536");
        environment
                .configuration()
                .set("reknit.store.default.backup.to", folder.resolve("backups").toString());
        return environment;
    }
}
