package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.Cart.Holder.FINAL_LIST;
import static dev.reknit.jdbc.Cart.Style.PLAIN;
import static dev.reknit.jdbc.shared.PartIdentityTest.CART;
import static dev.reknit.jdbc.shared.PartIdentityTest.cart;
import static dev.reknit.jdbc.shared.PartIdentityTest.line;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Cart;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A commit of another process is applied correctly if it changes an array together with a list, or the hash code of a
 * key. {@code here} and {@code there} are the same shared object in two processes.
 */
@Tag("integration")
class CopiedCollectionsTest {
    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    @Test
    void arrayThatChangesWithTheListOfALaterElement_causesOnlyOneReload() {
        Cart here = cart(one, CART, "ann");
        Cart there = cart(other, CART, "ann");
        here.add(FINAL_LIST, PLAIN, 0, 1);
        assertThat(here.lines(FINAL_LIST)).hasSize(1);
        there.add(FINAL_LIST, PLAIN, 1, 1);
        Runnable change = () -> {
            there.raiseLimit();
            there.raise(FINAL_LIST, line(there, FINAL_LIST, 1), "gift");
        };
        here.limits(new int[1]);
        there.atomically(change);

        int[] limits = {0};
        here.limits(limits);
        there.atomically(change);

        assertThat(here.raiseLimit()).isEqualTo(2);
        assertThat(limits).as("a reload would replace the array").containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mutable", "strings"})
    void rehashedKey_isFound_amongKeysOfAnotherClass(String others) {
        Class<?> type = WovenClasses.load("MixedKeys");
        Object here = one.call(() -> Checkpoints.get(type, others));
        Runnable there = (Runnable) other.call(() -> Checkpoints.get(type, others));
        ((Runnable) here).run();
        Checkpoints.checkpoint(here);

        for (int i = 0; i < 4; i++) {
            assertThat(((Supplier<?>) here).get()).isNotNull();
            there.run();
            assertThat(((BooleanSupplier) here).getAsBoolean()).isTrue();
        }
    }
}
