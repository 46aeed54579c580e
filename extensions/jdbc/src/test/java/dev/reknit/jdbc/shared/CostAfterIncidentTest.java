package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.RefusedCallException;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A search of the state by the runtime is not a caller's read, so later calls do not compare all that it has visited. */
@Tag("integration")
class CostAfterIncidentTest extends TwoBookingNodes {
    /** A save takes a quarter of this, and a search of the state twice as much. */
    private static final int MAX_BYTES = 100_000;

    @Test
    void warningOfAnEdit_leavesSavesCheap() {
        assertSavesStayCheap("on", () -> {
            here.find(1).add(1);
            save();
        });
    }

    @Test
    void editThatOverwritesAForeignChange_leavesSavesCheap() {
        assertSavesStayCheap("on", () -> {
            Booking held = here.find(1);
            held.add(1);
            payThere(1, 5);
            here.put(held);
        });
    }

    @Test
    void discardedEdit_leavesSavesCheap() {
        assertSavesStayCheap("exact", () -> {
            here.find(1).add(1);
            assertThatThrownBy(this::save).isInstanceOf(RefusedCallException.class);
        });
    }

    @Test
    void rejectedWrite_leavesSavesCheap() {
        assertSavesStayCheap("exact", () -> {
            Booking woven = here.create(Kind.WOVEN);
            save(woven);
            assertThatThrownBy(() -> woven.add(1)).isInstanceOf(RefusedCallException.class);
        });
    }

    @Test
    void writeThatIsRejectedWhileTheLockIsBusy_leavesSavesCheap() {
        assertSavesStayCheap("exact", () -> {
            Booking woven = here.create(Kind.WOVEN);
            save(woven);
            here.atomically(() ->
                    assertThatThrownBy(one.start(woven::notes)::join).hasCauseInstanceOf(RefusedCallException.class));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "exact"})
    void editOfARemovedPart_leavesSavesCheap(String mode) {
        assertSavesStayCheap(mode, () -> {
            here.remove(1).add(1);
            save();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "exact"})
    void foreignChange_leavesSavesCheap(String mode) {
        assertSavesStayCheap(mode, () -> payThere(1, 5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "exact"})
    void failedCommit_leavesSavesCheap(String mode) {
        assertSavesStayCheap(mode, () -> {
            List<Booking> added = List.of(here.create(Kind.UNWOVEN));
            assertThatThrownBy(() -> here.saveAll(added, () -> one.wire.setDown(true)))
                    .isInstanceOf(StoreException.class);
            one.wire.setDown(false);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "exact"})
    void rolledBackTransactionWithAnInnerOne_leavesSavesCheap(String mode) {
        one.set("joinTransactions", "on");
        assertSavesStayCheap(
                mode,
                () -> transaction(false, false, () -> {
                    here.pay(here.find(1), 1, () -> {});
                    transaction(PROPAGATION_REQUIRES_NEW, false, true, () -> {});
                }));
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "exact"})
    void unsaveableValue_leavesSavesCheap(String mode) {
        assertSavesStayCheap(mode, () -> {
            List<Object> parts = here.collections();
            assertThatThrownBy(() -> here.atomically(() -> parts.add(Thread.currentThread())))
                    .isInstanceOf(StateCaptureException.class);
        });
    }

    private void assertSavesStayCheap(String mode, Runnable incident) {
        start(mode, Kind.UNWOVEN, MANY);
        assertThat(bytesOfASave()).as("before").isLessThan(MAX_BYTES);

        incident.run();

        assertThat(bytesOfASave()).as("after").isLessThan(MAX_BYTES);
    }

    /** Returns the median of seven saves. */
    private long bytesOfASave() {
        return LongStream.generate(() -> allocatedBy(() -> save(here.copyOf(3))))
                .limit(7)
                .sorted()
                .toArray()[3];
    }
}
