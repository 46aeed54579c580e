package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * When a part enters another durable object, its former owner is searched for it, to tell a moved part from a shared
 * one. Here, calls and background work use the objects during that search.
 */
@Timeout(60)
class FormerOwnerTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Box {
        private int weight;
    }

    @Checkpointed
    static final class Rack {
        @Key
        private final String name;

        private final List<Box> boxes = new ArrayList<>();

        Rack(String name) {
            this.name = name;
        }

        @Journaled
        void put(Box box) {
            boxes.add(box);
        }

        @Journaled
        void fill(int count) {
            for (int i = 0; i < count; i++) {
                boxes.add(new Box());
            }
        }

        @Journaled
        Box take() {
            return boxes.remove(0);
        }

        @Journaled
        void weigh() {
            boxes.get(0).weight++;
        }

        @Checkpointed
        void visit(Runnable visitor) {
            visitor.run();
        }

        Box first() {
            return boxes.get(0);
        }
    }

    static final class Scale {
        private Scale() {}

        @Atomic(lockTimeout = 600)
        static void weigh(Rack rack) {
            rack.weigh();
        }

        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        static void weighAtOnce(Rack rack) {
            rack.weigh();
        }

        @Retry(maxRetries = 10_000, delay = 1, maxDelay = 1)
        @Atomic(lockTimeout = 1, lockTimeoutUnit = ChronoUnit.MILLIS)
        static void weighWithRetry(Rack rack) {
            rack.weigh();
        }
    }

    /** Stops the thread that runs it, until it is closed. */
    private static final class Pause implements Runnable, AutoCloseable {
        private final Semaphore begun = new Semaphore(0);
        private final Semaphore ended = new Semaphore(0);

        @Override
        public void run() {
            begun.release();
            ended.acquireUninterruptibly();
        }

        @Override
        public void close() {
            ended.release();
        }
    }

    private static Rack filled(String name) {
        Rack rack = new Rack(name);
        rack.put(new Box());
        return rack;
    }

    private static CompletableFuture<?> inBackground(Rack rack, Runnable task) {
        return Objects.requireNonNull(DurableObject.of(rack)).store().submit(task);
    }

    /** Returns when the checkpoint thread holds the lock of a rack. */
    private static void holdInBackground(Rack rack, Runnable task) {
        InstanceLock lock = InstanceLock.of(rack);
        Semaphore held = new Semaphore(0);
        var unused = inBackground(rack, () -> {
            lock.lock();
            try {
                held.release();
                task.run();
            } finally {
                lock.unlock();
            }
        });
        held.acquireUninterruptibly();
    }

    private static void awaitWaiter(Rack rack, Future<?> unlessDone) {
        while (!InstanceLock.of(rack).hasQueuedThreads() && !unlessDone.isDone()) {
            Thread.yield();
        }
    }

    @Test
    void partOfAnObjectThatIsRemovedBeforeTheSearch_isNotReportedAsShared() {
        try (World world = new World(disk)) {
            Rack from = new Rack("from");
            Rack to = new Rack("to");
            try (Pause pause = new Pause()) {
                var unused = inBackground(to, pause);
                from.put(new Box());
                to.put(from.first());
                Checkpoints.remove(Rack.class, "from");
            }
            inBackground(to, () -> {}).join();

            assertThat(from.first()).isSameAs(to.first());
            assertThat(world.events(StoreCode.STATE_SHARED)).isEmpty();
        }
    }

    @Test
    void partThatMovesDuringTheSearch_isNotReportedAsShared() {
        try (World world = new World(disk)) {
            Rack from = filled("from");
            Rack to = new Rack("to");
            CompletableFuture<?> searched;
            InstanceLock lock = InstanceLock.of(to);
            lock.lock();
            try {
                try (Pause pause = new Pause()) {
                    var unused = inBackground(to, pause);
                    to.put(from.take());
                    searched = inBackground(to, () -> {});
                    from.put(to.take());
                }
                awaitWaiter(to, searched);
                to.put(from.take());
            } finally {
                lock.unlock();
            }
            searched.join();

            assertThat(world.events(StoreCode.STATE_SHARED)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2_000})
    void atomicCall_doesNotWaitForACallOnTheFormerOwner(int remainingBoxes) throws Exception {
        try (World world = new World(disk)) {
            Rack from = filled("from");
            from.fill(remainingBoxes);
            Rack to = new Rack("to");
            to.put(from.take());
            FutureTask<Void> visit;
            try (Pause pause = new Pause()) {
                visit = new FutureTask<>(() -> from.visit(pause), null);
                new Thread(visit).start();
                pause.begun.acquire();

                Scale.weigh(to);
            }
            visit.get();
        }
        try (World world = new World(disk)) {
            assertThat(new Rack("to").first().weight).isEqualTo(1);
        }
    }

    @Test
    void atomicCall_waitsForBackgroundWork_andThenRejectsASharedPart() {
        try (World world = new World(disk)) {
            Rack from = filled("from");
            Rack to = new Rack("to");
            to.put(from.first());
            CompletableFuture<Boolean> called = new CompletableFuture<>();
            holdInBackground(from, () -> awaitWaiter(from, called));
            try {
                assertThatThrownBy(() -> Scale.weigh(to)).isInstanceOf(RefusedCallException.class);
            } finally {
                called.complete(true);
            }
        }
    }

    @Test
    void atomicCall_isRolledBack_ifBackgroundWorkOutlastsItsLockTimeout() {
        try (World world = new World(disk);
                Pause pause = new Pause()) {
            Rack from = filled("from");
            Rack to = new Rack("to");
            to.put(from.first());
            holdInBackground(from, pause);

            assertThatThrownBy(() -> Scale.weighAtOnce(to))
                    .isInstanceOf(LockTimeoutException.class)
                    .hasMessageContainingAll("Scale.weighAtOnce", "moved part", "reknit-checkpoints");
            assertThat(to.first().weight).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void atomicCallThatTimesOutInTheSearch_succeedsWithRetry_orALongerTimeout(boolean retries) {
        try (World world = new World(disk)) {
            Rack from = filled("from");
            Rack to = new Rack("to");
            to.put(from.take());
            CompletableFuture<Boolean> rejected = new CompletableFuture<>();
            holdInBackground(from, () -> {
                rejected.join();
                while (retries
                        ? world.events(Event.AttemptFailed.class).isEmpty()
                        : !InstanceLock.of(from).hasQueuedThreads()) {
                    Thread.yield();
                }
            });
            Throwable failure = catchThrowable(() -> Scale.weighAtOnce(to));
            rejected.complete(true);

            if (retries) {
                Scale.weighWithRetry(to);
            } else {
                Scale.weigh(to);
            }
            assertThat(failure).hasMessageContainingAll("moved part", "Put @Retry on the atomic method, or raise its");
        }
        try (World world = new World(disk)) {
            assertThat(new Rack("to").first().weight).isEqualTo(1);
        }
    }
}
