package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Teller;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Outbox;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Provokes the errors about the use of connections in a transaction, and then follows each of their remedies. */
class TransactionAdviceTest extends AdviceFixture {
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

    @Test
    void secondDatabase_isWrittenThroughAnOutbox() throws Exception {
        DataSource second = AtomicDataSource.of(newLedger());
        Outbox.Handler<String> handler = amount -> Program.run(second, "insert into ledger values (" + amount + ")");
        Wallet.Sender mailbox = (Wallet.Sender) WovenClasses.load("Mailbox")
                .getConstructor(String.class, Outbox.Handler.class)
                .newInstance("second", handler);
        assertAdvice(
                () -> atomically(() -> {
                    program.pay(100);
                    Program.run(second, "insert into ledger values (100)");
                }),
                "or through an Outbox");

        atomically(() -> {
            program.pay(1);
            mailbox.send("7");
        });
        Instance.await(() -> mailbox.pending() == 0);

        assertThat(Program.sum(second)).isEqualTo(7);
        assertBoth(1);
    }

    @Test
    void poolAroundTheDataSource_isMovedWithinIt() {
        try (HikariDataSource around = pool(program.database, 1)) {
            assertAdvice(() -> payAndWriteOnAnotherThread(around), "A pool has to be within the AtomicDataSource");
        }

        try (HikariDataSource within = pool(raw, 2)) {
            restart(within);
            payAndWriteOnAnotherThread(program.database);
            assertKept(21, 1);
        }
    }

    private void payAndWriteOnAnotherThread(DataSource source) {
        atomically(() -> {
            Program.run(source, "insert into ledger values (1)");
            program.till.deposit(1);
            onAnotherThread(() -> Program.run(source, "insert into ledger values (20)"));
        });
    }

    @Test
    void commitOnAnotherThread_isRepeatedOnTheThreadOfTheObjects() {
        inTransaction(connection -> {
            program.pay(1);
            assertAdvice(() -> onAnotherThread(connection::commit), "only the thread that has changed them can end it");
            connection.commit();
        });

        assertBoth(1);
    }

    @Test
    void springTransactionWithoutAConnection_isBegunAgain() {
        TransactionTemplate lazy = spring(new LazyConnectionDataSourceProxy(program.database));
        lazy.executeWithoutResult(status -> program.pay(1));
        wire.exhaust(1);
        assertAdvice(
                () -> lazy.executeWithoutResult(status -> program.pay(100)),
                "the surrounding transaction got no connection",
                "Roll it back, and begin again");

        lazy.executeWithoutResult(status -> program.pay(2));

        assertBoth(3);
    }

    @Test
    void poolThatCannotReportATransaction_isAskedAgain() {
        try (HikariDataSource pool = pool(raw, 2)) {
            pool.setAutoCommit(false);
            Wire exhaustible = new Wire(pool);
            restart(exhaustible);
            program.enter(100); // Not committed, as on a connection that a manager has enlisted.
            exhaustible.exhaust(1);
            assertAdvice(() -> program.pay(100), "End the transaction, and try again");

            program.pay(1);

            assertBoth(1);
        }
    }

    @Test
    void hiddenRollback_isSentAsItsOwnStatement_orReplacedByARollbackOfEverything() {
        assertAdvice(
                () -> payAfterASavepoint(connection -> sql("delete from ledger; rollback to savepoint s")),
                "Send each savepoint and each rollback to it as a statement of its own",
                "throw an exception or call Connection.rollback()");

        payAfterASavepoint(connection -> {
            sql("delete from ledger");
            sql("rollback to savepoint s");
        });
        payAfterASavepoint(Connection::rollback);
        assertThatThrownBy(() -> atomically(() -> {
                    program.pay(100);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);

        assertBoth(1);
    }

    private void payAfterASavepoint(ConnectionWork undo) {
        inTransaction(connection -> {
            program.pay(1);
            sql("savepoint s");
            program.pay(100);
            undo.run(connection);
            connection.commit();
        });
    }

    @Test
    void tooManySavepoints_areSetByTheConnection_orSpreadOverTransactions() {
        assertAdvice(
                () -> depositAndUndoByText(300),
                "Set savepoints with Connection.setSavepoint and release them, or use shorter transactions");

        inTransaction(connection -> {
            depositWithoutRows(connection, 300);
            Savepoint savepoint = connection.setSavepoint();
            depositWithoutRows(connection, 1);
            connection.rollback(savepoint);
            connection.releaseSavepoint(savepoint);
            connection.commit();
        });
        depositAndUndoByText(150);
        depositAndUndoByText(150);

        assertKept(0, 600);
    }

    /** Commits {@code kept} deposits, after rolling back one more to a savepoint that is set by SQL text. */
    private void depositAndUndoByText(int kept) {
        inTransaction(connection -> {
            depositWithoutRows(connection, kept);
            Program.run(connection, "savepoint s");
            depositWithoutRows(connection, 1);
            Program.run(connection, "rollback to savepoint s");
            connection.commit();
        });
    }

    private void depositWithoutRows(Connection connection, int times) throws SQLException {
        for (int i = 0; i < times; i++) {
            atomically(() -> program.till.deposit(1));
            try (Statement statement = connection.createStatement()) {
                statement.executeUpdate("delete from ledger where amount < 0");
            }
        }
    }

    private static HikariDataSource pool(DataSource target, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(target);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    private void payBySpring(long amount) {
        program.till.atomically(() -> {
            program.till.deposit(amount);
            new JdbcTemplate(program.database).update("insert into ledger values (?)", amount);
        });
    }
}
