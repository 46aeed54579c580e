package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reflection writes into states of all sizes: tiny, small, and too large to be compared by each checkpoint.
 *
 * <p>Such writes pass no barrier, so only a comparison with the saved state finds them. For a large state, that is an
 * <i>audit</i> in the background. A write is <i>visible</i> if the weaver sees the reflection, and otherwise
 * <i>hidden</i>.
 */
@Tag("integration")
class ReflectedWritesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final int TINY = 3;
    private static final int SMALL = 1_000;
    private static final int LARGE = 25_000;

    /** More tasks than one audit of these states runs on the store's thread. */
    private static final int PIECES = 200;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final VirtualTime time = VirtualTime.manual();
    private World world = new World(World.open(disk.open()), time);

    static final class Line {
        private int total;
    }

    @Checkpointed
    abstract static class Lines {
        private final List<Line> lines = new ArrayList<>();
        private int visits;

        @Journaled
        void grow(int by) {
            for (int i = 0; i < by; i++) {
                lines.add(new Line());
            }
        }

        Line last() {
            return lines.get(lines.size() - 1);
        }

        /** The next journaled call writes a checkpoint to the journal. */
        void visit() {
            visits++;
        }

        int total() {
            return lines.stream().mapToInt(each -> each.total).sum();
        }
    }

    static final class Unseen extends Lines {
        @Journaled
        void add(int amount) throws ReflectiveOperationException {
            Reflecting.addBehind(new WeakReference<>(last()), amount);
        }

        @Journaled
        void addInContext(int amount) throws ReflectiveOperationException {
            Reflecting.TARGET.set(last());
            Reflecting.addToTarget(amount);
        }
    }

    @Checkpointed
    static final class Clerk {
        @Checkpointed
        void add(Supplier<Line> line, Runnable beforeReturning) {
            line.get().total += 5;
            beforeReturning.run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void writeOfARunningCallOnAnotherObject_isNotTakenForReflection(int size) {
        Unseen unseen = saved(new Unseen(), size);
        Clerk clerk = new Clerk();
        Phaser both = new Phaser(2);
        CompletableFuture<?> call = CompletableFuture.runAsync(() -> clerk.add(unseen::last, () -> {
            both.arriveAndAwaitAdvance();
            both.arriveAndAwaitAdvance();
        }));
        both.arriveAndAwaitAdvance();
        checkpoint(unseen, true);
        pass(2, unseen);
        both.arriveAndAwaitAdvance();
        call.join();
        checkpoint(unseen, true);

        assertThat(notices()).isEmpty();
        assertThat(afterCrash(Unseen::new).total()).isEqualTo(5);
    }

    @Test
    void partInAThreadLocal_isSavedWhenTheCallReturns() throws ReflectiveOperationException {
        saved(new Unseen(), LARGE).addInContext(5);

        assertThat(afterCrash(Unseen::new).total()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({TINY + ",true", TINY + ",false", LARGE + ",true", LARGE + ",false"})
    void writeVisibleToTheWeaver_isInEachCheckpoint(int size, boolean inFile) throws ReflectiveOperationException {
        ReflectingLines seen = saved(new ReflectingLines(), size);
        seen.add(5);
        checkpoint(seen, inFile);

        assertThat(notices())
                .hasSize(size == LARGE ? 1 : 0)
                .allMatch(each -> each == StoreCode.REFLECTIVE_WRITE_POSSIBLE);
        assertThat(afterCrash(ReflectingLines::new).total()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(ints = {TINY, LARGE})
    void visibleWriteInAnAtomicMethod_isDurableOnReturn(int size) throws ReflectiveOperationException {
        ReflectingLines seen = saved(new ReflectingLines(), size);
        seen.addInUnit(2);
        seen.addInUnit(3);

        assertThat(afterCrash(ReflectingLines::new).total()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({TINY + ",true", TINY + ",false", SMALL + ",true"})
    void hiddenWriteInASmallState_isInEachCheckpoint(int size, boolean inFile) throws ReflectiveOperationException {
        Unseen unseen = saved(new Unseen(), size);
        unseen.add(5);
        checkpoint(unseen, inFile);

        assertThat(afterCrash(Unseen::new).total()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({SMALL + ",false", LARGE + ",false", LARGE + ",true"})
    void hiddenWriteInALargeState_isFoundAfterTwoSeconds_andThenByEachCheckpoint(int size, boolean inFile)
            throws ReflectiveOperationException {
        Unseen unseen = saved(new Unseen(), size);
        unseen.add(5);
        checkpoint(unseen, inFile);
        assertThat(notices()).isEmpty();
        pass(2, unseen);

        assertThat(notices()).containsExactly(StoreCode.REFLECTIVE_WRITE_DETECTED);
        assertThat(world.value(StoreCode.REFLECTIVE_WRITE_DETECTED, "changedClass"))
                .isEqualTo("Line");
        unseen.add(2);
        checkpoint(unseen, inFile);
        assertThat(afterCrash(Unseen::new).total()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({TINY + ",true,0", TINY + ",false,0", SMALL + ",true,0", SMALL + ",false,1", LARGE + ",true,1"})
    void checkpointWithoutComparison_isReportedOnce(int size, boolean inFile, int told) {
        Unseen unseen = saved(new Unseen(), size);
        for (int i = 0; i < 2; i++) {
            unseen.grow(1);
            checkpoint(unseen, inFile);
        }

        assertThat(world.events(CheckpointEvent.Uncompared.class)).hasSize(told);
    }

    @Test
    void hiddenWriteInOneObject_enablesComparisonForItsClass() throws ReflectiveOperationException {
        Unseen first = saved(new Unseen(), TINY);
        first.add(2);
        Checkpoints.checkpoint(first);
        Checkpoints.release(first);
        Unseen second = saved(new Unseen(), LARGE);
        second.add(3);
        Checkpoints.checkpoint(second);

        assertThat(afterCrash(Unseen::new).total()).isEqualTo(5);
    }

    @Test
    void hiddenWriteFoundLater_isSavedImmediately() throws ReflectiveOperationException {
        Unseen unseen = saved(new Unseen(), LARGE);
        unseen.add(5);
        Checkpoints.checkpoint(unseen);
        pass(2, unseen);

        assertThat(afterCrash(Unseen::new).total()).isEqualTo(5);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void hiddenWriteInALargeRecoveredState_isSavedAtShutdown(boolean byCall, boolean isReleased)
            throws ReflectiveOperationException {
        saved(new Unseen(), LARGE);
        Unseen unseen = afterCrash(Unseen::new);
        if (byCall) {
            unseen.add(5);
            Checkpoints.checkpoint(unseen);
        } else {
            Reflecting.addUnseen(unseen.last(), 5);
        }
        if (isReleased) {
            Checkpoints.release(unseen);
        } else {
            Stores.of(world.environment()).close();
        }

        assertThat(afterCrash(Unseen::new).total()).isEqualTo(unseen.total()).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void wovenWrites_areNotMistakenForReflection_andAuditsBecomeRare(boolean inFile) {
        Unseen unseen = saved(new Unseen(), LARGE);
        for (int seconds = 2; seconds <= 16; seconds *= 2) {
            unseen.grow(1);
            unseen.last().total++;
            checkpoint(unseen, inFile);
            assertThat(time.pending()).contains(Duration.ofSeconds(seconds));
            unseen.last().total++;
            pass(seconds, unseen);
        }

        assertThat(notices()).isEmpty();
    }

    @AfterEach
    void end() {
        world.close();
    }

    private static <T extends Lines> T saved(T lines, int size) {
        lines.grow(size);
        Checkpoints.checkpoint(lines);
        awaitStore(lines);
        return lines;
    }

    /** Writes a checkpoint to a file, or else to the journal. */
    private static void checkpoint(Lines lines, boolean inFile) {
        if (inFile) {
            Checkpoints.checkpoint(lines);
        } else {
            lines.visit();
            lines.grow(0);
        }
    }

    private void pass(int seconds, Lines lines) {
        time.advance(Duration.ofSeconds(seconds));
        awaitStore(lines);
    }

    private static void awaitStore(Lines lines) {
        for (int i = 0; i < PIECES; i++) {
            DurableObject.of(lines).store().submit(() -> {}).join();
        }
    }

    private <T> T afterCrash(Supplier<T> construction) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        world = new World(World.open(disk.open()), time);
        return construction.get();
    }

    private List<EventCode> notices() {
        return world.events(StoreEvent.Noticed.class).stream()
                .map(StoreEvent.Noticed::eventCode)
                .toList();
    }
}
