package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.OpenTransaction;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Attempts that wait for a locked table do not pile up in the server. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class LockedTableTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static final int POOL = 10;
    private static final int THREADS = 16;
    private static final long ATTEMPT_MILLIS = 200;
    private static final Database.Work<Integer> INCREMENT =
            (connection, again) -> Sql.update(connection, "update counter set n = n + 1");
    private static PostgresServer server;

    private final String application = UUID.randomUUID().toString();
    private final HikariDataSource pool = new HikariDataSource();
    private Connection locker;
    private Connection observer;

    enum Write {
        AUTO_COMMIT,
        TRANSACTION,
        OPEN_TRANSACTION;

        int run(Database database) throws IOException, SQLException {
            if (this != OPEN_TRANSACTION) {
                return this == AUTO_COMMIT ? database.execute(INCREMENT) : database.transact(INCREMENT);
            }
            try (OpenTransaction transaction = database.open(60_000)) {
                return transaction.run(true, 0, INCREMENT);
            }
        }
    }

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("max_connections=200");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void connect() throws SQLException {
        String url = server.newSchemaUrl();
        pool.setJdbcUrl(url + "&ApplicationName=" + application);
        pool.setMaximumPoolSize(POOL);
        observer = DriverManager.getConnection(url);
        Sql.execute(observer, "create table counter as select 0 as n");
        locker = DriverManager.getConnection(url);
        locker.setAutoCommit(false);
    }

    @AfterEach
    void disconnect() throws SQLException {
        locker.close();
        observer.close();
        pool.close();
    }

    /** Counts the server's sessions of this test's pool that meet a condition. */
    private long sessions(String condition) {
        try {
            return Sql.number(
                    observer,
                    "select count(*) from pg_stat_activity where application_name = ? and " + condition,
                    application);
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void getters_stayWithinTwiceThePool_andResume() throws Exception {
        try (SharedNode node = new SharedNode(pool)) {
            DataSources.of(node.environment).register(DataSources.DEFAULT, pool);
            if (!SLOW) {
                node.set("timeout", "2s");
            }
            Wallet wallet = node.get("ann");
            node.call(() -> wallet.add(5));
            Sql.execute(locker, "lock table reknit_piece");
            AtomicInteger failures = new AtomicInteger();
            List<CompletableFuture<Integer>> readers = IntStream.range(0, THREADS)
                    .mapToObj(each -> node.start(() -> readUntilAnswered(wallet, failures)))
                    .toList();

            long most = 0;
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SLOW ? 60 : 0);
            while (failures.get() < 2 * THREADS || System.nanoTime() - end < 0) {
                readers.forEach(each -> assertThat(each.getNow(null)).isNull());
                most = Math.max(most, sessions("(select pg_sleep(0.05)) is not null"));
            }
            locker.rollback();
            System.out.println("Most sessions: " + most);

            assertThat(readers).map(each -> each.get(2, TimeUnit.MINUTES)).containsOnly(1);
            assertThat(most).isBetween(1L, 2L * POOL);
            assertThat(node.call(() -> wallet.add(1))).isEqualTo(6);
        }
    }

    private int readUntilAnswered(Wallet wallet, AtomicInteger failures) {
        while (!pool.isClosed()) {
            try {
                return wallet.size();
            } catch (StoreException blocked) {
                failures.incrementAndGet();
            }
        }
        return -1;
    }

    @ParameterizedTest
    @EnumSource
    void writes_leaveOneSessionWaiting_andNoSettingInThePool(Write write) throws Exception {
        pool.setMaximumPoolSize(1);
        try (Database database = connected()) {
            Sql.execute(locker, "lock table counter");
            for (int i = 0; i < 3; i++) {
                database.execute((connection, again) -> true); // Waits for a connection.
                assertThatThrownBy(() -> write.run(database.once(ATTEMPT_MILLIS)))
                        .isInstanceOfAny(IOException.class, SQLException.class);
            }

            await(() -> sessions("wait_event_type = 'Lock'") <= 1);
            locker.rollback();
            assertThat(write.run(database)).isOne();
        }
        try (Connection used = pool.getConnection()) {
            assertThat(Sql.run(used, "show lock_timeout")).containsExactly("0");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepareThreshold=-1", "preferQueryMode=simple", "stringtype=unspecified"})
    void queriesAfterATimeout_workWithOptionsOfTheDriver(String option) throws Exception {
        pool.setJdbcUrl(pool.getJdbcUrl() + "&" + option);
        pool.setMaximumPoolSize(1);
        Database.Work<List<String>> query =
                (connection, again) -> Sql.run(connection, "select n, n, 'a' from counter where 'b' = ?", "b");
        try (Database database = connected()) {
            Sql.execute(locker, "lock table counter");
            assertThatThrownBy(() -> database.once(ATTEMPT_MILLIS).execute(query))
                    .isInstanceOf(IOException.class);
            locker.rollback();

            for (int i = 0; i < 10; i++) {
                assertThat(database.once(30_000).execute(query)).containsExactly("a");
            }
        }
    }

    @Test
    void userWithoutPlpgsql_resumesAfterATimeout() throws Exception {
        Sql.execute(observer, "create role restricted; revoke usage on language plpgsql from public");
        Sql.execute(observer, "grant usage on schema " + observer.getSchema() + " to restricted");
        Sql.execute(observer, "grant all on counter to restricted");
        pool.setConnectionInitSql("set role restricted");
        try (Database database = connected()) {
            Sql.execute(locker, "lock table counter");
            assertThatThrownBy(() -> database.once(ATTEMPT_MILLIS).execute(INCREMENT))
                    .isInstanceOf(IOException.class);
            locker.rollback();

            for (Write each : Write.values()) {
                assertThat(each.run(database)).isOne();
            }
        }
    }

    /** The probes of an unavailable store and the advice on prepared transactions depend on this type. */
    @Test
    void waitThatTheServerEnds_isATimeoutOnlyNearTheDeadline() throws Exception {
        try (Database database = connected()) {
            Database.Work<Integer> work = (connection, again) -> {
                Sql.execute(connection, "set local lock_timeout = 1");
                return INCREMENT.run(connection, again);
            };
            Sql.execute(locker, "lock table counter");

            assertThatThrownBy(() -> database.once(30_000).transact(work))
                    .hasMessageContaining("pg_locks")
                    .cause()
                    .isNotInstanceOf(SQLTimeoutException.class);
            for (int i = 0; i < 2; i++) {
                database.execute((connection, again) -> true); // Waits for a connection.
                assertThatThrownBy(() -> database.once(1_000).transact(INCREMENT))
                        .hasCauseInstanceOf(SQLTimeoutException.class);
            }
        }
    }

    @Test
    void commitThatWaitsForAStandby_isNeitherCancelledNorVisible() throws Exception {
        Database.Work<Integer> work = (connection, again) -> Sql.update(connection, "insert into counter values (1)");
        setStandby("absent");
        try (Database database = connected()) {
            long acknowledged = 0;
            for (int i = 0; sessions("wait_event = 'SyncRep'") < 3; i++) {
                assertThat(i - acknowledged).isLessThan(100);
                try {
                    // The server applies the setting after a short delay.
                    acknowledged += database.once(ATTEMPT_MILLIS).execute(work);
                    assertThat(sessions("wait_event = 'SyncRep'")).isZero();
                } catch (IOException unanswered) {
                    assertThat(Sql.number(observer, "select sum(n) from counter"))
                            .isEqualTo(acknowledged);
                }
            }
        } finally {
            setStandby("");
        }
    }

    private Database connected() {
        return Database.of(Connections.borrowed(pool), null, 30_000, null).connect();
    }

    private void setStandby(String name) throws SQLException {
        Sql.execute(observer, "alter system set synchronous_standby_names = '" + name + "'");
        Sql.execute(observer, "select pg_reload_conf()");
    }
}
