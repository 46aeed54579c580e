package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import java.util.function.IntSupplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Transient caches are reset in an object and in its parts, after a change by another process and after a rollback.
 * {@code here} and {@code there} are the same customer in two processes, and {@code totals()} reads each cache.
 */
@Timeout(120)
@Tag("integration")
class SharedCachesTest {
    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Customer.Billed here = (Customer.Billed) one.customer(SharedNode.BILLED, "ann");
    private final Customer.Billed there = (Customer.Billed) other.customer(SharedNode.BILLED, "ann");

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private static void rollBack(Customer receiver, Runnable changes) {
        assertThatThrownBy(() -> receiver.atomically(() -> {
                    changes.run();
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class)
                .hasNoSuppressedExceptions();
    }

    private void bookAndCache() {
        here.book(500);
        assertThat(here.totals()).containsOnly(510L);
    }

    @Test
    void foreignChange_resetsEachCache() {
        here.book(10);
        assertThat(here.totals()).containsOnly(10L);
        there.book(5);
        assertThat(here.totals()).containsOnly(15L);
    }

    @Test
    void rollback_resetsEachCache_andKeepsPartsAndEphemeralFields() {
        here.book(10);
        Object office = here.office();

        rollBack(here, this::bookAndCache);

        assertThat(here.totals()).containsOnly(10L);
        assertThat(here.office()).isSameAs(office);
        assertThat(here.attempts()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackOfANestedCall_resetsEachCacheWithinTheTransaction(boolean isSaved) {
        if (isSaved) {
            here.book(0);
        }
        one.customer(SharedNode.CUSTOMER, "bob").atomically(() -> {
            here.book(10);
            rollBack(here, this::bookAndCache);
            assertThat(here.totals()).containsOnly(10L);
        });
        assertThat(there.totals()).containsOnly(10L);
    }

    @Test
    void rollback_keepsListenersThatWereSetBeforeTheCall() {
        Runnable first = () -> {};
        Runnable second = () -> {};
        here.book(10);
        here.listen(first);

        rollBack(here, this::bookAndCache);
        assertThat(here.listeners()).containsOnly(first);

        here.atomically(() -> {
            here.listen(second);
            rollBack(here, this::bookAndCache);
        });
        assertThat(here.listeners()).containsOnly(second);
        assertThat(here.totals()).containsOnly(10L);
    }

    @Test
    void foreignChange_keepsTheEphemeralFieldOfAPart() {
        Runnable service = () -> {};
        here.book(10);
        here.listen(service);
        there.book(5);
        assertThat(here.listeners()).containsExactly(null, null, null, service);
    }

    @Test
    void rollback_withAfterRecovery_keepsTheParts_andRestoresTheIndex() {
        Customer indexed = one.customer(WovenClasses.load("IndexedCustomer"), "ann");
        indexed.move(indexed.home(), "Hull");
        Object office = indexed.office();

        rollBack(indexed, () -> indexed.move(indexed.home(), "Ely"));

        assertThat(indexed.office()).isSameAs(office);

        other.customer(WovenClasses.load("IndexedCustomer"), "ann").open("Bath");
        assertThat(((IntSupplier) indexed).getAsInt()).isEqualTo(1);
    }
}
