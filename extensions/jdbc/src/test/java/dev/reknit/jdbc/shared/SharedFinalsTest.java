package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Numbered;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.StoreCode;
import java.lang.ref.WeakReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code recoverFinals}, all processes have the final values of the process that saved an object first.
 *
 * <p>Each construction of an invoice takes the next number for its final fields. The expected descriptions repeat that
 * number, so "2 [I-2] ..." means that the values of the second construction have prevailed.
 */
@Timeout(300)
@Tag("integration")
public class SharedFinalsTest {
    private final DataSource database = newDatabase();
    private final SharedNode one = new SharedNode(database);
    private final SharedNode other = new SharedNode(database);
    private Class<?> type = WovenClasses.load("Invoice");

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private Numbered invoice(SharedNode node) {
        return (Numbered) node.call(() -> Checkpoints.get(type, "a"));
    }

    private void assertEverywhere(String expected) {
        try (SharedNode fresh = new SharedNode(database)) {
            for (SharedNode each : new SharedNode[] {one, other, fresh}) {
                assertThat(invoice(each).describe()).isEqualTo(expected);
                // The length of that array differs in each construction.
                assertThat(each.warnings())
                        .isEqualTo(each.events.withCode(StoreCode.RECOVERY_FINAL_OBJECT_REPLACED))
                        .allMatch(event -> event.toString().contains("Invoice.counts"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invoice", "Invoice$Replayed"})
    void objectThatTwoProcessesHaveConstructed_getsTheValuesOfTheFirstCommit(String name) {
        type = WovenClasses.load(name);
        Numbered here = invoice(one);
        Numbered there = invoice(other);
        there.add("a");
        here.add("b");
        there.add("c");
        assertEverywhere("2 [I-2] 2 3/2 [a2, b2, c2]");
        Checkpoints.checkpoint(there);
        here.add("d");
        assertEverywhere("2 [I-2] 2 4/2 [a2, b2, c2, d2]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invoice", "Invoice$Replayed"})
    void rollback_keepsTheSavedValues(String name) {
        type = WovenClasses.load(name);
        invoice(other).add("a");
        Numbered here = invoice(one);
        assertThatThrownBy(() -> here.atomically(() -> {
                    here.add("failed");
                    throw new IllegalStateException();
                }))
                .isInstanceOf(IllegalStateException.class);
        rejectCommit(here);
        here.add("b");
        assertEverywhere("1 [I-1] 1 2/1 [a1, b1]");
    }

    private static void rejectCommit(Numbered invoice) {
        assertThatThrownBy(() -> invoice.atomically(() -> {
                    invoice.add("rejected");
                    AtomicUnit.current().setRollbackOnly("the test rejects it");
                }))
                .isInstanceOf(RefusedCallException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Invoice", "Invoice$Replayed"})
    void rollbackOfTheFirstCall_keepsTheConstructedValues(String name) {
        type = WovenClasses.load(name);
        Numbered here = invoice(one);
        rejectCommit(here);
        here.add("a");
        assertEverywhere("1 [I-1] 1 1/1 [a1]");
    }

    @Test
    void objectThatIsRemovedAndCreatedElsewhere_getsTheNewValues() {
        Numbered here = invoice(one);
        here.add("a");
        other.call(() -> Checkpoints.remove(type, "a"));
        invoice(other).add("b");
        here.add("c");
        assertEverywhere("2 [I-2] 2 2/2 [b2, c2]");
    }

    @Test
    void evictedObject_getsTheSavedValues() {
        one.set("cacheBytes", "0");
        invoice(one).add("a");
        WeakReference<Numbered> evicted = new WeakReference<>(invoice(one));
        Instance.await(() -> {
            System.gc();
            return evicted.refersTo(null);
        });
        invoice(one).add("b");
        assertEverywhere("1 [I-1] 1 2/1 [a1, b1]");
    }

    @Test
    void afterAReload_onlyAChangeToAPartThatItHasDroppedIsReportedAsLost() {
        Numbered here = invoice(one);
        here.add("removed");
        here.add("replaced");
        Runnable editRemoved = here.editor();
        here.removeFirst();
        Runnable editReplaced = here.editor();
        invoice(other).removeFirst();
        invoice(other).add("a");
        Checkpoints.checkpoint(invoice(other));
        here.add("b");

        try (Environment.Binding bound = one.environment.bind()) {
            editRemoved.run();
            assertEverywhere("1 [I-1] 1 4/1 [a1, b1]");
            editReplaced.run();
        }
        assertThat(one.events.withCode(StoreCode.CHANGE_AFTER_COLLECTION)).hasSize(1);
    }
}
