package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Invoices;
import com.acme.Invoices.Invoice;
import com.acme.Invoices.Item;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** A failed commit resets the ids of new entities, so it also restores the hash tables that have them as keys. */
@Tag("integration")
@Timeout(120)
@ParameterizedClass
@CsvSource({"on, false", "on, true", "exact, false", "exact, true"})
class NewAggregatesTest {
    private static final Class<?> INVOICES = WovenClasses.load("StoredInvoices");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();
    private final Invoice invoice = new Invoice();
    private final Invoices here;
    private final Invoices there;
    private final boolean isAtomic;

    NewAggregatesTest(String mode, boolean isAtomic) {
        this.isAtomic = isAtomic;
        there = get(other.set("shared", mode));
        there.skipId();
        here = get(one.set("shared", mode));
    }

    private static Invoices get(SharedNode node) {
        return (Invoices) node.call(() -> Checkpoints.get(INVOICES, "shop"));
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void itemThatTheCallHasRehashed_isFoundAgain() {
        Item item = new Item();
        invoice.add(item);

        failToSave(List.of(item));
        assertThat(invoice.items().contains(item)).isTrue();
        assertThat(invoice.labels().containsKey(item)).isTrue();

        save(List.of(item), () -> {});
        assertThat(there.storedIds()).containsExactly(3L, 3L);
        assertThat(here.storedIds()).containsExactly(3L, 3L);
    }

    @Test
    void itemsThatTheCallHasAdded_areAddedOnceByItsRepetition() {
        List<Item> items = List.of(new Item(), new Item());

        failToSave(items);
        assertThat(invoice.items()).isEmpty();
        assertThat(invoice.labels()).isEmpty();

        save(items, () -> {});
        assertThat(there.storedIds()).containsExactlyInAnyOrder(3L, 4L, 3L, 4L);
        assertThat(here.storedIds()).containsExactlyInAnyOrder(3L, 4L, 3L, 4L);
    }

    /** Breaks the connection of the call, and has the other application take the next id. */
    private void failToSave(List<Item> items) {
        assertThatThrownBy(() -> save(items, () -> FailingCommit.arrange(one, other, there::skipId)))
                .hasMessageContaining("not committed");
        assertThat(items).map(Item::id).containsOnly(0L);
    }

    private void save(List<Item> items, Runnable then) {
        if (isAtomic) {
            here.saveEach(invoice, items, then);
        } else {
            here.save(invoice, items, then);
        }
    }
}
