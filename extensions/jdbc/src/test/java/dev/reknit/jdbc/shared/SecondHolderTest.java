package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Bookings;
import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A commit is rejected if two objects of a shared store would hold one mutable part. */
@Tag("integration")
@Timeout(120)
class SecondHolderTest extends TwoBookingNodes {
    private static final Class<?> REGISTRY = WovenClasses.load("StoredRegistry");

    private Registry tickets;
    private Registry customers;

    private void open(int count) {
        get(other, "customers" + count).fill(count);
        tickets = get(one, "tickets" + count);
        tickets.fill(count);
        customers = get(one, "customers" + count);
    }

    private static Registry get(SharedNode node, String key) {
        return (Registry) node.call(() -> Checkpoints.get(REGISTRY, key));
    }

    private static void assertRefused(Runnable call) {
        assertThatThrownBy(call::run).hasStackTraceContaining("belongs to both").hasStackTraceContaining("its key");
    }

    @Test
    void relation_isRejectedInEachKindOfCall_andEachTime() {
        open(5);

        for (int attempt = 0; attempt < 2; attempt++) {
            assertRefused(() -> transaction(false, true, () -> tickets.find(1).refer(customers.find(1))));
            assertRefused(() -> tickets.atomically(() -> tickets.refer(1, customers.find(1))));
            assertRefused(() -> tickets.refer(1, customers.find(1)));
            assertRefused(() -> tickets.put(11, customers.find(1)));
        }

        assertThat(List.of(tickets, get(other, "tickets5"))).allSatisfy(each -> {
            assertThat(each.find(1)).hasToString("1");
            assertThat(each.find(11)).isNull();
        });
        customers.refer(1, "text");
        assertThat(get(other, "customers5").find(1)).hasToString("1 with a reference");
    }

    @ParameterizedTest
    @EnumSource
    void entityOfAnyKind_isRejected_butNotItsCopy(Kind kind) {
        start(kind);
        Bookings archive = (Bookings) one.call(() -> Checkpoints.get(BOOKINGS, "archive"));

        assertRefused(() -> archive.put(here.find(1)));
        archive.put(here.find(1).copy());

        payThere(1, 5);
        assertCredits(105, 100, 100);
        assertThat(archive.findAll()).map(Booking::credit).containsExactly(100);
    }

    @Test
    void movesAndImmutableParts_commit_andHideNoLaterRelation() {
        open(5);

        tickets.atomically(() -> tickets.put(11, customers.take(1)));
        customers.atomically(() -> {
            tickets.put(12, customers.find(2));
            customers.take(2);
        });
        tickets.put(13, customers.take(3));
        tickets.refer(0, customers.constant(0));
        customers.put(3, tickets.take(13));

        assertRefused(() -> tickets.atomically(() -> tickets.refer(4, customers.find(4))));
        assertRefused(() -> customers.put(1, tickets.find(11)));
        assertRefused(() -> tickets.put(13, customers.find(3)));
        assertThat(get(other, "tickets5").find(12)).hasToString("2");
        assertThat(one.warnings()).isEmpty();
    }

    @Test
    void partOfAnObjectThatTheTransactionRemoves_moves() {
        open(5);

        tickets.atomically(() -> {
            tickets.put(11, customers.find(1));
            boolean isRemoved = one.call(() -> Checkpoints.remove(REGISTRY, "customers5"));
            assertThat(isRemoved).isTrue();
        });

        assertThat(get(other, "tickets5").find(11)).hasToString("1");
    }

    @Test
    void busyOwner_isSearchedWithoutItsLock() {
        open(5);
        Object customer = customers.find(1);
        Registry.Entity removed = customers.take(2);

        customers.atomically(() -> one.start(() -> {
                    assertRefused(() -> tickets.refer(1, customer));
                    tickets.put(12, removed);
                    return true;
                })
                .join());

        assertThat(get(other, "tickets5").find(12)).hasToString("2");
    }

    @Test
    void move_costsOneSearchOfTheFormerOwner() {
        long small = bytesOfAMove(100);

        assertThat(bytesOfAMove(10_000)).isLessThan(small + 10_000 * 50);
    }

    /** Returns the median of nine moves. */
    private long bytesOfAMove(int count) {
        open(count);
        return IntStream.range(0, 9)
                .mapToLong(id -> allocatedBy(() -> tickets.atomically(() -> tickets.put(-1 - id, customers.take(id)))))
                .sorted()
                .toArray()[4];
    }
}
