package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.DirectFieldAccessor;

/** A mapper fills a woven entity of a shared store outside of calls. The edit is never stored. */
@Tag("integration")
@Timeout(120)
class ReflectiveEditsTest extends TwoBookingNodes {
    /** The ways in which an entity reaches the store. */
    enum Use {
        CHANGE,
        CHANGE_BY_REFLECTION,
        CHECKPOINT
    }

    private static void setCredit(Booking booking, int credit) {
        new DirectFieldAccessor(booking).setPropertyValue("credit", credit);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 1_000})
    void editOfAResult_isUndoneByTheNextCall(int count) {
        start(Kind.WOVEN, count);
        Booking second = here.find(2);
        setCredit(here.find(count), 7);

        assertThatThrownBy(() -> here.pay(second, 1, () -> {})).isInstanceOf(RefusedCallException.class);

        assertThat(here.find(count).credit()).isEqualTo(100);
        assertThat(there.find(count).credit()).isEqualTo(100);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "3, CHANGE",
        "3, CHECKPOINT",
        "1000, CHANGE",
        "1000, CHANGE_BY_REFLECTION",
        "1000, CHECKPOINT",
    })
    void editAfterFurtherCalls_isNotStored(int count, Use use) {
        start(Kind.WOVEN, count);
        Booking held = here.find(count);
        here.pay(here.find(2), 1, () -> {});
        here.pay(here.find(2), 1, () -> {});
        setCredit(held, 7);

        switch (use) {
            case CHANGE ->
                assertThatThrownBy(() -> here.pay(held, 1, () -> {})).isInstanceOf(RefusedCallException.class);
            case CHANGE_BY_REFLECTION ->
                assertThatThrownBy(() -> transaction(
                                false,
                                true,
                                () -> new DirectFieldAccessor(here.find(count)).setPropertyValue("id", (long) count)))
                        .hasStackTraceContaining("is not stored");
            case CHECKPOINT -> Checkpoints.checkpoint(here);
        }

        assertThat(there.find(count).credit()).isEqualTo(100);
        assertThat(here.find(count).credit()).isEqualTo(100);
        assertThat(there.find(2).credit()).isEqualTo(102);
    }

    @Test
    void changesWithTheLock_andTheirRollbacks_areNoEdits() {
        start(Kind.WOVEN, 1_000);

        for (boolean commits : new boolean[] {true, false, true}) {
            transaction(false, commits, () -> {
                Booking found = here.find(900);
                setCredit(found, found.credit() + 10);
                here.pay(found, 1, () -> {});
            });
            payThere(900, 100);
            here.pay(here.find(900), 1_000, () -> {});
        }

        assertThat(there.find(900).credit()).isEqualTo(3_422);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    @Test
    void call_costsTheSameInALargerState() {
        start(Kind.WOVEN, 500);
        long small = bytesOfAPayment();
        here.saveAll(
                IntStream.range(0, 5_000)
                        .mapToObj(any -> here.create(Kind.WOVEN))
                        .toList(),
                () -> {});

        assertThat(bytesOfAPayment()).isLessThan(small + 10_000);
    }

    /** Returns the median of nine payments. */
    private long bytesOfAPayment() {
        return IntStream.rangeClosed(1, 9)
                .mapToLong(id -> allocatedBy(() -> here.pay(here.find(id), 1, () -> {})))
                .sorted()
                .toArray()[4];
    }
}
