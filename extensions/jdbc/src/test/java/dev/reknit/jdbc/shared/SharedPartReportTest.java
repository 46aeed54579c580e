package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.Allocations.allocatedBy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A commit reports a mutable part that two objects of a shared store have come to hold. */
@Tag("integration")
@Timeout(120)
class SharedPartReportTest extends TwoBookingNodes {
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

    private List<?> reports() {
        return one.events.withCode(StoreCode.STATE_SHARED);
    }

    @Test
    void relationInATransaction_commits_andIsReportedOnce() {
        open(5);

        transaction(false, true, () -> tickets.find(1).refer(customers.find(1)));
        assertThat(reports()).singleElement().asString().contains("StoredRegistry$Item", "tickets5", "customers5");
        transaction(false, true, () -> tickets.find(2).refer(customers.find(2)));

        assertThat(reports()).hasSize(1);
        assertThat(get(other, "tickets5").find(1)).hasToString("1 with a reference");
    }

    @Test
    void relationByAJournaledCall_isReported() {
        open(5);

        tickets.refer(1, customers.find(1));

        assertThat(reports()).hasSize(1);
    }

    @Test
    void movesAndImmutableParts_areNotReported_andHideNoLaterRelation() {
        open(5);

        tickets.atomically(() -> tickets.put(11, customers.take(1)));
        customers.atomically(() -> {
            tickets.put(12, customers.find(2));
            customers.take(2);
        });
        tickets.put(13, customers.take(3));
        tickets.refer(0, customers.constant(0));
        assertThat(reports()).isEmpty();

        tickets.atomically(() -> tickets.refer(4, customers.find(4)));
        assertThat(reports()).hasSize(1);
    }

    @Test
    void partOfAnObjectThatTheTransactionRemoves_isNotReported() {
        open(5);

        tickets.atomically(() -> {
            tickets.put(11, customers.find(1));
            boolean isRemoved = one.call(() -> Checkpoints.remove(REGISTRY, "customers5"));
            assertThat(isRemoved).isTrue();
        });

        assertThat(reports()).isEmpty();
    }

    @Test
    void busyOwner_isNotAwaited_andALaterCommitReports() {
        open(5);
        Object customer = customers.find(1);

        customers.atomically(() -> one.start(() -> {
                    tickets.atomically(() -> tickets.refer(1, customer));
                    return true;
                })
                .join());
        assertThat(reports()).isEmpty();

        Object next = customers.find(2);
        tickets.atomically(() -> tickets.refer(2, next));
        assertThat(reports()).hasSize(1);
    }

    @Test
    void move_costsTheSameInALargerState() {
        long small = bytesOfAMove(100);

        assertThat(bytesOfAMove(10_000)).isLessThan(small + 10_000);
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
