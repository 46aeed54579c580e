package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ProbeQueueTest {
    private final List<Runnable> workers = new ArrayList<>();
    private final ManualTime time = new ManualTime();
    private final AtomicInteger probes = new AtomicInteger();
    private final ProbeQueue queue = new ProbeQueue(
            (nanos, task) -> {
                if (nanos > 0) {
                    return time.schedule(nanos, task);
                }
                workers.add(task);
                return () -> {};
            },
            4);

    @Test
    void manyProbes_shareFewThreads_andPassOneThatBlocks() {
        queue.add(() -> {
            time.advanceMillis(1_000);
            assertThat(probes).hasValue(1_500);
        });
        for (int i = 0; i < 1_500; i++) {
            queue.add(probes::incrementAndGet);
        }
        assertThat(workers).hasSize(4);

        workers.forEach(Runnable::run);
        workers.clear();
        for (int i = 0; i < 100; i++) {
            queue.add(probes::incrementAndGet);
        }
        assertThat(workers).hasSize(4);
    }
}
