package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.jdbc.Instance;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** With {@code shared = on}, an edit that no call follows is stored nevertheless. */
@Tag("integration")
@Timeout(120)
class UnsavedEditsTest extends TwoBookingNodes {

    @Test
    void readsAfterALazyGetter_catchUpInPlaceAgain() {
        start("on", Kind.WOVEN, MANY);
        assertThat(here.find(1).notes()).isEmpty();
        for (int i = 0; i < 2; i++) {
            payThere(2, 1);
            assertThat(here.credit(2)).isEqualTo(101 + i);
        }
        Instance.await(() -> there.find(1).hasNotes());

        long[] bytes = IntStream.range(0, 9)
                .mapToLong(any -> {
                    payThere(2, 1);
                    return allocatedBy(() -> here.find(2));
                })
                .sorted()
                .toArray();

        System.out.println("A read after a foreign commit allocates " + bytes[4] + " bytes");
        assertThat(bytes[4]).isLessThan(100_000);
    }

    @Test
    void editWhileTheStoreIsDrained_isSavedByItsClose() {
        start("on", Kind.WOVEN);
        Booking late = here.find(2);
        here.find(1).add(1);
        one.wire.beforeCommit(() -> one.start(late::notes).join());

        one.close();

        assertThat(there.credit(1)).isEqualTo(101);
        assertThat(there.find(2).hasNotes()).isTrue();
    }
}
