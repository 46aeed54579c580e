package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockTimeoutException;
import dev.reknit.runtime.durable.Depot;
import dev.reknit.runtime.durable.Stock;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Metrics and events of atomic calls. */
class AtomicMetersTest {
    private static Map<String, Long> meters(World world) {
        return world.environment().metrics().meters().stream()
                .filter(each -> each.value() > 0 && each.type().name().startsWith("ft.atomic."))
                .collect(Collectors.toMap(
                        each -> each.toString().replace("\"dev.reknit.runtime.durable.", "\""), each -> each.value()));
    }

    @Test
    void atomicCalls_areCountedOnceWithTheirObjects() {
        try (World world = new World(new SimulatedDisk())) {
            world.environment().metrics().countSuccesses(true);
            Stock one = new Stock("one");
            Stock other = new Stock("other");
            Depot.run(() -> {
                one.add("nut", 5);
                Depot.move(one, other, "nut", 2);
            });
            assertThatThrownBy(() -> Depot.move(one, other, "nut", 9)).hasMessage("there are not so many");
            assertThat(meters(world))
                    .isEqualTo(Map.of(
                            "ft.atomic.calls.total{method=\"Depot.run\",atomicResult=\"committed\"}", 1L,
                            "ft.atomic.executionDuration{method=\"Depot.run\"}", 1L,
                            "ft.atomic.objects.total{method=\"Depot.run\"}", 2L,
                            "ft.atomic.calls.total{method=\"Depot.move\",atomicResult=\"rolledBack\"}", 1L));
            assertThat(world.events(AtomicEvent.Committed.class))
                    .singleElement()
                    .satisfies(event -> {
                        assertThat(event.site()).hasToString("Depot.run(Runnable)");
                        assertThat(event.objects()).isEqualTo("stock \"one\", stock \"other\"");
                    });
            assertThat(world.environment().view().atomics()).hasSize(2);
        }
    }

    @Test
    void unsuccessfulLockWait_isCounted() {
        try (World world = new World(new SimulatedDisk())) {
            Stock one = new Stock("one");
            CountDownLatch held = new CountDownLatch(1);
            CountDownLatch goOn = new CountDownLatch(1);
            CompletableFuture<Void> holder = CompletableFuture.runAsync(
                    () -> {
                        try (var here = world.environment().bind()) {
                            Depot.runLong(() -> {
                                one.add("nut", 1);
                                held.countDown();
                                AtomicUnitTest.await(goOn);
                            });
                        }
                    },
                    each -> new Thread(each).start());
            AtomicUnitTest.await(held);
            assertThatThrownBy(() -> Depot.run(() -> one.add("nut", 1))).isInstanceOf(LockTimeoutException.class);
            goOn.countDown();
            holder.join();
            assertThat(meters(world))
                    .containsEntry("ft.atomic.waits.total{method=\"Depot.run\",waitResult=\"timedOut\"}", 1L)
                    .containsEntry("ft.atomic.waitingDuration{method=\"Depot.run\"}", 1L)
                    .containsEntry("ft.atomic.calls.total{method=\"Depot.run\",atomicResult=\"rolledBack\"}", 1L)
                    .containsEntry("ft.atomic.calls.total{method=\"Depot.runLong\",atomicResult=\"committed\"}", 1L);
        }
    }
}
