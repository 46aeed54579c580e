package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class WorkerErrorsTest {
    @Test
    void errorThatTheHandlerThrowsAgain_endsOnlyItsRound() throws Exception {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Worker worker = new Worker(
                "shipping",
                Duration.ofDays(1),
                () -> {
                    if (isFirst.getAndSet(false)) {
                        throw new OutOfMemoryError("injected");
                    }
                },
                failure -> {
                    throw new OutOfMemoryError("again");
                });
        CompletableFuture<Boolean> first = worker.round();

        worker.start();

        assertThat(first.get(30, TimeUnit.SECONDS)).isFalse();
        assertThat(worker.round().get(30, TimeUnit.SECONDS)).isTrue();
        assertThat(worker.stop().get(30, TimeUnit.SECONDS)).isTrue();
    }
}
