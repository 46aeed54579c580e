package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Recover;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Trolley;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Access to durable objects by key. {@link Checkpoints#get} loads or creates one instance for each key, whereas
 * {@code find} and {@code keys} see only the objects that have been changed and not removed.
 */
class KeyedAccessTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    @Checkpointed(recover = Recover.MANUAL)
    static final class Seat {
        @Key
        private final long number;

        private String guest = "";

        Seat(long number) {
            this.number = number;
        }

        @Journaled
        void book(String name) {
            guest = name;
        }

        @Checkpointed
        void hold(String name) {
            guest = name;
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void crash() {
        world.crash(disk, 0);
        world = new World(disk);
    }

    @Test
    void concurrentRequests_loadOneObjectOnce() throws Exception {
        Trolley.of("ann").count();
        crash();
        AtomicInteger loads = new AtomicInteger();
        CyclicBarrier start = new CyclicBarrier(8);
        Callable<Long> request = () -> {
            try (var bound = world.environment().bind()) {
                start.await();
                return Checkpoints.get(Trolley.class, "ann", key -> {
                            loads.incrementAndGet();
                            return new Trolley(key);
                        })
                        .count();
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(8);
        List<Long> counts = new ArrayList<>();
        for (Future<Long> each : threads.invokeAll(Collections.nCopies(8, request))) {
            counts.add(each.get());
        }
        threads.shutdown();
        assertThat(counts).containsExactlyInAnyOrder(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
        assertThat(loads).hasValue(1);
    }

    @Test
    void constructedObject_isReturnedUntilItIsReleased() {
        Trolley constructed = new Trolley("ann");
        constructed.add("tea");
        assertThat(Trolley.of("ann")).isSameAs(constructed);
        Checkpoints.release(constructed);
        assertThat(Trolley.of("ann")).isNotSameAs(constructed);
        assertThat(Trolley.of("ann").articles()).containsExactly("tea");
    }

    @Test
    void find_createsNothing() {
        Trolley.of("ann").add("tea");
        crash();
        assertThat(Checkpoints.find(Trolley.class, "bob")).isEmpty();
        assertThat(Checkpoints.statuses()).isEmpty();
        assertThat(Checkpoints.find(Trolley.class, "ann").map(Trolley::articles))
                .hasValue(List.of("tea"));
    }

    @Test
    void removedObject_rejectsChangesAndStaysRemoved() {
        Trolley removed = Trolley.of("ann");
        removed.add("tea");
        assertThat(Checkpoints.remove(Trolley.class, "ann")).isTrue();
        assertThat(Checkpoints.remove(Trolley.class, "ann")).isFalse();
        assertThatThrownBy(() -> removed.add("milk")).isInstanceOf(IllegalStateException.class);
        crash();
        assertThat(Checkpoints.keys(Trolley.class, null, 10)).isEmpty();
        assertThat(Trolley.of("ann").articles()).isEmpty();
    }

    @Test
    void numericKey_mayBeAnyIntegerTypeOrAString() {
        Checkpoints.get(Seat.class, 7).book("ann");
        crash();
        assertThat(Checkpoints.get(Seat.class, "7")).isSameAs(Checkpoints.get(Seat.class, 7L));
        assertThat(Checkpoints.get(Seat.class, 7).guest).isEqualTo("ann");
        assertThatThrownBy(() -> Checkpoints.get(Seat.class, 7.5)).hasMessageContainingAll("is a long", "Double 7.5");
    }

    @Test
    void wrongFactory_failsWithTheReason() {
        assertThatThrownBy(() -> Checkpoints.get(Trolley.class, "ann", key -> new Trolley("bob")))
                .hasMessageContainingAll("\"ann\" was requested", "\"bob\"");
        assertThatThrownBy(() -> Checkpoints.get(Trolley.class, "ann", Trolley::of))
                .hasMessageContaining("its own factory");
        assertThat(Trolley.of("ann").count()).isOne();
    }

    @Atomic
    static void addAndFail() {
        Trolley.of("ann").add("tea");
        throw new IllegalArgumentException();
    }

    @Test
    void objectLoadedByAFailedAtomicCall_staysUsable() {
        assertThatThrownBy(KeyedAccessTest::addAndFail).isInstanceOf(IllegalArgumentException.class);
        assertThat(Checkpoints.statuses()).hasSize(1);
        Trolley.of("ann").add("milk");
        crash();
        assertThat(Trolley.of("ann").articles()).containsExactly("milk");
    }

    @Test
    void objectWhoseFirstChangeFailed_isNeitherFoundNorListed() {
        assertThatThrownBy(KeyedAccessTest::addAndFail).isInstanceOf(IllegalArgumentException.class);

        assertThat(Checkpoints.find(Trolley.class, "ann")).isEmpty();
        assertThat(Checkpoints.keys(Trolley.class)).isEmpty();
        Trolley.of("ann").add("milk");
        assertThat(Checkpoints.find(Trolley.class, "ann")).isPresent();
        assertThat(Checkpoints.keys(Trolley.class)).containsExactly("ann");
    }

    @Test
    void objectWithOnlyAnUnsavedChange_isFoundAndListed() {
        Checkpoints.get(Seat.class, 1).book("ann");
        Checkpoints.get(Seat.class, 2).hold("bob");
        Checkpoints.get(Seat.class, 3).book("cy");
        Seat untouched = Checkpoints.get(Seat.class, 4);

        assertThat(Checkpoints.find(Seat.class, 2)).isPresent();
        assertThat(Checkpoints.keys(Seat.class, null, 2)).containsExactly("1", "2");
        assertThat(Checkpoints.keys(Seat.class, "2", 2)).containsExactly("3");
        assertThat(Checkpoints.find(Seat.class, untouched.number)).isEmpty();
        assertThat(Checkpoints.remove(Seat.class, 4)).isFalse();
        assertThat(Checkpoints.remove(Seat.class, 2)).isTrue();
    }
}
