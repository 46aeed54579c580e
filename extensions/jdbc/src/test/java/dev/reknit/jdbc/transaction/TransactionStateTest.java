package dev.reknit.jdbc.transaction;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.LockedException;
import dev.reknit.OutcomeUnknownException;
import dev.reknit.RefusedCallException;
import dev.reknit.Retry;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.AtomicEvent;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Transactions whose state the SQL text does not show, on real pools and with several databases.
 *
 * <p>The program adds amounts to a table, the ledger, and to a durable object, the till. Both must have the same total,
 * also after a crash. A query can insert a row here, so the text of a statement does not show whether it writes.
 */
@Timeout(60)
abstract class TransactionStateTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private final List<HikariDataSource> pools = new ArrayList<>();
    private String url;
    private Program program;
    private JdbcTemplate sql;
    private TransactionTemplate spring;

    /** Creates an empty database. */
    protected abstract String newUrl();

    private String newLedger() {
        String created = newUrl();
        DataSource direct = new DriverManagerDataSource(created);
        Program.createLedger(direct);
        if (created.startsWith("jdbc:postgresql")) {
            Program.run(
                    direct,
                    "create function place(n bigint) returns bigint language sql as 'insert into ledger values (n) returning n'");
        } else if (created.startsWith("jdbc:mysql")) {
            Program.run(
                    direct,
                    "create function place(n bigint) returns bigint deterministic begin insert into ledger values (n); return n; end");
        }
        return created;
    }

    /** Inserts a row by a query. */
    private void place(JdbcTemplate in, long amount) {
        String query = switch (url.split(":", -1)[1]) {
            case "h2" -> "select amount from final table (insert into ledger values (%d))";
            case "mariadb" -> "insert into ledger values (%d) returning amount";
            default -> "select place(%d)";
        };
        in.queryForList(query.formatted(amount));
    }

    private HikariDataSource pool(String of, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(of);
        pool.setAutoCommit(autoCommit);
        pool.setMinimumIdle(0);
        pools.add(pool);
        return pool;
    }

    private void start(DataSource pool) {
        program = new Program(disk.open(), pool);
        sql = new JdbcTemplate(program.database);
        spring = new TransactionTemplate(new DataSourceTransactionManager(program.database));
    }

    private void restart(DataSource pool) {
        disk.crash(0);
        program.vanish();
        start(pool);
    }

    @BeforeEach
    void createDatabase() {
        url = newLedger();
        start(pool(url, true));
    }

    @AfterEach
    void end() {
        program.close();
        pools.forEach(HikariDataSource::close);
    }

    private static long rows(String of) {
        return Program.sum(new DriverManagerDataSource(of));
    }

    private void assertBoth(long amount) {
        assertThat(rows(url)).as("rows").isEqualTo(amount);
        assertThat(program.till.balance()).as("object").isEqualTo(amount);
        restart(program.pool());
        assertThat(program.till.balance()).as("object after a crash").isEqualTo(amount);
    }

    private void atomically(Runnable body) {
        program.till.atomically(body);
    }

    /** Adds an amount to the ledger and to the till. */
    private void sell(long amount) {
        sql.update("insert into ledger values (?)", amount);
        program.till.deposit(amount);
    }

    private void sellByQuery(long amount) {
        place(sql, amount);
        program.till.deposit(amount);
    }

    private void failAfter(Runnable body) {
        assertThatThrownBy(() -> atomically(() -> {
                    body.run();
                    throw new IllegalStateException("intended");
                }))
                .hasMessage("intended");
    }

    private void onConnection(Sql.Work<?> work) {
        try (Connection connection = program.database.getConnection()) {
            work.run(connection);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    // ---- rollbacks

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rollback_alwaysRollsBack(boolean autoCommit) {
        restart(pool(url, autoCommit));
        for (Runnable body : List.<Runnable>of(() -> sellByQuery(1), () -> sell(2), () -> program.till.deposit(4))) {
            atomically(() -> spring.executeWithoutResult(status -> {
                body.run();
                status.setRollbackOnly();
            }));
        }
        atomically(() -> sellByQuery(8));
        assertBoth(8);
    }

    @Test
    void failedInnerCall_losesTheWritesOfItsQueries() {
        Runnable body = () -> {
            failAfter(() -> sellByQuery(100));
            sellByQuery(1);
            failAfter(() -> {
                atomically(() -> sellByQuery(200));
                failAfter(() -> sellByQuery(300));
            });
            atomically(() -> sell(2));
            failAfter(() -> sellByQuery(400));
        };
        atomically(body);
        spring.executeWithoutResult(status -> body.run());
        assertBoth(6);
    }

    @Test
    void emptyInnerTransaction_commitsNothingEarly() {
        failAfter(() -> {
            sell(1);
            spring.executeWithoutResult(status -> {});
        });
        assertBoth(0);
    }

    @Test
    void rollbackAfterACommit_orOfAReadOnlyTransaction_leavesTheRest() {
        spring.setReadOnly(true);
        atomically(() -> {
            onConnection(connection -> {
                connection.setAutoCommit(false);
                sell(1);
                connection.commit();
                connection.rollback();
                return true;
            });
            spring.executeWithoutResult(status -> {
                place(sql, 100);
                status.setRollbackOnly();
            });
            sell(2);
        });
        assertBoth(3);
    }

    @Test
    void connectionClosedWithoutACommit_failsTheCall() {
        assertThatThrownBy(() -> atomically(() -> onConnection(connection -> {
                    connection.setAutoCommit(false);
                    sell(1);
                    return true;
                })))
                .isInstanceOf(RefusedCallException.class);
        assertThatThrownBy(() -> onConnection(connection -> {
                    connection.setAutoCommit(false);
                    atomically(() -> sellByQuery(2));
                    return true;
                }))
                .hasMessageContaining(JoinedTransaction.NOT_COMMITTED);
        assertBoth(0);
    }

    @Test
    void unansweredCommit_isUnknownAndNotRetried() {
        Wire wire = new Wire(pool(url, true));
        restart(wire);
        assertThatThrownBy(() -> Guard.of("sale", policy(Retry.class))
                        .run(() -> atomically(() -> {
                            program.enter(1);
                            wire.beforeCommit(() -> wire.cutAt(wire.messages(), true));
                        })))
                .isInstanceOf(StoreException.class)
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(rows(url)).isEqualTo(1);
    }

    @Test
    void unansweredCommit_isNotRetriedAsATimeout() {
        Wire wire = new Wire(pool(url, true));
        restart(wire);
        wire.beforeCommit(() -> {
            ((VirtualTime) program.environment.clock()).advance(Duration.ofMinutes(1));
            Thread.interrupted();
            wire.cutAt(wire.messages(), true);
        });
        Guard guard = Guard.of("sale", policy(Retry.class), policy(dev.reknit.Timeout.class));
        assertThatThrownBy(() -> guard.run(() -> atomically(() -> program.enter(1))))
                .hasStackTraceContaining("is unknown");
        assertThat(rows(url)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void objectsInDoubt_resumeWhenTheDatabaseIsBack(boolean committed) {
        Wire wire = new Wire(pool(url, true));
        restart(wire);
        atomically(() -> sell(1));
        atomically(() -> sell(2));
        wire.beforeCommit(() -> wire.endAt(wire.messages(), committed, () -> {}));
        assertThatThrownBy(() -> atomically(() -> {
                    sell(4);
                    program.till.other("new").deposit(1);
                }))
                .hasCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(program.till.balance()).isEqualTo(3);
        assertThatThrownBy(() -> program.till.deposit(100)).hasMessageContaining("it is not known whether");
        wire.setDown(false);
        while (program.events.of(AtomicEvent.Settled.class).isEmpty()) {
            ((VirtualTime) program.environment.clock()).advance(Duration.ofSeconds(1));
            Thread.yield();
        }
        assertThat(program.till.other("new").balance()).isEqualTo(committed ? 1 : 0);
        atomically(() -> sell(8));
        assertBoth(committed ? 15 : 11);
    }

    @Test
    void deadlockThatTheMethodCatches_failsTheCall() throws SQLException {
        assumeFalse(url.startsWith("jdbc:postgresql"), "it aborts the transaction, as after any failed statement");
        sql.execute("create table seat (id int primary key, taken int)");
        sql.update("insert into seat values (1, 0), (2, 0)");
        String take = "update seat set taken = 1 where id = ?";
        try (Connection rival = new DriverManagerDataSource(url).getConnection()) {
            rival.setAutoCommit(false);
            // The older and larger transaction survives.
            Sql.update(rival, "insert into ledger values (0)" + ", (0)".repeat(50));
            Sql.update(rival, take, 2);
            assertThatThrownBy(() -> atomically(() -> {
                        sell(1);
                        sql.update(take, 1);
                        new Thread(new FutureTask<>(() -> Sql.update(rival, take, 1))).start();
                        assertThatThrownBy(() -> sql.update(take, 2)).hasMessageContaining("Deadlock");
                        sell(2);
                    }))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("Deadlock");
        }
        atomically(() -> {
            sell(4);
            assertThatThrownBy(() -> sql.update("insert into seat values (1, 0)"))
                    .isInstanceOf(DuplicateKeyException.class);
        });
        assertBoth(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deadlockInAStreamedResult_failsTheCall(boolean readsAll) throws SQLException {
        assumeTrue(url.startsWith("jdbc:m"), "only MariaDB and MySQL stream a locking query and continue after it");
        sql.execute("create table seat (id int primary key, taken int)");
        sql.update("insert into seat values (1, 0), (2, 0), (3, 0), (4, 0)");
        String take = "update seat set taken = 1 where id = ?";
        try (Connection rival = new DriverManagerDataSource(url).getConnection()) {
            rival.setAutoCommit(false);
            Sql.update(rival, "insert into ledger values (0)" + ", (0)".repeat(50));
            Sql.update(rival, take, 4);
            Sql.Work<?> stream = connection -> {
                try (Statement statement = connection.createStatement()) {
                    statement.setFetchSize(url.startsWith("jdbc:mysql") ? Integer.MIN_VALUE : 1);
                    // Rows larger than the server's buffer arrive before the query blocks.
                    try (ResultSet seats = statement.executeQuery("select repeat('x', 100000) from seat for update")) {
                        new Thread(new FutureTask<>(() -> Sql.update(rival, take, 1))).start();
                        while (seats.next() && readsAll) {
                            assertThat(seats.getStatement()).isSameAs(statement);
                        }
                    }
                }
                return true;
            };
            assertThatThrownBy(() -> atomically(() -> {
                        sell(1);
                        Throwable unused = catchThrowable(() -> onConnection(stream));
                        sell(2);
                    }))
                    .isInstanceOf(StoreException.class)
                    .hasMessageContaining("Deadlock");
        }
        assertBoth(0);
    }

    @Test
    void ddl_commitsNoRowsOfAFailingMethod() {
        String create = "/* why; */ CREATE table extra (id int)";
        atomically(() -> {
            sql.execute("create table first_one (id int)");
            sql.execute("create table second_one (id int)");
            sell(1);
            sql.queryForList("select 'it''s; drop table ledger'");
            sql.execute(
                    "create temporary table scratch (id int)" + (url.startsWith("jdbc:h2") ? " transactional" : ""));
        });
        for (Runnable ddl : List.<Runnable>of(
                () -> sql.execute(create),
                () -> sql.update(connection -> connection.prepareStatement(create)),
                () -> sql.batchUpdate("delete from first_one", create))) {
            failAfter(() -> {
                sellByQuery(2);
                runOrReject(ddl);
            });
        }
        failAfter(() -> runOrReject(() -> sql.execute("truncate table ledger")));
        assertBoth(1);
    }

    private void runOrReject(Runnable ddl) {
        if (url.startsWith("jdbc:postgresql")) {
            ddl.run();
        } else {
            assertThatThrownBy(ddl::run).hasStackTraceContaining("would commit implicitly");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callsAfterSpringsTransactionHasEnded_commitOrRollBackByThemselves(boolean autoCommit) {
        restart(pool(url, autoCommit));
        TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                program.till.deposit(1);
                sql.update("insert into ledger values (1)");
                failAfter(() -> sell(500));
            }

            @Override
            public void afterCompletion(int status) {
                sql.queryForList("select 1");
                atomically(() -> sell(10));
            }
        };
        for (boolean commits : new boolean[] {true, false}) {
            spring.executeWithoutResult(status -> {
                TransactionSynchronizationManager.registerSynchronization(listener);
                atomically(() -> sell(100));
                if (!commits) {
                    status.setRollbackOnly();
                }
            });
        }
        assertBoth(121);
    }

    // ---- pools

    @Test
    void poolWithoutAutoCommit_letsTheMethodDecide() {
        restart(pool(url, false));
        atomically(() -> sell(1));
        atomically(() -> {
            sql.queryForList("with p as (select 1 as n) select n from p");
            program.till.deposit(2);
        });
        atomically(() -> place(sql, 2));
        atomically(() -> sql.query("select 1", row -> {
            sell(4);
        }));
        failAfter(() -> sell(100));
        assertBoth(7);
    }

    @Test
    void callsDuringAQuery_onAPoolWithoutAutoCommit_commitOrThrow() {
        restart(pool(url, false));
        atomically(() -> place(sql, 1));
        sql.query("select 1", row -> {
            atomically(() -> program.till.deposit(1));
        });
        assertThatThrownBy(() -> sql.query("select 1", row -> {
                    atomically(() -> sell(2));
                }))
                .isInstanceOf(RefusedCallException.class);
        assertBoth(1);
    }

    @Test
    void surroundingReadOnlyTransaction_commitsTheObjects() {
        place(sql, 1);
        spring.setReadOnly(true);
        spring.executeWithoutResult(status -> {
            sql.queryForList("select * from ledger");
            atomically(() -> program.till.deposit(1));
        });
        assertBoth(1);
    }

    @Test
    void requiresNew_onAPoolWithoutAutoCommit_commitsByItself() {
        restart(pool(url, false));
        spring.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        failAfter(() -> spring.executeWithoutResult(outer -> {
            sell(100);
            spring.executeWithoutResult(inner -> place(sql, 1));
        }));
        assertThat(rows(url)).isEqualTo(1);
    }

    // ---- locks

    @Test
    void lock_isHeldUntilHibernateHasCommitted() {
        sql.execute(Sale.DDL);
        sql.update("insert into sale values (1, 0)");
        try (SessionFactory factory = Sale.hibernate(program.database)) {
            factory.inTransaction(session -> {
                program.locked(() -> session.find(Sale.class, 1L).amount++);
                assertThat(program.isLocked()).isTrue();
            });
            factory.inTransaction(session -> {
                program.locked(() -> session.persist(new Sale(2, 1)));
                assertThat(program.isLocked()).isTrue();
            });
            assertThatThrownBy(() -> factory.inTransaction(session -> {
                        program.locked(() -> session.find(Sale.class, 1L).amount++);
                        loseTheLock();
                    }))
                    .hasStackTraceContaining("lock report");
        }
        assertThat(program.isLocked()).isFalse();
        assertThat(sql.queryForObject("select sum(amount) from sale", long.class))
                .isEqualTo(2);
    }

    private static void loseTheLock() {
        assertThat(Lease.lost((name, token) -> token + 1)).isNotNull();
    }

    @Test
    void lostLock_rollsBackSpringsTransactionOnAPlainPool() {
        DataSource plain = program.pool();
        assertThatThrownBy(() -> new TransactionTemplate(new DataSourceTransactionManager(plain))
                        .executeWithoutResult(status -> {
                            program.locked(() -> place(new JdbcTemplate(plain), 1));
                            loseTheLock();
                        }))
                .isInstanceOf(LockedException.class);
        assertBoth(0);
    }

    // ---- the decision table

    @Test
    void flyway_findsAnEmptySchema() {
        assumeFalse(url.startsWith("jdbc:mariadb"), "the test server lacks the system tables that Flyway reads");
        url = newUrl();
        restart(pool(url, true));
        assertThat(Flyway.configure()
                        .dataSource(program.database)
                        .locations("ledger-migrations")
                        .load()
                        .migrate()
                        .migrationsExecuted)
                .isEqualTo(1);
        atomically(() -> sell(1));
        assertBoth(1);
    }

    @Test
    void table_isCreatedBesideATransactionThatHasEmptiedThePool() {
        pools.get(0).setMaximumPoolSize(1);
        spring.executeWithoutResult(status -> {
            sql.update("insert into ledger values (1)");
            atomically(() -> program.till.deposit(1));
        });
        assertBoth(1);
    }

    @Test
    void table_isCreatedBesideATransactionThatHasASnapshot() {
        spring.executeWithoutResult(status -> {
            sql.queryForList("select * from ledger");
            atomically(() -> sell(1));
            atomically(() -> sell(2));
        });
        assertBoth(3);
    }

    @Test
    void oldDecisions_areDeleted() {
        for (int i = 0; i < 110; i++) {
            atomically(() -> sell(1));
        }
        assertThat(sql.queryForObject("select count(*) from reknit_decision", int.class))
                .isLessThan(100);
        assertBoth(110);
    }

    @Test
    void createTablesOff_failsUntilTheTableExists() {
        program.environment.configuration().set("reknit.jdbc.createTables", "off");
        sql = new JdbcTemplate(AtomicDataSource.of(pool(url, true)));
        assertThatThrownBy(() -> atomically(() -> sell(1))).hasMessageContaining("reknit.jdbc.createTables is off");
        onConnection(connection -> {
            Table.DECISION.create(connection, true);
            return true;
        });
        atomically(() -> sell(2));
        assertBoth(2);
    }

    @Test
    void eachTenant_decidesInItsOwnDatabase_andRecoveryFindsIt() {
        String second = newLedger();
        Wire wire = new Wire(pool(second, true));
        ThreadLocal<String> tenant = new ThreadLocal<>();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant.get();
            }
        };
        router.setTargetDataSources(Map.of("a", pool(url, true), "b", wire));
        router.afterPropertiesSet();
        restart(router);
        tenant.set("a");
        atomically(() -> sell(1));
        tenant.set("b");
        atomically(() -> sell(2));
        atomically(() -> sell(4));
        wire.beforeCommit(() -> disk.crash(0));
        atomically(() -> sell(8));
        tenant.remove();
        restart(router);
        assertThat(program.events.of(AtomicEvent.Settled.class)).hasSize(1);
        assertThat(List.of(rows(url), rows(second), program.till.balance())).containsExactly(1L, 14L, 15L);
    }

    // ---- several databases

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void databaseThatIsWritten_determinesTheOutcome_andOneThatIsOnlyReadDoesNot(boolean autoCommit) {
        restart(pool(url, autoCommit));
        JdbcTemplate other = new JdbcTemplate(AtomicDataSource.of(pool(newLedger(), autoCommit)));
        TransactionTemplate reading = new TransactionTemplate(new DataSourceTransactionManager(other.getDataSource()));
        for (Runnable write : List.<Runnable>of(() -> sell(1), () -> sellByQuery(1))) {
            Runnable body = () -> {
                other.queryForList("select 5");
                write.run();
                other.execute("select 5");
            };
            atomically(body);
            failAfter(body);
            spring.executeWithoutResult(status -> atomically(body));
            reading.executeWithoutResult(status -> atomically(body));
        }
        assertBoth(6);
    }

    @Test
    void writingTransactionsInsideAReadingOne_eachDecide() {
        String target = newLedger();
        JdbcTemplate other = new JdbcTemplate(AtomicDataSource.of(pool(target, true)));
        TransactionTemplate writing = new TransactionTemplate(new DataSourceTransactionManager(other.getDataSource()));
        spring.executeWithoutResult(reading -> {
            for (long amount : new long[] {1, 2, 4}) {
                sql.queryForList("select 5");
                writing.executeWithoutResult(status -> {
                    atomically(() -> {
                        program.till.deposit(amount);
                        other.update("insert into ledger values (?)", amount);
                    });
                    if (amount == 2) {
                        status.setRollbackOnly();
                    }
                });
            }
            reading.setRollbackOnly();
        });
        assertThat(program.till.balance()).isEqualTo(5).isEqualTo(rows(target));
    }

    @Test
    void writesToTwoDatabases_areRolledBackInBoth() {
        String second = newLedger();
        JdbcTemplate other = new JdbcTemplate(AtomicDataSource.of(pool(second, true)));
        for (Runnable write :
                List.<Runnable>of(() -> place(other, 1), () -> other.update("insert into ledger values (1)"))) {
            assertThatThrownBy(() -> atomically(() -> {
                        sellByQuery(1);
                        write.run();
                    }))
                    .hasStackTraceContaining("has changed another database");
        }
        assertThat(rows(second)).isZero();
        assertBoth(0);
    }
}
