package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Customer;
import dev.reknit.jdbc.Customer.Address;
import dev.reknit.jdbc.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The parts and collections that getters return are those of the live object, and stay usable.
 *
 * <p>{@code here} and {@code there} are the same customer in two processes of a shared store, and its addresses are the
 * parts.
 */
@Timeout(120)
@Tag("integration")
class ReturnedPartsTest {
    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private final Customer here = one.customer(SharedNode.CUSTOMER, "ann");
    private final Customer there = other.customer(SharedNode.CUSTOMER, "ann");

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void getter_whileAnotherThreadHoldsTheObject_returnsTheLivePart() {
        here.open("Bath");

        here.move(one.whileHeld(here, here::home), "Hull");
        here.move(one.whileHeld(here, here::office).get(), "Ely");
        here.move(one.whileHeld(here, here::branches).get(0), "Wells");

        assertThat(one.whileHeld(here, here::self)).isSameAs(here);
        assertThat(List.of(there.home(), there.office().get(), there.branches().get(0)))
                .map(Address::city)
                .containsExactly("Hull", "Ely", "Wells");
        assertThat(one.warnings()).isEmpty();
    }

    @Test
    void immutableListOfValues_isStillTheCommittedOne() {
        here.move(here.home(), "Hull");
        here.atomically(() -> {
            here.move(here.home(), "Ely");
            assertThat(one.start(here::visited).join()).containsExactly("Hull");
        });
    }

    @Test
    void readOnlyCallThatWaitsForAGetter_endsAlthoughTheObjectCannotCatchUp() {
        here.open("Bath");
        Address home = here.home();
        here.reading(() -> {
            other.start(() -> {
                        there.move(there.home(), "Hull");
                        return true;
                    })
                    .join();
            assertThat(one.start(here::home).join()).isSameAs(home);
        });
        assertThat(here.home().city()).isEqualTo("Hull");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void returnedList_canBeIterated_whileAnotherProcessAddsToIt(boolean isView) {
        here.open("Bath");
        here.open("Ely");
        for (int size = 2; size <= 8; size *= 2) {
            assertIterable(isView ? here.viewOfBranches() : here.branches(), size);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listThatATransactionHasObtained_canBeIteratedAfterIt(boolean isView) {
        List<List<? extends Address>> obtained = new ArrayList<>();
        one.customer(SharedNode.CUSTOMER, "bob").atomically(() -> {
            here.open("Bath");
            here.open("Ely");
            obtained.add(isView ? here.viewOfBranches() : here.branches());
        });
        assertIterable(obtained.get(0), 2);
    }

    private void assertIterable(List<? extends Address> list, int size) {
        for (Address each : list) {
            there.open(each.city());
            assertThat(here.home().city()).isEqualTo("York");
        }
        assertThat(list).hasSize(size);
        assertThat(here.copyOfBranches()).hasSize(2 * size);
    }

    @Test
    void returnedCopy_orAChangeOfAnElement_causesNoReload() {
        here.open("Bath");
        Address first = here.copyOfBranches().get(0);

        there.open("Ely");
        assertThat(here.branches().get(0)).isSameAs(first);

        there.move(there.branches().get(0), "Wells");
        assertThat(here.branches().get(0)).isSameAs(first);
        assertThat(first.city()).isEqualTo("Wells");
    }

    @Test
    void changeOfAPartThatWasHeldDuringAForeignChange_isSaved() {
        here.open("Bath");
        Address branch = here.branches().get(0);
        Address home = here.home();
        there.open("Ely");

        here.move(branch, "Wells");
        here.move(home, "Hull");

        assertThat(there.branches()).map(Address::city).containsExactly("Wells", "Ely");
        assertThat(there.home().city()).isEqualTo("Hull");
    }
}
