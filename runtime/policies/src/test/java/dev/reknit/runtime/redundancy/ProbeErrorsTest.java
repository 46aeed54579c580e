package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lack of heap costs the queue of probes neither a task nor a thread. */
class ProbeErrorsTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void timerThatCannotBeScheduled_losesNoProbe(int failing) {
        Deque<Runnable> pending = new ArrayDeque<>();
        AtomicInteger timers = new AtomicInteger();
        AtomicInteger probes = new AtomicInteger();
        ProbeQueue queue = new ProbeQueue(
                (nanos, task) -> {
                    if (timers.incrementAndGet() == failing) {
                        throw new OutOfMemoryError("injected");
                    }
                    pending.add(task);
                    return () -> pending.remove(task);
                },
                1);

        for (int i = 0; i < 2; i++) {
            try {
                queue.add(probes::incrementAndGet);
                pending.remove().run();
            } catch (OutOfMemoryError injected) {
                // As in a worker thread, which discards it.
            }
        }

        assertThat(probes).hasValue(2);
    }
}
