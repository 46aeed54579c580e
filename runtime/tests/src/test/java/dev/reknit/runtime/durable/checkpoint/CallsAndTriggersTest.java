package dev.reknit.runtime.durable.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.RateLimit;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.PassedOn;
import dev.reknit.runtime.durable.Shelf;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Regression tests for calls and triggers. Each comment describes the defect that its test guards against. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CallsAndTriggersTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.manual();

    private World world() {
        return new World(World.open(disk.open()), time);
    }

    @Checkpointed(name = "limited", keep = 1)
    static final class Limited extends Shelf {
        Limited(String name) {
            super(name);
        }

        @Journaled
        @RateLimit(value = 1, window = 1)
        void add(String key) {
            things().put(key, "there");
        }
    }

    /**
     * Defect: replay consults the policies again, and silently drops the calls that a rate limit, breaker or bulkhead
     * rejects.
     */
    @Test
    void rateLimitedCalls_areAllReplayed() throws Throwable {
        World before = world();
        Limited shelf = new Limited("s");
        for (int i = 0; i < 5; i++) {
            shelf.add("k" + i);
            time.advance(Duration.ofSeconds(2));
        }
        assertThat(shelf.things()).hasSize(5);
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = world()) {
            assertThat(new Limited("s").things()).hasSize(5);
            assertThat(after.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }

    @Checkpointed(name = "timed", interval = 10)
    static final class Timed extends Shelf {
        Timed(String name) {
            super(name);
        }

        void set(String value) {
            things().put("value", value);
        }
    }

    /** A store that runs a task while it writes its first snapshot. */
    private static final class SlowSnapshots extends PassedOn {
        private final Runnable meanwhile;
        private boolean done;

        SlowSnapshots(Store store, Runnable meanwhile) {
            super(store);
            this.meanwhile = meanwhile;
        }

        @Override
        public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
            if (!done) {
                done = true;
                CompletableFuture.runAsync(meanwhile, task -> new Thread(task).start())
                        .join();
            }
            return super.writeSnapshot(position, writer);
        }
    }

    /**
     * Defect: an interval that expires while a checkpoint is being written is lost, so changes made meanwhile are saved
     * only if another change follows.
     */
    @Test
    void intervalExpiresDuringACheckpoint_triggersAnotherOne() {
        Environment environment = new Environment(time, time, null);
        CompletableFuture<Timed> object = new CompletableFuture<>();
        Stores.of(environment).bind("default", new SlowSnapshots(World.open(disk.open()), () -> {
            object.join().set("two");
            time.advance(Duration.ofSeconds(10));
        }));
        try (Environment.Binding here = environment.bind()) {
            Timed timed = new Timed("t");
            object.complete(timed);
            timed.set("one");
            time.advance(Duration.ofSeconds(10));
            DurableObject durable = Objects.requireNonNull(DurableObject.of(timed));
            for (int i = 0; i < 3; i++) {
                CompletableFuture<@Nullable Void> behind = durable.store().submit(() -> {});
                behind.join();
            }
            time.advance(Duration.ofHours(1));
            durable.store().submit(() -> {}).join();
            assertThat(Checkpoints.status(timed).unsaved()).isZero();
        }
        Stores.of(environment).close();
    }

    /** Defect: an object of an unwoven subclass is not durable but accepts journaled calls, which are then lost. */
    @Test
    void objectOfAnUnwovenSubclass_staysUnchangedAndIsReported() {
        try (World world = world()) {
            Shelf unwoven = new UnwovenShelf("s");
            assertThatThrownBy(() -> unwoven.put("a", "b"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("is not woven itself")
                    .hasMessageContaining("include it in weaving");
            assertThatThrownBy(() -> unwoven.within(() -> unwoven.things().put("a", "b")))
                    .isInstanceOf(IllegalStateException.class);
            assertThat(unwoven.things()).isEmpty();
            assertThat(world.events(CheckpointEvent.Impossible.class)).hasSize(1);
        }
    }

    /**
     * Defect: an exception from a trigger, as when no thread can be started, aborts the end of the call. The lock is
     * never released, and the thread's undo log stays open.
     */
    @Test
    void triggerThatFails_leavesTheObjectUsable() throws Exception {
        Scheduler broken = (delayNanos, task) -> {
            throw new OutOfMemoryError("unable to create native thread");
        };
        Environment environment = new Environment(time, broken, null);
        Stores.of(environment).bind("default", World.open(disk.open()));
        try (Environment.Binding here = environment.bind()) {
            Timed timed = new Timed("t");
            for (String each : List.of("one", "two")) {
                Thread caller = new Thread(() -> {
                    try {
                        timed.set(each);
                    } catch (OutOfMemoryError told) {
                        assertThat(told).hasMessageContaining("thread");
                    }
                });
                caller.setDaemon(true);
                caller.start();
                caller.join(10_000);
                assertThat(caller.isAlive()).as("%s is stuck", each).isFalse();
            }
        }
    }

    /**
     * Defect: a key that is not well-formed UTF-16, such as a single surrogate, is altered in the store. The object is
     * then recovered empty, or with the state of another one.
     */
    @Test
    void keyWithAnUnpairedSurrogate_isRecoveredOrRejected() {
        World before = world();
        String key = "\ud800";
        Shelf shelf;
        try {
            shelf = new Shelf(key);
        } catch (IllegalStateException refused) {
            before.vanish();
            return;
        }
        shelf.put("a", "b");
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = world()) {
            assertThat(new Shelf(key).things()).containsKey("a");
        }
    }

    @Checkpointed(name = "fees", keep = 1)
    static final class WithFee extends Shelf {
        WithFee(String name) {
            super(name);
        }

        /** Not journaled, but calls a journaled method. */
        @Override
        @Checkpointed
        public void put(Object key, @Nullable Object value) {
            super.put(key, (Long) Objects.requireNonNull(value) + 1);
        }
    }

    /**
     * Defect: a journaled method is replayed through its unjournaled override, which has already transformed the
     * arguments.
     */
    @Test
    void overriddenJournaledMethod_isReplayedWithoutItsOverride() {
        World before = world();
        WithFee shelf = new WithFee("s");
        shelf.put("a", 10L);
        assertThat(shelf.things()).hasToString("{a=11}");
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = world()) {
            assertThat(new WithFee("s").things()).hasToString("{a=11}");
        }
    }
}
