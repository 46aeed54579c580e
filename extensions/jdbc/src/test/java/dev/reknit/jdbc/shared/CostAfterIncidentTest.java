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

/** A search of the state by the runtime is not a caller's read, so later calls do not compare all that it has visited. */
@Tag("integration")
class CostAfterIncidentTest extends TwoBookingNodes {
    /** A save takes a quarter of this, and a search of the state twice as much. */
    private static final int MAX_BYTES = 100_000;

    @Test
    void discardedEdit_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            here.find(1).add(1);
            assertThatThrownBy(this::save).isInstanceOf(RefusedCallException.class);
        });
    }

    @Test
    void rejectedWrite_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            Booking woven = here.create(Kind.WOVEN);
            save(woven);
            assertThatThrownBy(() -> woven.add(1)).isInstanceOf(RefusedCallException.class);
        });
    }

    @Test
    void writeThatIsRejectedWhileTheLockIsBusy_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            Booking woven = here.create(Kind.WOVEN);
            save(woven);
            here.atomically(() ->
                    assertThatThrownBy(one.start(woven::notes)::join).hasCauseInstanceOf(RefusedCallException.class));
        });
    }

    @Test
    void editOfARemovedPart_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            here.remove(1).add(1);
            save();
        });
    }

    @Test
    void foreignChange_leavesSavesCheap() {
        assertSavesStayCheap(() -> payThere(1, 5));
    }

    @Test
    void failedCommit_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            List<Booking> added = List.of(here.create(Kind.UNWOVEN));
            assertThatThrownBy(() -> here.saveAll(added, () -> one.wire.setDown(true)))
                    .isInstanceOf(StoreException.class);
            one.wire.setDown(false);
        });
    }

    @Test
    void rolledBackTransactionWithAnInnerOne_leavesSavesCheap() {
        assertSavesStayCheap(() -> transaction(false, false, () -> {
            here.pay(here.find(1), 1, () -> {});
            transaction(PROPAGATION_REQUIRES_NEW, false, true, () -> {});
        }));
    }

    @Test
    void unsaveableValue_leavesSavesCheap() {
        assertSavesStayCheap(() -> {
            List<Object> parts = here.collections();
            assertThatThrownBy(() -> here.atomically(() -> parts.add(Thread.currentThread())))
                    .isInstanceOf(StateCaptureException.class);
        });
    }

    private void assertSavesStayCheap(Runnable incident) {
        start(Kind.UNWOVEN, MANY);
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
