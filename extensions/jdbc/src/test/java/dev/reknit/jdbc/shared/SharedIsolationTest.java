package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Shared objects under PostgreSQL's savepoints and isolation levels. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class SharedIsolationTest {
    private static final String ROW = "insert into ledger values (1)";
    private static PostgresDatabase database;

    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        database = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        database.close();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private void connect(String isolation) {
        pool.setJdbcUrl(database.newSchemaUrl());
        pool.setMinimumIdle(0);
        pool.setTransactionIsolation(isolation);
        Program.createLedger(pool);
    }

    /**
     * PostgreSQL releases the row locks that were taken after a savepoint when it rolls back to it.
     *
     * @param isOfApplication whether the application sets the savepoint, instead of Reknit
     * @param isChanged whether another process changes the object after the rollback
     */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void objectThatIsChangedElsewhereAfterASavepointRollback_isNeverCommittedStale(
            boolean isOfApplication, boolean isChanged) {
        connect("TRANSACTION_READ_COMMITTED");
        try (SharedNode one = new SharedNode(pool);
                SharedNode other = new SharedNode(pool)) {
            DataSource source = one.call(() -> AtomicDataSource.of(pool));
            JdbcTemplate sql = new JdbcTemplate(source);
            TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(source));
            template.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            one.get("ann").add(1);
            Runnable failingCall = () -> one.get("bob").atomically(() -> {
                if (!isOfApplication) {
                    sql.queryForList("select 1"); // Reknit sets a savepoint.
                }
                one.get("ann").add(2);
                throw new ArithmeticException();
            });
            Runnable transaction = () -> one.call(() -> template.execute(status -> {
                sql.update(ROW);
                assertThatThrownBy(
                                isOfApplication
                                        ? () -> template.executeWithoutResult(nested -> failingCall.run())
                                        : failingCall::run)
                        .isInstanceOf(ArithmeticException.class);
                if (isChanged) {
                    other.start(() -> other.get("ann").add(4)).join();
                }
                one.get("ann")
                        .atomically(() -> sql.update(
                                "insert into ledger values (?)", one.get("ann").size()));
                return true;
            }));

            if (isChanged && !isOfApplication) {
                assertThatThrownBy(transaction::run).hasStackTraceContaining("has lost its row locks");
            } else {
                transaction.run();
            }
            assertThat(Program.sum(pool)).isEqualTo(!isChanged ? 2 : isOfApplication ? 3 : 0);
            assertThat(one.get("ann").size()).isEqualTo(isChanged ? 2 : 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TRANSACTION_REPEATABLE_READ", "TRANSACTION_SERIALIZABLE"})
    void poolAboveReadCommitted_servesContendedCallsOnNewObjects(String isolation) {
        connect(isolation);
        try (SharedNode one = new SharedNode(pool);
                SharedNode other = new SharedNode(pool)) {
            Stream.of(one, other).map(this::transfers).toList().forEach(CompletableFuture::join);
            assertThat(one.get("bob").add(0)).isEqualTo(12);
            assertThat(other.get("ann").add(0)).isEqualTo(-12);
            assertThat(Program.sum(pool)).isEqualTo(6);
        }
    }

    @Test
    void transactionInsideAnAtomicMethod_getsItsIsolationLevel() {
        connect("TRANSACTION_READ_COMMITTED");
        try (SharedNode node = new SharedNode(pool)) {
            DataSource source = node.call(() -> AtomicDataSource.of(pool));
            JdbcTemplate sql = new JdbcTemplate(source);
            TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(source));
            template.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);
            for (int i = 0; i < 2; i++) {
                node.transfer(
                        "ann",
                        "bob",
                        () -> template.executeWithoutResult(status -> {
                            sql.update(ROW);
                            assertThat(sql.queryForObject("show transaction_isolation", String.class))
                                    .isEqualTo("serializable");
                        }));
            }
            assertThat(node.get("bob").add(0)).isEqualTo(2).isEqualTo(Program.sum(pool));
        }
    }

    private CompletableFuture<Boolean> transfers(SharedNode node) {
        DataSource source = node.call(() -> AtomicDataSource.of(pool));
        return node.start(() -> {
            for (int i = 0; i < 3; i++) {
                node.transfer("ann", "bob", () -> {});
                node.transfer("ann", "bob", () -> Program.run(source, ROW));
            }
            return true;
        });
    }
}
