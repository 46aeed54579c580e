package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.runtime.event.StoreCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** With {@code shared = on}, edits outside of calls are stored, and their risks and losses are logged. */
@Tag("integration")
@Timeout(120)
class ReportedEditsTest extends TwoBookingNodes {
    @ParameterizedTest
    @EnumSource
    void firstEditOfAClass_isReportedOnce(Kind kind) {
        start("on", kind);
        Booking copy = here.copyOf(1);
        Booking removed = here.remove(2);
        copy.add(1);
        removed.add(1);
        save(copy, removed);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_OUTSIDE_CALL)).isEmpty();

        for (int i = 0; i < 3; i++) {
            here.find(3).add(1);
            save();
            assertThat(one.events.withCode(StoreCode.SHARED_EDIT_OUTSIDE_CALL)).hasSize(1);
        }
        assertCredits(101, 101, 103);
    }

    @ParameterizedTest
    @EnumSource
    void eachRollbackThatKeepsAnEdit_isReported(Kind kind) {
        one.set("joinTransactions", "on");
        start("on", kind);

        transaction(false, false, () -> {
            Booking found = here.find(1);
            found.add(1);
            save(found);
        });
        save();
        transaction(false, false, () -> {
            here.find(2).add(1);
            save();
        });
        save();
        transaction(false, false, () -> here.pay(here.find(3), 1, () -> {}));
        transaction(false, true, () -> here.find(3).add(1));

        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_NOT_ROLLED_BACK)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"1", "2"})
    void savingAReplacedPart_isReportedIfItErasesAChange(long changedThere) {
        start("on", Kind.CACHING);
        Booking held = here.find(1);
        held.add(1);
        payThere(changedThere, 5);

        here.put(held);

        assertThat(there.credit(1)).isEqualTo(101);
        assertThat(one.events.withCode(StoreCode.SHARED_CHANGE_OVERWRITTEN)).hasSize(changedThere == 1 ? 1 : 0);
    }

    @Test
    void copyThatReplacesAChangedElement_whileAnotherMoves_isReported() {
        start("on", Kind.WOVEN);
        List<Object> theirs = there.collections();
        Booking line = there.create(Kind.WOVEN);
        there.atomically(() -> theirs.set(0, new ArrayList<>(List.of(line))));
        @SuppressWarnings("unchecked")
        List<Booking> lines = (List<Booking>) here.collections().get(0);

        lines.set(0, lines.get(0).copy());
        lines.add(here.find(1));
        there.pay(line, 5, () -> {});
        save();

        assertThat(one.events.withCode(StoreCode.SHARED_CHANGE_OVERWRITTEN)).hasSize(1);
    }
}
