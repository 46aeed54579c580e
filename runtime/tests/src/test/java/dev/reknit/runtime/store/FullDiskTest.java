package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.crash.Fault;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The disk is full when the next segment is preallocated. */
@ReknitTest
@Timeout(60)
class FullDiskTest {
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withSegmentBytes(576);

    /** The next segment is preallocated after this many records. */
    private static final int HALF = 3;

    private final SimulatedDisk disk = new SimulatedDisk();
    private final CompletableFuture<Runnable> firstAttempt = new CompletableFuture<>();

    /** Opens a journal whose first preallocation the test runs. */
    private Log open(Runnable beforeLaterAttempts) {
        return Log.open(disk.open(), SETTINGS, 0, RecordSelection.NOTHING, task -> {
            if (!firstAttempt.complete(task)) {
                beforeLaterAttempts.run();
                task.run();
            }
        });
    }

    private static void append(Log log, int times) {
        for (int i = 0; i < times; i++) {
            log.append(1, ByteBuffer.allocate(40), Durability.SYNC);
        }
    }

    /** Creates the segment, and fails to fill it. */
    private void attemptInVain(Fault fault) {
        Runnable attempt = firstAttempt.join();
        disk.failAt(disk.operations() + 2, fault);
        attempt.run();
        assertThat(disk.isStruck()).isTrue();
        assertThat(disk.files()).as("room that is given back").doesNotContainKey(Segments.TEMPORARY);
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void brieflyFullDisk_allocatesTheSegmentWhenItIsNeeded(Fault fault, RecordedEvents events) {
        Log log = open(() -> {});
        append(log, HALF);
        attemptInVain(fault);
        append(log, 1); // This runs after the attempt, on the reporting thread.
        assertThat(events.valuesOf(StoreCode.JOURNAL_PREALLOCATION_FAILED))
                .containsEntry("segment", "00000000000000000001.log");
        append(log, 20);
        log.close();
        assertThat(log.failure()).isNull();
        disk.crash(0);
        try (Log again = open(() -> {})) {
            assertThat(again.durable()).isEqualTo(HALF + 1 + 20 + 1);
        }
    }

    @Test
    void diskThatStaysFull_failsTheLogAndFreesTheRemainingSpace() {
        Log log = open(() -> disk.failAt(disk.operations() + 2, Fault.SHORT_WRITE));
        append(log, HALF);
        attemptInVain(Fault.SHORT_WRITE);
        assertThatThrownBy(() -> append(log, 20))
                .isInstanceOf(StoreFailedException.class)
                .hasMessageContaining("failed: No space left on device. Free some space there. ");
        assertThat(disk.files()).doesNotContainKey(Segments.TEMPORARY);
        log.close();
    }
}
