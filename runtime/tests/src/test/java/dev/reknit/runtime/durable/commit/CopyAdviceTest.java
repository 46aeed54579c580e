package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Changes a part on a second thread while a call copies it for a library, and then follows the error's remedy. */
@Timeout(60)
class CopyAdviceTest {
    private static final AtomicReference<Runnable> DURING_ITERATION = new AtomicReference<>(() -> {});

    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    /** Runs a task once, after an iteration has begun. */
    static final class Stock extends AbstractMap<String, Integer> {
        private final Map<String, Integer> counts = new LinkedHashMap<>(Map.of("nuts", 1));

        @Override
        public Integer put(String item, Integer count) {
            return counts.put(item, count);
        }

        @Override
        public Set<Entry<String, Integer>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Entry<String, Integer>> iterator() {
                    Iterator<Entry<String, Integer>> entries = counts.entrySet().iterator();
                    DURING_ITERATION.getAndSet(() -> {}).run();
                    return entries;
                }

                @Override
                public int size() {
                    return counts.size();
                }
            };
        }
    }

    @Checkpointed
    static final class Shop {
        private final Stock stock = new Stock();
        private final Map<String, Integer> view = Collections.unmodifiableMap(stock);
        private int reports;

        @Journaled
        void add(String item) {
            stock.put(item, 1);
        }

        @Checkpointed
        void report(Runnable duringCopy) {
            reports++;
            DURING_ITERATION.set(duringCopy);
            assertThat((Object) this).isNotNull();
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void partThatAnotherThreadChanges_isChangedInAMethodOfItsObject() {
        Shop shop = new Shop();
        shop.report(() -> {});
        assertThatThrownBy(() ->
                        shop.report(() -> fork(() -> shop.stock.put("bolts", 1)).join()))
                .isInstanceOf(StateCaptureException.class)
                .hasMessageContaining("If another thread changes it, do that in a method of its durable object")
                .hasCauseInstanceOf(ConcurrentModificationException.class);

        AtomicReference<CompletableFuture<Void>> adding = new AtomicReference<>();
        shop.report(() -> {
            adding.set(fork(() -> shop.add("screws")));
            while (!InstanceLock.of(shop).hasQueuedThreads()) {
                Thread.yield();
            }
        });
        adding.get().join();

        world.crash(disk, 0);
        world = new World(disk);
        Shop recovered = new Shop();
        assertThat(recovered.reports).isEqualTo(2);
        assertThat(recovered.view).containsKeys("nuts", "screws");
    }

    private CompletableFuture<Void> fork(Runnable task) {
        World current = world;
        return CompletableFuture.runAsync(
                () -> {
                    try (var here = current.environment().bind()) {
                        task.run();
                    }
                },
                each -> new Thread(each).start());
    }
}
