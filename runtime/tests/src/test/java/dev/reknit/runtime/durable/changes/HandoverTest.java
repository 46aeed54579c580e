package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.SnapshotWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An object takes over the identity of another whose checkpoint is still being written, merged or pruned. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class HandoverTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** An increment is written; it and its base are read; the merge is written; the increment is deleted. */
    private static final int FILE_OPERATIONS = 5;

    private final SimulatedDisk disk = new SimulatedDisk();

    @Checkpointed(name = "diary", keep = 1)
    static final class Diary {
        @Key
        private final String owner;

        private String text = "";

        Diary(String owner) {
            this.owner = owner;
        }

        @Journaled
        void note(String line) {
            text += owner + ": " + line + ". ";
        }

        String text() {
            return text;
        }
    }

    @Checkpointed(name = "shelf")
    static final class Shelf {
        private @Nullable Diary diary;

        @Journaled
        void put(Diary put) {
            diary = put;
        }
    }

    /** How the first object gives up its identity. */
    enum Way {
        RELEASED,
        RELEASED_AFTER_CANCELLING,
        /** It becomes unreachable without a release. */
        LET_GO,
        /** It was created by the recovery of an object that refers to it, and both become unreachable. */
        MADE_FOR_ANOTHER
    }

    static Stream<Arguments> handovers() {
        return Stream.of(Way.values())
                .flatMap(way -> IntStream.rangeClosed(1, FILE_OPERATIONS).mapToObj(at -> Arguments.of(way, at)));
    }

    /** The garbage of other tests could fill the heap so that no collection is requested. */
    @BeforeEach
    void emptyTheHeap() {
        System.gc();
    }

    @ParameterizedTest
    @MethodSource("handovers")
    void nextObject_waitsForTheCheckpoint_andContinuesFromIt(Way way, int operation) {
        begin(way);
        Stalling store = new Stalling(World.open(disk.open()));
        World world = new World(store);
        giveUp(way, store, operation);
        Diary next = new Diary("ann");
        assertThat(store.stallEnded).isDone();
        next.note("third");
        Checkpoints.checkpoint(next);
        assertThat(world.events(CheckpointEvent.Failed.class)).isEmpty();
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World after = new World(disk)) {
            assertThat(new Diary("ann").text()).isEqualTo("ann: first. ann: second. ann: third. ");
            assertThat(after.events(CheckpointEvent.Damaged.class)).isEmpty();
        }
    }

    /** Leaves a checkpoint that the next one builds on. */
    private void begin(Way way) {
        World world = new World(disk);
        Diary diary = new Diary("ann");
        diary.note("first");
        diary.note("second");
        Checkpoints.checkpoint(diary);
        if (way == Way.MADE_FOR_ANOTHER) {
            new Shelf().put(diary);
        }
        world.crash(disk, NOTHING_UNSAFE_KEPT);
    }

    private static void giveUp(Way way, Stalling store, int operation) {
        Diary diary = way == Way.MADE_FOR_ANOTHER ? Objects.requireNonNull(new Shelf().diary) : new Diary("ann");
        store.stallAt(operation);
        CompletableFuture<?> written = Checkpoints.request(diary);
        store.awaitStall();
        if (way == Way.RELEASED_AFTER_CANCELLING) {
            written.cancel(false);
        }
        if (way == Way.RELEASED || way == Way.RELEASED_AFTER_CANCELLING) {
            Checkpoints.release(diary);
        }
    }

    @Test
    void checkpointThatWasRequestedBeforeTheRelease_isWritten() {
        Stalling store = new Stalling(World.open(disk.open()));
        try (World ignored = new World(store)) {
            Diary other = new Diary("bob");
            Diary diary = new Diary("ann");
            diary.note("first");
            store.stallAt(1);
            var unused = Checkpoints.request(other);
            CompletableFuture<?> written = Checkpoints.request(diary);
            store.awaitStall();
            Checkpoints.release(diary);
            assertThat(written).isCompleted();
        }
    }

    @Test
    void objectsDeletedConcurrentlyWithOtherSaves_stayDeleted() {
        try (World world = new World(disk)) {
            CompletableFuture.allOf(IntStream.range(0, 4)
                            .mapToObj(each -> CompletableFuture.runAsync(
                                    () -> serveAndDelete(world, "user " + each), task -> new Thread(task).start()))
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            assertThat(Checkpoints.keys(Diary.class)).isEmpty();
        }
    }

    private static void serveAndDelete(World world, String user) {
        try (Environment.Binding ignored = world.environment().bind()) {
            for (int i = 0; i < 50; i++) {
                Diary diary = new Diary(user);
                assertThat(diary.text()).isEmpty();
                diary.note("first");
                var unused = Checkpoints.request(diary);
                Checkpoints.release(diary);
                Checkpoints.delete(Diary.class, user);
            }
        }
    }

    @Atomic
    static void atomically(Runnable body) {
        body.run();
    }

    @Test
    void checkpointOfAnObjectWhoseConstructionIsRolledBack_isNotWritten() {
        try (World world = new World(disk)) {
            CompletableFuture<CompletableFuture<?>> written = new CompletableFuture<>();
            assertThatThrownBy(() -> atomically(() -> {
                        Diary diary = new Diary("ann");
                        written.complete(Checkpoints.request(diary));
                        while (!Objects.requireNonNull(DurableObject.of(diary))
                                .lock()
                                .hasQueuedThreads()) {
                            Thread.yield();
                        }
                        throw new IllegalStateException("no");
                    }))
                    .hasMessage("no");
            assertThatThrownBy(written.join()::join).hasMessageContaining("by an atomic method that failed");
            assertThat(world.events(CheckpointEvent.Written.class)).isEmpty();
            assertThat(Checkpoints.keys(Diary.class)).isEmpty();
        }
    }

    /** Blocks the checkpoint thread before a file operation, until the test thread enters a timed wait. */
    private static final class Stalling extends ForwardingStore {
        private final Thread test = Thread.currentThread();
        private final AtomicInteger left = new AtomicInteger();
        private final CompletableFuture<@Nullable Void> stallBegun = new CompletableFuture<>();
        private final CompletableFuture<@Nullable Void> stallEnded = new CompletableFuture<>();

        Stalling(Store store) {
            super(store);
        }

        void stallAt(int operation) {
            left.set(operation);
        }

        void awaitStall() {
            stallBegun.join();
        }

        private void operation() {
            if (Thread.currentThread() != test && left.decrementAndGet() == 0) {
                stallBegun.complete(null);
                while (test.isAlive() && test.getState() != Thread.State.TIMED_WAITING) {
                    Thread.yield();
                }
                stallEnded.complete(null);
            }
        }

        @Override
        public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
            operation();
            return super.writeSnapshot(position, writer);
        }

        @Override
        public void readSnapshot(Snapshot snapshot, RecordReader reader) {
            operation();
            super.readSnapshot(snapshot, reader);
        }

        @Override
        public void deleteSnapshot(Snapshot snapshot) {
            operation();
            super.deleteSnapshot(snapshot);
        }
    }
}
