package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.redundancy.Pool;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import javax.sql.DataSource;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Retries and pools over real JDBC connections repeat only a write that had no effect, and leak no connection. */
@ReknitTest
@Tag("integration")
class JdbcTest {
    private final List<HikariDataSource> sources = new ArrayList<>();
    private Server server;

    @Classify(SqlFailures.class)
    @Idempotent
    static class Database {
        final List<? extends DataSource> all;

        @Redundant(from = "all", timeout = 1000)
        @Idempotent
        DataSource timed;

        @Redundant(from = "all", probe = "isUp")
        @Idempotent
        DataSource probed;

        Database(List<? extends DataSource> all) {
            this.all = all;
        }

        @Probe(timeout = 60_000)
        boolean isUp(DataSource source) throws SQLException {
            try (Connection connection = source.getConnection()) {
                return connection.isValid(60);
            }
        }

        @Retry(maxRetries = 1, jitter = 0)
        @Idempotent(false)
        @Classify(value = SqlFailures.class, connectsOnce = true)
        void execute(String sql) {
            commit(sql);
        }

        /** Borrows a connection for each statement, as a {@code JdbcTemplate} does. */
        @Retry(maxRetries = 1, jitter = 0)
        @Idempotent(false)
        void insertAndThen(Callable<?> between, String second) throws Exception {
            commit("insert into orders values ('tea')");
            between.call();
            commit(second);
        }

        void commit(String sql) {
            try (Connection connection = all.get(0).getConnection();
                    Statement statement = connection.createStatement()) {
                statement.execute(sql);
            } catch (SQLException failure) {
                throw new IllegalStateException(failure);
            }
        }
    }

    @BeforeEach
    void start() throws SQLException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    }

    @AfterEach
    void stop() {
        sources.forEach(HikariDataSource::close);
        server.stop();
    }

    private HikariDataSource connect(HikariDataSource source, int size) {
        source.setJdbcUrl("jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/mem:db" + sources.size());
        source.setMaximumPoolSize(size);
        sources.add(source);
        return source;
    }

    @Test
    void lateConnections_returnToTheirPool(VirtualTime time) throws Exception {
        Semaphore borrowed = new Semaphore(0);
        CompletableFuture<Void> stall = new CompletableFuture<>();
        HikariDataSource primary = connect(
                new HikariDataSource() {
                    @Override
                    public Connection getConnection() throws SQLException {
                        Connection connection = super.getConnection();
                        borrowed.release();
                        stall.join();
                        return connection;
                    }
                },
                4);
        connect(new HikariDataSource(), 4);
        Database database = new Database(sources);
        for (int i = 0; i < 4; i++) {
            Future<Connection> call = Eventually.call(() -> database.timed.getConnection());
            borrowed.acquire();
            time.advance(Duration.ofSeconds(1));
            try (Connection connection = call.get()) {
                assertThat(connection.getCatalog()).isEqualTo("DB1");
            }
        }
        assertThat(primary.getHikariPoolMXBean().getActiveConnections()).isEqualTo(4);
        stall.complete(null);
        Eventually.holds(() -> primary.getHikariPoolMXBean().getActiveConnections() == 0);
        try (Connection connection = database.timed.getConnection()) {
            assertThat(connection.getCatalog()).isEqualTo("DB0");
        }
    }

    @ParameterizedTest
    @CsvSource({"40001,1", "40P01,1", "08001,1", "08006,0", "08007,0", "23505,0"})
    void write_isRetriedOnlyIfItHadNoEffect(String state, int retries, RecordedEvents events) {
        connect(new HikariDataSource(), 1);
        assertThatThrownBy(() -> new Database(sources).execute("call signal('" + state + "', 'failed')"))
                .hasCauseInstanceOf(SQLException.class);
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(retries);
    }

    @Test
    void exhaustedConnectionPool_isRetried(RecordedEvents events) throws SQLException {
        HikariDataSource source = connect(new HikariDataSource(), 1);
        source.setConnectionTimeout(250);
        try (Connection held = source.getConnection()) {
            assertThatThrownBy(() -> new Database(sources).execute("call 1")).hasCauseInstanceOf(SQLException.class);
        }
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void secondTransactionIsNotExecuted_firstIsNotRepeated(boolean exhaustsPool, RecordedEvents events)
            throws SQLException {
        HikariDataSource source = connect(new HikariDataSource(), 1);
        source.setConnectionTimeout(250);
        Database database = new Database(sources);
        database.commit("create table orders (item varchar)");
        List<Connection> held = new ArrayList<>();

        assertThatThrownBy(() -> database.insertAndThen(
                        () -> exhaustsPool && held.add(source.getConnection()), "call signal('40001', 'deadlock')"))
                .hasCauseInstanceOf(SQLException.class);

        assertThat(events.of(Event.AttemptFailed.class)).isEmpty();
        assertThat(events.only(Notice.class).text()).contains("REPEAT_WITHHELD", "Classify.connectsOnce");
        try (Connection connection = exhaustsPool ? held.get(0) : source.getConnection();
                Statement statement = connection.createStatement()) {
            assertThat(statement.executeUpdate("delete from orders")).isOne();
        }
    }

    @Test
    void foreignInterface_isProbedByTheOwner(RecordedEvents events) throws SQLException {
        connect(new HikariDataSource(), 1).close();
        connect(new HikariDataSource(), 1);
        Database database = new Database(sources);
        try (Connection connection = database.probed.getConnection()) {
            assertThat(connection.getCatalog()).isEqualTo("DB1");
        }
        assertThat(events.of(Event.FailedOver.class)).isEmpty();
        Pool.of(database.probed).stopProbes();
        Eventually.idle();
    }
}
