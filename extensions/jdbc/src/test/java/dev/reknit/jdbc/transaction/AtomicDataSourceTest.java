package dev.reknit.jdbc.transaction;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.Durability;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.Retry;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.ConnectionPoolDataSource;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHandle;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Rows and durable objects that change together in ordinary applications.
 *
 * <p>The program adds amounts to a table, the ledger, and to a durable object, the till. Both must have the same total,
 * also after a crash. The ledger rejects amounts of 1000 or more. The {@code wire} counts the messages to the database,
 * and can cut the connection at one of them.
 */
@Timeout(60)
public class AtomicDataSourceTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final DataSource raw = newDatabase();
    private final Wire wire = new Wire(raw);
    private Program program = begin();

    /** Creates an empty database. */
    protected DataSource newDatabase() {
        return TestDatabase.emptyInMemory();
    }

    private Program begin() {
        Program.createLedger(raw);
        return new Program(disk.open(), wire);
    }

    @AfterEach
    void end() {
        program.close();
    }

    private void assertBoth(long amount) {
        assertThat(Program.sum(raw)).as("rows").isEqualTo(amount);
        assertThat(program.till.balance()).as("object").isEqualTo(amount);
        disk.crash(0);
        program.vanish();
        program = begin();
        assertThat(program.till.balance()).as("object after a crash").isEqualTo(amount);
    }

    private void pay(long amount) {
        program.till.deposit(amount);
        program.enter(amount);
    }

    private static IllegalStateException failure() {
        return new IllegalStateException("as it was meant");
    }

    // ---- an atomic method, and no transaction

    @Test
    void methodThatReturns_commitsRowsAndObjects() {
        program.till.atomically(() -> {
            pay(3);
            pay(4);
            assertThat(Program.sum(program.database)).isEqualTo(7);
            assertThat(Program.sum(raw)).isZero();
        });
        assertBoth(7);
    }

    @Test
    void methodThatThrows_rollsBackBoth() {
        assertThatThrownBy(() -> program.till.atomically(() -> {
                    pay(3);
                    throw failure();
                }))
                .hasMessage("as it was meant");
        program.till.atomically(() -> pay(1));
        assertBoth(1);
    }

    @Test
    void rowThatTheDatabaseRejects_rollsTheObjectBack() {
        assertThatThrownBy(() -> program.till.atomically(() -> pay(1000))).hasStackTraceContaining("constraint");
        assertBoth(0);
    }

    @Test
    void onlyRowsOrOnlyObjects_areCommitted() {
        program.till.atomically(() -> program.enter(3));
        program.till.atomically(() -> {
            program.till.deposit(3);
            assertThat(Program.sum(program.database)).isEqualTo(3);
        });
        assertBoth(3);
    }

    // ---- a transaction within an atomic method

    @Test
    void innerTransaction_commitsWithTheMethod() {
        assertThatThrownBy(() -> program.till.atomically(() -> {
                    inTransaction(() -> pay(3), true);
                    throw failure();
                }))
                .hasMessage("as it was meant");
        program.till.atomically(() -> {
            inTransaction(() -> pay(3), true);
            program.till.deposit(1);
            inTransaction(() -> program.enter(1), true);
            assertThat(Program.sum(raw)).isZero();
        });
        assertBoth(4);
    }

    @Test
    void innerTransactionRollsBack_rollsTheMethodBack() {
        program.till.atomically(() -> inTransaction(() -> pay(3), false));
        program.till.atomically(() -> {
            inTransaction(() -> pay(3), false);
            assertThatThrownBy(() -> program.enter(1)).hasMessageContaining("was rolled back");
        });
        assertBoth(0);
    }

    private void inTransaction(Runnable body, boolean kept) {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            body.run();
            Program.run(connection, "insert into ledger values (0)");
            if (kept) {
                connection.commit();
            } else {
                connection.rollback();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    // ---- atomic methods within a transaction

    @Test
    void surroundingTransaction_decidesTheOutcome() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            program.till.atomically(() -> program.till.deposit(3));
            assertThat(program.till.balance()).isEqualTo(3);
            connection.rollback();
            assertThat(program.till.balance()).isZero();
            Program.run(connection, "insert into ledger values (4)");
            program.till.atomically(() -> program.till.deposit(3));
            program.till.atomically(() -> program.till.deposit(1));
            connection.commit();
            program.till.atomically(() -> program.till.deposit(5));
            Program.run(connection, "insert into ledger values (5)");
        } // not committed
        assertBoth(4);
    }

    @Test
    void uncommittedTransactionThatOnlyReads_commitsTheObjects() throws Exception {
        program.till.atomically(() -> program.enter(3));
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            try (PreparedStatement select = connection.prepareStatement("select amount from ledger");
                    ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    long amount = rows.getLong(1);
                    program.till.atomically(() -> program.till.deposit(amount));
                }
            }
        }
        assertBoth(3);
    }

    @Test
    void objectsStayLocked_untilTheTransactionEnds() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            program.till.atomically(() -> program.till.deposit(3));
            CompletableFuture<Void> other = CompletableFuture.runAsync(() -> {
                try (var here = program.environment.bind()) {
                    program.till.atomically(() -> program.till.deposit(1));
                }
            });
            assertThatThrownBy(() -> other.get(100, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
            connection.rollback();
            other.get(1, TimeUnit.MINUTES);
        }
        Program.run(raw, "insert into ledger values (1)");
        assertBoth(1);
    }

    @Test
    void methodThatFailsWithoutRows_isRolledBackAlone() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            Program.run(connection, "insert into ledger values (3)");
            program.till.atomically(() -> program.till.deposit(3));
            assertThatThrownBy(() -> program.till.atomically(() -> {
                        program.till.deposit(5);
                        throw failure();
                    }))
                    .hasMessage("as it was meant");
            connection.commit();
        }
        assertBoth(3);
    }

    @Test
    void methodThatFailsWithRows_leavesBothToTheTransaction_whichRejectsFurtherAtomicCalls() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> program.till.atomically(() -> {
                        pay(5);
                        throw failure();
                    }))
                    .hasMessage("as it was meant");
            assertThatThrownBy(() -> program.till.atomically(() -> pay(5)))
                    .hasMessageContaining("has failed in this transaction")
                    .hasMessageContaining("@Retry");
            connection.commit();
        }
        assertBoth(5);
    }

    // ---- Spring

    private TransactionTemplate spring() {
        PlatformTransactionManager manager = new DataSourceTransactionManager(program.database);
        return new TransactionTemplate(manager);
    }

    private void payBySpring(long amount) {
        program.till.deposit(amount);
        new JdbcTemplate(program.database).update("insert into ledger values (?)", amount);
    }

    @Test
    void surroundingSpringTransaction_decidesTheOutcome() {
        spring().executeWithoutResult(status -> {
            program.till.atomically(() -> payBySpring(3));
            new JdbcTemplate(program.database).update("insert into ledger values (4)");
            program.till.atomically(() -> program.till.deposit(4));
            assertThat(Program.sum(raw)).isZero();
        });
        assertThatThrownBy(() -> spring().executeWithoutResult(status -> {
                    program.till.atomically(() -> payBySpring(3));
                    throw failure();
                }))
                .hasMessage("as it was meant");
        spring().executeWithoutResult(status -> {
            program.till.atomically(() -> payBySpring(5));
            status.setRollbackOnly();
        });
        assertBoth(7);
    }

    /** As with a checked exception, for which {@code @Transactional} commits. */
    @Test
    void springTransactionThatCommitsDespiteAnException_commitsBoth() {
        spring().executeWithoutResult(
                        status -> assertThatThrownBy(() -> program.till.atomicallyOrThrow(() -> payBySpring(3)))
                                .hasMessage("checked"));
        assertBoth(3);
    }

    /** Like the transactions of object-relational mappers, which acquire their connection lazily. */
    @Test
    void springTransactionWithoutAConnection_acquiresOne() throws Exception {
        List<Connection> taken = new ArrayList<>();
        ConnectionHandle later = () -> {
            try {
                if (taken.isEmpty()) {
                    taken.add(program.database.getConnection());
                    taken.get(0).setAutoCommit(false);
                }
                return taken.get(0);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        };
        TransactionSynchronizationManager.bindResource(program.database, new ConnectionHolder(later));
        try {
            program.till.atomically(() -> program.till.deposit(3));
            taken.get(0).rollback();
            taken.get(0).close();
        } finally {
            TransactionSynchronizationManager.unbindResource(program.database);
        }
        assertBoth(0);
    }

    @Test
    void innerSpringTransaction_commitsWithTheMethod() {
        program.till.atomically(() -> {
            spring().executeWithoutResult(status -> payBySpring(3));
            spring().executeWithoutResult(status -> payBySpring(1));
            assertThat(Program.sum(raw)).isZero();
        });
        assertThatThrownBy(() -> program.till.atomically(() -> {
                    spring().executeWithoutResult(status -> payBySpring(3));
                    throw failure();
                }))
                .hasMessage("as it was meant");
        assertBoth(4);
    }

    /** Pays 1 in a Spring transaction, and then runs the body in an inner one, which rolls back unless {@code kept}. */
    private void within(int propagation, boolean kept, Runnable body) {
        TransactionTemplate inner = spring();
        inner.setPropagationBehavior(propagation);
        spring().executeWithoutResult(outer -> {
            program.till.atomically(() -> payBySpring(1));
            inner.executeWithoutResult(status -> {
                body.run();
                if (!kept) {
                    status.setRollbackOnly();
                }
            });
        });
    }

    @Test
    void retryWithinAFailedTransaction_isRejected_andRetryAroundItCommitsOnce() {
        Guard retry = Guard.of("payment", policy(Retry.class).with(Retry::maxRetries, 1));
        AtomicInteger attempts = new AtomicInteger();
        Runnable failingOnce = () -> program.till.atomically(() -> {
            payBySpring(3);
            if (attempts.getAndIncrement() == 0) {
                throw failure();
            }
        });
        assertThatThrownBy(() -> spring().executeWithoutResult(status -> retry.run(failingOnce::run)))
                .hasMessageContaining("Roll it back and begin again: @Retry belongs on the method that begins it");

        attempts.set(0);
        retry.run(() -> spring().executeWithoutResult(status -> failingOnce.run()));

        assertThat(attempts).hasValue(2);
        assertBoth(3);
    }

    @Test
    void savepointsAndSecondTransactions_keepRowsAndObjectsConsistent() {
        Runnable both = () -> program.till.atomically(() -> payBySpring(10));
        Runnable rows = () -> new JdbcTemplate(program.database).update("insert into ledger values (0)");
        within(TransactionDefinition.PROPAGATION_NESTED, true, both);
        within(TransactionDefinition.PROPAGATION_NESTED, false, rows);
        within(TransactionDefinition.PROPAGATION_NESTED, false, both);
        for (boolean kept : new boolean[] {true, false}) {
            within(TransactionDefinition.PROPAGATION_REQUIRES_NEW, kept, rows);
            assertThatThrownBy(() -> within(TransactionDefinition.PROPAGATION_REQUIRES_NEW, kept, both))
                    .hasStackTraceContaining("cannot commit apart");
        }
        assertBoth(15);
    }

    @Test
    void savepointsInSqlText_keepRowsAndObjectsConsistent() {
        JdbcTemplate sql = new JdbcTemplate(program.database);
        spring().executeWithoutResult(status -> {
            program.till.atomically(() -> payBySpring(3));
            sql.execute("savepoint Later");
            sql.update("insert into ledger values (100)");
            sql.execute("/* only rows */ ROLLBACK TO SAVEPOINT later");
            sql.queryForList("select 'text; rollback'");
        });
        for (String rollback : List.of("rollback to savepoint early", "rollback")) {
            spring().executeWithoutResult(status -> {
                sql.execute("savepoint early");
                program.till.atomically(() -> payBySpring(10));
                sql.execute(rollback);
            });
        }
        assertBoth(3);
    }

    @Test
    void decisionRows_areEventuallyDeleted() {
        for (int i = 0; i < 160; i++) {
            program.pay(1);
        }
        assertThat(new JdbcTemplate(raw).queryForObject("select count(*) from reknit_decision", int.class))
                .isBetween(1, 101);
        assertBoth(160);
    }

    @Test
    void innerReadOnlyTransaction_leavesTheRestWritable() {
        TransactionTemplate finding = spring();
        finding.setReadOnly(true);
        program.till.atomically(() -> {
            finding.executeWithoutResult(
                    status -> new JdbcTemplate(program.database).queryForList("select * from ledger"));
            payBySpring(1);
        });
        assertBoth(1);
    }

    @Test
    void lockWithinATransaction_isHeldToItsEnd() throws Exception {
        Runnable twice = () -> {
            program.locked(() -> {});
            program.locked(() -> {});
            assertThat(program.isLocked()).isTrue();
        };
        program.till.atomically(twice);
        assertThat(program.isLocked()).isFalse();
        new TransactionTemplate(new DataSourceTransactionManager(raw)).executeWithoutResult(status -> twice.run());
        assertThat(program.isLocked()).isFalse();
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            for (Runnable then : List.<Runnable>of(() -> {}, () -> program.pay(1))) {
                Program.run(connection, "insert into ledger values (0)");
                twice.run();
                then.run();
                connection.commit();
                program.locked(() -> {});
                assertThat(program.isLocked()).isFalse();
            }
        }
        assertThat(Lease.isAnyHeld()).isFalse();
    }

    @Test
    void uncommittedTransactionThatWroteBeforeTheMethod_rollsBackBoth() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            Program.run(connection, "insert into ledger values (3)");
            program.till.atomically(() -> program.till.deposit(3));
        }
        assertBoth(0);
    }

    // ---- failures

    @Test
    void methodInATransactionWhoseConnectionBroke_doesNotCommitAlone() throws Exception {
        try (Connection connection = program.database.getConnection()) {
            connection.setAutoCommit(false);
            wire.cutAt(wire.messages() + 1, false);
            assertThatThrownBy(() -> Program.run(connection, "select 1")).isInstanceOf(SQLException.class);
            assertThatThrownBy(() -> program.pay(1)).hasMessageContaining("cannot join the surrounding transaction");
        }
        inTransaction(() -> program.pay(2), true);
        assertBoth(2);
    }

    @Test
    void storeOnAnExhaustedPool_keepsWorking() {
        try (Store store = JdbcStore.open(program.database, "shop", FolderStoreSettings.DEFAULTS)) {
            wire.exhaust(Integer.MAX_VALUE);
            assertThat(store.append(1, buffer -> {}, Durability.SYNC)).isPositive();
        }
    }

    @Test
    void lostLock_blocksTheCommitOfRows_butNotTheRecordingOfACommit() {
        Guard locked = Guard.of("report", policy(Locked.class).with(Locked::value, "report"));
        Runnable lose = () -> {
            assertThat(Lease.lost((name, token) -> token + 1)).isNotNull();
            assertThat(Thread.interrupted()).isTrue();
        };
        assertThatThrownBy(() -> locked.run(() -> program.till.atomically(() -> {
                    program.enter(5);
                    lose.run();
                })))
                .hasStackTraceContaining("was rolled back, because it has lost its lock");
        wire.beforeCommit(lose);
        assertThatThrownBy(() -> locked.run(() -> program.pay(1)))
                .isInstanceOf(LockedException.class)
                .hasNoCause();
        program.pay(2);
        program.till.deposit(0);
        assertBoth(3);
        assertThat(program.events.of(AtomicEvent.Settled.class)).isEmpty();
    }

    @Test
    void unansweredCommitOfRowsOnly_isNotReportedAsFailed() {
        program.pay(1);
        wire.beforeCommit(() -> wire.cutAt(wire.messages(), true));
        assertThatThrownBy(() -> program.till.atomically(() -> program.enter(1)))
                .hasMessageContaining("is unknown");
        assertThat(Program.sum(raw)).isEqualTo(2);
    }

    @Test
    void connectionThatBreaksAtTheCommit_leavesNothingInDoubt() {
        program.till.atomically(() -> pay(1));
        int before = wire.messages();
        program.till.atomically(() -> pay(1));
        int each = wire.messages() - before;
        wire.cutAt(wire.messages() + each, false);
        assertThatThrownBy(() -> program.till.atomically(() -> pay(1)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("was rolled back");
        program.till.atomically(() -> pay(1));
        wire.cutAt(wire.messages() + each, true);
        program.till.atomically(() -> pay(1));
        program.till.atomically(() -> pay(1));
        assertBoth(5);
    }

    /** The pool has only this connection. */
    @Test
    void oneConnection_isEnough() {
        assumeTrue(raw instanceof ConnectionPoolDataSource);
        JdbcConnectionPool pool = JdbcConnectionPool.create((ConnectionPoolDataSource) raw);
        pool.setMaxConnections(1);
        pool.setLoginTimeout(1);
        program.close();
        program = new Program(disk.open(), pool);
        program.till.atomically(() -> {
            pay(1);
            pay(1);
        });
        spring().executeWithoutResult(status -> {
            program.till.atomically(() -> payBySpring(1));
            payBySpring(1);
        });
        assertThat(program.till.balance()).isEqualTo(4);
        assertThat(Program.sum(raw)).isEqualTo(4);
        pool.dispose();
    }

    @Test
    void poolAroundTheAtomicDataSource_isRejected() throws Exception {
        try (Connection shared = program.database.getConnection()) {
            program.till.atomically(() -> {
                try {
                    Program.run(shared, "insert into ledger values (1)");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
                program.till.deposit(1);
                assertThatThrownBy(() -> CompletableFuture.runAsync(() -> {
                                    try {
                                        Program.run(shared, "insert into ledger values (5)");
                                    } catch (SQLException e) {
                                        throw new IllegalStateException(e);
                                    }
                                })
                                .join())
                        .hasMessageContaining("A pool has to be within the AtomicDataSource");
            });
        }
        assertBoth(1);
    }

    @Test
    void databaseLostDuringTheDecision_leavesATransactionInDoubt_whichTheNextRunResolves() {
        program.till.atomically(() -> pay(1));
        int before = wire.messages();
        program.till.atomically(() -> pay(1));
        int each = wire.messages() - before;
        wire.endAt(wire.messages() + each); // the commit
        assertThatThrownBy(() -> program.till.atomically(() -> pay(1)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("The outcome of DurableTill.atomically(Runnable) is unknown");
        assertThatThrownBy(() -> program.till.deposit(1)).hasMessageContaining("it is not known whether");
        disk.crash(0);
        program.vanish();
        assertThatThrownBy(this::begin).hasStackTraceContaining("Cannot look up");
        disk.crash(0);
        wire.setDown(false);
        program = begin();
        assertBoth(2);
    }
}
