package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A journaled call changes its object in a way that its thread's undo log does not record. */
class UnloggedWritesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** Keeps objects reachable until the shutdown. Their changes are undetected, so nothing else retains them. */
    private final List<Sums> kept = new ArrayList<>();

    enum Way {
        ANOTHER_THREAD,
        PART_BY_ANOTHER_THREAD,
        REFLECTION,
        PART_BY_REFLECTION
    }

    static final class Line {
        private int total;
    }

    @Checkpointed(name = "sums")
    static final class Sums {
        private final List<Line> lines = new ArrayList<>(List.of(new Line()));
        private int total;

        @Journaled
        void add(Way way, int amount) throws ReflectiveOperationException {
            switch (way) {
                case ANOTHER_THREAD -> byAnother(() -> total += amount);
                case PART_BY_ANOTHER_THREAD -> byAnother(() -> lines.get(0).total += amount);
                case REFLECTION -> Reflecting.add(this, amount);
                case PART_BY_REFLECTION -> Reflecting.add(lines.get(0), amount);
            }
        }

        int total() {
            return total + lines.get(0).total;
        }

        private static void byAnother(Runnable change) {
            CompletableFuture.runAsync(change, task -> new Thread(task).start()).join();
        }
    }

    @ParameterizedTest
    @EnumSource
    void unloggedChange_isInTheCheckpointThatReplacesItsCall(Way way) throws ReflectiveOperationException {
        World world = new World(disk);
        Sums sums = settled();
        for (int i = 1; i <= 4; i++) {
            sums.add(way, i);
            Checkpoints.checkpoint(sums);
        }
        sums.add(way, 5);
        world.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World next = new World(disk)) {
            assertThat(new Sums().total()).isEqualTo(15);
        }
    }

    @ParameterizedTest
    @EnumSource
    void unloggedChangeOfAReplayedCall_isInTheNextCheckpoint(Way way) throws ReflectiveOperationException {
        World world = new World(disk);
        Sums sums = settled();
        sums.add(way, 5);
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        World second = new World(disk);
        Checkpoints.checkpoint(new Sums());
        second.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World next = new World(disk)) {
            assertThat(new Sums().total()).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void reflectiveWriteOutsideOfCalls_isSavedAtShutdown(boolean isNew, boolean isReleased)
            throws ReflectiveOperationException {
        try (World world = new World(disk)) {
            Sums sums = isNew ? new Sums() : settled();
            Reflecting.add(sums.lines.get(0), 5);
            if (isReleased) {
                Checkpoints.release(sums);
            }
            kept.add(sums);
        }

        try (World next = new World(disk)) {
            assertThat(new Sums().total()).isEqualTo(kept.get(0).total()).isEqualTo(5);
        }
    }

    /** Returns an object with enough checkpoints that the next one does not verify its parts again. */
    private static Sums settled() {
        Sums sums = new Sums();
        for (int i = 0; i < 3; i++) {
            Checkpoints.checkpoint(sums);
        }
        return sums;
    }
}
