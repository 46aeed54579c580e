package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Shared objects commit and roll back with the rows of the application's transaction. A transfer changes two wallets
 * atomically, and runs a task that may insert a row.
 */
@Timeout(120)
@Tag("integration")
public class SharedTransactionsTest {
    private static final String ROW = "insert into ledger values (1)";

    private final DataSource database = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();

    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    @BeforeEach
    void createLedger() {
        Program.createLedger(database);
    }

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    private static DataSource atomic(SharedNode node, DataSource target) {
        return node.call(() -> AtomicDataSource.of(target));
    }

    private static void inTransaction(
            SharedNode node, DataSource source, Consumer<TransactionTemplate> setUp, Runnable body) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(source));
        setUp.accept(template);
        node.call(() -> template.execute(status -> {
            body.run();
            return true;
        }));
    }

    private static void inTransaction(SharedNode node, DataSource source, Runnable body) {
        inTransaction(node, source, template -> {}, body);
    }

    private void assertTransfers(int count) {
        for (SharedNode each : List.of(one, other)) {
            assertThat(each.get("ann").size()).isEqualTo(count);
            assertThat(each.get("bob").amounts()).hasSize(count);
        }
    }

    @Test
    void transfersInOppositeDirections_commitWithTheirRows() {
        Stream.of(transfers(one, "ann", "bob"), transfers(other, "bob", "ann"))
                .toList()
                .forEach(CompletableFuture::join);
        assertTransfers(10);
        assertThat(one.get("bob").add(0)).isZero();
        assertThat(Program.sum(database)).isEqualTo(10);
    }

    private CompletableFuture<Boolean> transfers(SharedNode node, String from, String to) {
        DataSource source = atomic(node, database);
        return node.start(() -> {
            for (int i = 0; i < 5; i++) {
                node.transfer(from, to, () -> Program.run(source, ROW));
            }
            return true;
        });
    }

    @Test
    void transferWithARow_usesOnlyTheConnectionOfTheApplication() {
        DataSource source = atomic(one, database);
        one.transfer("ann", "bob", () -> Program.run(source, ROW));
        int before = one.wire.messages();
        one.transfer("ann", "bob", () -> Program.run(source, ROW));
        one.transfer("ann", "bob", () -> {});
        assertThat(one.wire.messages() - before).isEqualTo(statementsBeforeLocks(4));
        assertTransfers(3);
        assertThat(one.warnings()).isEmpty();
    }

    /** Returns the statements that the store's own connection needs for some locks of existing rows. */
    protected int statementsBeforeLocks(int locks) {
        return 0;
    }

    @Test
    void surroundingTransaction_decidesForTheObjects() {
        DataSource source = atomic(one, database);
        inTransaction(one, source, () -> one.transfer("ann", "bob", () -> {}));
        assertThatThrownBy(() -> inTransaction(one, source, () -> {
                    new JdbcTemplate(source).update(ROW);
                    one.transfer("ann", "bob", () -> {});
                    assertThat(other.start(() -> other.get("ann").size()).join())
                            .isOne();
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertTransfers(1);
        assertThat(Program.sum(database)).isZero();
    }

    @Test
    void readOnlyTransaction_leavesTheObjectsToTheStore() {
        DataSource source = atomic(one, database);
        inTransaction(one, source, template -> template.setReadOnly(true), () -> one.transfer("ann", "bob", () -> {}));
        assertTransfers(1);
    }

    @Test
    void objectsThatAreNewerThanTheSnapshot_commitWithTheTransaction() {
        DataSource source = atomic(one, database);
        one.store();
        inTransaction(
                one,
                source,
                template -> template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ),
                () -> {
                    new JdbcTemplate(source).update(ROW);
                    assertThat(new JdbcTemplate(source).queryForList("select id from reknit_object"))
                            .isEmpty();
                    one.transfer("ann", "bob", () -> {});
                });
        assertTransfers(1);
        assertThat(Program.sum(database)).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void processThatEndsAtAnyStatement_leavesRowsAndObjectsInAgreement(boolean isOtherDatabase) {
        DataSource rows = isOtherDatabase ? TestDatabase.emptyInMemory() : database;
        Program.createLedger(rows);
        atomic(other, rows);
        other.transfer("ann", "bob", () -> {});
        AtomicBoolean ended = new AtomicBoolean(true);
        for (int step = 1; ended.getAndSet(false); step++) {
            try (SharedNode node = new SharedNode(database).pause()) {
                node.environment.configuration().set("reknit.jdbc.commitTimeout", "1s");
                Wire wire = new Wire(rows);
                DataSource source = atomic(node, wire);
                node.transfer("ann", "bob", () -> Program.run(source, ROW));
                long before = Program.sum(rows);
                wire.endAt(wire.messages() + (step + 1) / 2, step % 2 == 0, () -> ended.set(true));
                try {
                    node.transfer("ann", "bob", () -> Program.run(source, ROW));
                    assertThat(Program.sum(rows)).isEqualTo(before + 1);
                } catch (StoreException | IllegalStateException expected) {
                    assertThat(ended).as("%s", expected).isTrue();
                }
                assertThat(other.get("ann").size()).as("step %d", step).isEqualTo(1 + (int) Program.sum(rows));
                assertThat(other.get("bob").amounts()).as("step %d", step).hasSize(1 + (int) Program.sum(rows));
                wire.setDown(false);
                assertThat(node.get("ann").amounts()).isEqualTo(other.get("ann").amounts());
            }
        }
    }

    /** The outcome is looked up only after the other process has committed again, so the version does not tell it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void commitWithoutAnswer_isResolvedByTheJournal_afterLaterCommits(boolean hasCommitted) {
        Wire wire = new Wire(database);
        DataSource source = atomic(one, wire);
        Runnable transfer = () -> one.transfer("ann", "bob", () -> Program.run(source, ROW));
        transfer.run();
        transfer.run();
        transfer.run();
        wire.beforeCommit(() -> wire.cutAt(wire.messages(), hasCommitted));
        one.wire.before(
                one.wire.messages() + 1 + statementsBeforeLocks(2),
                () -> other.start(() -> {
                            other.transfer("ann", "bob", () -> {});
                            return true;
                        })
                        .join());

        if (hasCommitted) {
            transfer.run();
        } else {
            assertThatThrownBy(transfer::run).isInstanceOf(StoreException.class).hasMessageContaining("rolled back");
        }
        assertTransfers(hasCommitted ? 5 : 4);
        assertThat(Program.sum(database)).isEqualTo(hasCommitted ? 4 : 3);
    }

    @Test
    void decisionsOfTransfersWithAnotherDatabase_areDeleted() {
        DataSource rows = TestDatabase.emptyInMemory();
        Program.createLedger(rows);
        DataSource source = atomic(one, rows);
        for (int i = 0; i < 160; i++) {
            one.transfer("ann", "bob", () -> Program.run(source, ROW));
        }
        assertThat(new JdbcTemplate(rows).queryForObject("select count(*) from reknit_decision", Integer.class))
                .isLessThan(110);
    }

    /** The first two keys have the same hash code, on which the order of locking is based. */
    @Test
    void transfersOfManyThreads_areNeverRejectedAsADeadlock() {
        List<String> keys = List.of("Aa", "BB", "ann");
        DataSource here = atomic(one, database);
        DataSource there = atomic(other, database);
        IntStream.range(0, 6)
                .mapToObj(thread -> (thread < 4 ? one : other).start(() -> {
                    for (int i = 0; i < 15; i++) {
                        String from = keys.get((thread + i) % 3);
                        String to = keys.get((thread + i + 1 + thread % 2) % 3);
                        (thread < 4 ? one : other)
                                .transfer(from, to, () -> Program.run(thread < 4 ? here : there, ROW));
                    }
                    return true;
                }))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(Program.sum(database)).isEqualTo(90);
        assertThat(keys.stream().mapToInt(key -> other.get(key).size()).sum()).isEqualTo(180);
    }
}
