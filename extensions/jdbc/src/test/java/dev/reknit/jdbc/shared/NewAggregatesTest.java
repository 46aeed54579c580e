package dev.reknit.jdbc.shared;

import static java.util.Collections.newSetFromMap;
import static java.util.Collections.synchronizedMap;
import static java.util.Collections.synchronizedSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Invoices;
import com.acme.Invoices.Invoice;
import com.acme.Invoices.Item;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.NotSerializableException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed commit resets the ids of new entities, so it also restores the hash tables that have them as keys. */
@Tag("integration")
@Timeout(120)
@ParameterizedClass
@ValueSource(booleans = {false, true})
class NewAggregatesTest {
    private static final Class<?> INVOICES = WovenClasses.load("StoredInvoices");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();
    private final Invoices here;
    private final Invoices there;
    private final boolean isAtomic;
    private Invoice invoice;

    /** The classes of the invoice's set and map. */
    enum Tables {
        HASHED,
        LINKED,
        SORTED,
        SYNCHRONIZED,
        NESTED_WRAPPERS,
        CONCURRENT,
        SET_FROM_MAP;

        Invoice newInvoice() {
            return switch (this) {
                case HASHED -> new Invoice(new HashSet<>(), new HashMap<>());
                case LINKED -> new Invoice(new LinkedHashSet<>(), new LinkedHashMap<>());
                case SORTED -> new Invoice(new TreeSet<>(), new TreeMap<>());
                case SYNCHRONIZED -> new Invoice(synchronizedSet(new HashSet<>()), synchronizedMap(new HashMap<>()));
                case NESTED_WRAPPERS ->
                    new Invoice(
                            newSetFromMap(synchronizedMap(new HashMap<>())),
                            synchronizedMap(synchronizedMap(new TreeMap<>())));
                case CONCURRENT -> new Invoice(ConcurrentHashMap.newKeySet(), new ConcurrentHashMap<>());
                case SET_FROM_MAP -> new Invoice(newSetFromMap(new HashMap<>()), new HashMap<>());
            };
        }
    }

    NewAggregatesTest(boolean isAtomic) {
        this.isAtomic = isAtomic;
        there = get(other);
        there.skipId();
        here = get(one);
    }

    private static Invoices get(SharedNode node) {
        return (Invoices) node.call(() -> Checkpoints.get(INVOICES, "shop"));
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @ParameterizedTest
    @EnumSource
    void itemThatTheCallHasRehashed_isFoundAgain(Tables tables) {
        invoice = tables.newInvoice();
        Item item = new Item();
        invoice.add(item);

        failToSave(List.of(item));
        assertThat(invoice.items().contains(item)).isTrue();
        assertThat(invoice.labels().containsKey(item)).isTrue();

        save(List.of(item), () -> {});
        assertThat(there.storedIds()).containsExactly(3L, 3L);
        assertThat(here.storedIds()).containsExactly(3L, 3L);
    }

    @ParameterizedTest
    @EnumSource
    void itemsThatTheCallHasAdded_areAddedOnceByItsRepetition(Tables tables) {
        invoice = tables.newInvoice();
        List<Item> items = List.of(new Item(), new Item());

        failToSave(items);
        assertThat(invoice.items()).isEmpty();
        assertThat(invoice.labels()).isEmpty();

        save(items, () -> {});
        assertThat(there.storedIds()).containsExactlyInAnyOrder(3L, 4L, 3L, 4L);
        assertThat(here.storedIds()).containsExactlyInAnyOrder(3L, 4L, 3L, 4L);
    }

    @Test
    void wrapperThatCannotBeSearched_doesNotReplaceTheFailureOfTheCall() {
        invoice = new Invoice(synchronizedSet(new UnserializableSet()), new HashMap<>());
        RuntimeException declined = new IllegalArgumentException("declined");

        assertThatThrownBy(() -> save(List.of(), () -> {
                    throw declined;
                }))
                .isSameAs(declined);
    }

    @SuppressWarnings("serial")
    private static final class UnserializableSet extends HashSet<Item> {
        private Object writeReplace() throws NotSerializableException {
            throw new NotSerializableException();
        }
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
