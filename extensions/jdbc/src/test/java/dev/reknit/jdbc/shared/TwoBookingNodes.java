package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bookings;
import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Two applications on one database, which has the bookings 1 to 3. */
abstract class TwoBookingNodes {
    static final Class<?> BOOKINGS = WovenClasses.load("StoredBookings");
    static final int MANY = Boolean.getBoolean("reknit.slow") ? 10_000 : 1_000;

    private final DataSource database = TestDatabase.emptyInMemory();
    final SharedNode one = new SharedNode(database).pause();
    final SharedNode other = new SharedNode(database).pause();
    Bookings here;
    Bookings there;
    private DataSource atomic;

    void start(Kind kind) {
        start(kind, 3);
    }

    void start(Kind kind, int count) {
        there = get(other);
        Booking first = there.create(kind);
        there.saveAll(
                IntStream.range(0, count)
                        .mapToObj(i -> i < 3 ? there.create(kind) : first.copy())
                        .toList(),
                () -> {});
        Checkpoints.checkpoint(there);
        here = get(one);
    }

    static Bookings get(SharedNode node) {
        return (Bookings) node.call(() -> Checkpoints.get(BOOKINGS, "shop"));
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    void save(Booking... all) {
        here.saveAll(List.of(all), () -> {});
    }

    void payThere(long id, int amount) {
        there.pay(there.find(id), amount, () -> {});
    }

    void assertCredits(Integer... expected) {
        assertThat(there.findAll()).map(Booking::credit).containsExactly(expected);
        assertThat(here.findAll()).map(Booking::credit).containsExactly(expected);
    }

    /** Runs a task in a Spring transaction of the first application. */
    void transaction(boolean isReadOnly, boolean commits, Runnable task) {
        transaction(TransactionTemplate.PROPAGATION_REQUIRED, isReadOnly, commits, task);
    }

    void transaction(int propagation, boolean isReadOnly, boolean commits, Runnable task) {
        one.call(() -> {
            atomic = atomic == null ? AtomicDataSource.of(one.wire) : atomic;
            TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(atomic));
            template.setPropagationBehavior(propagation);
            template.setReadOnly(isReadOnly);
            return template.execute(status -> {
                task.run();
                if (!commits) {
                    status.setRollbackOnly();
                }
                return true;
            });
        });
    }
}
