package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTasksTest {
    @Test
    void errorThatCannotBeReported_doesNotEndTheTask() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(2);
        try (PeriodicTasks tasks = new PeriodicTasks(/* monitor= */ null)) { // So the handler throws too.
            tasks.startRoutine("test", () -> {
                runs.countDown();
                if (runs.getCount() == 1) {
                    throw new OutOfMemoryError("injected");
                }
            });

            assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
