package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Teller;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Provokes the errors about the use of connections in a transaction, and then follows each of their remedies. */
@Timeout(60)
class TransactionAdviceTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final DataSource raw = newLedger();
    private Program program = new Program(disk.open(), raw);

    private interface Work {
        void run() throws SQLException;
    }

    private interface ConnectionWork {
        void run(Connection connection) throws SQLException;
    }

    @AfterEach
    void close() {
        program.close();
    }

    @Test
    void ddl_runsFirstOrOutside_andDeleteReplacesTruncate() {
        Program.run(raw, "create table scratch (id int)");
        assertAdvice(
                () -> atomically(() -> {
                    program.pay(100);
                    sql("truncate table scratch");
                }),
                "Run DDL before any other statement or outside of the transaction, and use delete instead of truncate");

        sql("create table outside (id int)");
        atomically(() -> {
            sql("create table early (id int)");
            program.pay(1);
            sql("delete from scratch");
        });

        assertBoth(1);
    }

    @Test
    void callThatWasRolledBack_succeedsWhenItIsCalledAgain() {
        atomically(() -> {
            inTransaction(connection -> {
                program.pay(100);
                connection.rollback();
            });
            assertAdvice(() -> program.enter(100), "Let the method end, and call it again");
        });

        program.pay(1);

        assertBoth(1);
    }

    @Test
    void secondDatabase_isWrittenAfterTheTransaction() {
        DataSource second = AtomicDataSource.of(newLedger());
        Runnable write = () -> Program.run(second, "insert into ledger values (7)");
        assertAdvice(
                () -> atomically(() -> {
                    program.pay(100);
                    write.run();
                }),
                "write to the second database after the transaction");

        program.pay(1);
        write.run();

        assertThat(Program.sum(second)).isEqualTo(7);
        assertBoth(1);
    }

    @Test
    void transactionThatIsNotEnded_isCommittedOrRolledBackBeforeItsConnectionIsClosed() {
        assertAdvice(
                () -> atomically(() -> inTransaction(connection -> program.pay(100))),
                "Call commit() or rollback() before close()");

        atomically(() -> inTransaction(connection -> {
            program.pay(100);
            connection.rollback();
        }));
        atomically(() -> inTransaction(connection -> {
            program.pay(1);
            connection.commit();
        }));

        assertBoth(1);
    }

    @Test
    void commitWithinAMethod_followsItInstead() {
        Teller teller = WovenClasses.make(Teller.class, "DurableTeller");
        inTransaction(connection -> {
            program.pay(1);
            teller.journaled(() -> assertAdvice(connection::commit, "End it after that has returned"));
            connection.commit();
        });

        assertBoth(1);
    }

    @Test
    void statementOfAnotherConnection_isPreparedWithinTheMethod() throws SQLException {
        String insert = "insert into ledger values (1)";
        try (Connection connection = program.database.getConnection();
                PreparedStatement early = connection.prepareStatement(insert)) {
            assertAdvice(
                    () -> atomically(() -> {
                        program.pay(100);
                        early.executeUpdate();
                    }),
                    "Prepare it within the method");

            atomically(() -> {
                program.pay(1);
                try (PreparedStatement within = connection.prepareStatement(insert)) {
                    program.till.deposit(within.executeUpdate());
                }
            });
        }

        assertBoth(2);
    }

    @Test
    void objectsOfASecondTransaction_areChangedInTheFirstOrAfterIt() {
        TransactionTemplate second = spring(program.database, TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        assertAdvice(
                () -> spring(program.database, TransactionDefinition.PROPAGATION_REQUIRED)
                        .executeWithoutResult(outer -> {
                            payBySpring(100);
                            second.executeWithoutResult(inner -> payBySpring(100));
                        }),
                "Change them in the first transaction, or after that");

        second.executeWithoutResult(first -> {
            payBySpring(1);
            payBySpring(2);
        });
        second.executeWithoutResult(next -> payBySpring(4));

        assertBoth(7);
    }

    @Test
    void springTransactionOnThePool_isWrappedOrSuspended() {
        TransactionTemplate plain = spring(raw, TransactionDefinition.PROPAGATION_REQUIRED);
        assertAdvice(
                () -> plain.executeWithoutResult(status -> program.pay(100)),
                "Wrap its data source with AtomicDataSource.of",
                "NOT_SUPPORTED");

        spring(program.database, TransactionDefinition.PROPAGATION_REQUIRED)
                .executeWithoutResult(status -> program.pay(1));
        plain.executeWithoutResult(status -> {
            spring(raw, TransactionDefinition.PROPAGATION_NOT_SUPPORTED).executeWithoutResult(none -> program.pay(2));
            status.setRollbackOnly();
        });

        assertBoth(3);
    }

    private static DataSource newLedger() {
        DataSource database = TestDatabase.emptyInMemory();
        Program.createLedger(database);
        return database;
    }

    private static TransactionTemplate spring(DataSource source, int propagation) {
        TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(source));
        template.setPropagationBehavior(propagation);
        return template;
    }

    private void payBySpring(long amount) {
        program.till.atomically(() -> {
            program.till.deposit(amount);
            new JdbcTemplate(program.database).update("insert into ledger values (?)", amount);
        });
    }

    private void sql(String statement) {
        Program.run(program.database, statement);
    }

    private void atomically(Work work) {
        program.till.atomically(() -> unchecked(work));
    }

    private void inTransaction(ConnectionWork work) {
        unchecked(() -> {
            try (Connection connection = program.database.getConnection()) {
                connection.setAutoCommit(false);
                work.run(connection);
            }
        });
    }

    private static void unchecked(Work work) {
        try {
            work.run();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void assertAdvice(ThrowingCallable mistake, String... advice) {
        var failure = assertThatThrownBy(mistake);
        for (String each : advice) {
            failure.hasStackTraceContaining(each);
        }
    }

    private void assertBoth(long amount) {
        assertThat(Program.sum(raw)).as("rows").isEqualTo(amount);
        disk.crash(0);
        program.vanish();
        program = new Program(disk.open(), raw);
        assertThat(program.till.balance()).as("object after a crash").isEqualTo(amount);
    }
}
