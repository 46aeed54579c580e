package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** A checkpointed call cancels a job that a worker polls at the same moment. */
class RacingRemovalTest {
    @Test
    void elementThatAnotherThreadHasPolled_isNotReportedAsRemoved() {
        Queue<Object> queue = new TrackedConcurrentLinkedQueue<>(List.of("job"));
        Object polledWhileCompared = new Object() {
            @Override
            public boolean equals(Object other) {
                TrackedCopyOnWriteArrayListTest.onAnotherThread(queue::poll);
                return "job".equals(other);
            }

            @Override
            public int hashCode() {
                return "job".hashCode();
            }
        };

        TestScope.rolledBack(() -> assertThat(queue.remove(polledWhileCompared)).isFalse());

        assertThat(queue).isEmpty();
    }
}
