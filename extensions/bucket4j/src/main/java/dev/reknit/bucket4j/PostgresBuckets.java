package dev.reknit.bucket4j;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.jdbc.PrimaryKeyMapper;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.postgresql.Bucket4jPostgreSQL;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/** Sets up Bucket4j's PostgreSQL back end: the table, deadlines on both ends of a connection, and expiry. */
final class PostgresBuckets {
    private static final String TABLE = "reknit_rate_limit";
    private static final Duration KEEP_IDLE = Duration.ofMinutes(1);

    /**
     * The number of requests between cleanups. A request adds at most one row, and a cleanup deletes up to twice this
     * number of rows, so the cleanup keeps up.
     */
    private static final int REQUESTS_PER_CLEANUP = 1_000;

    private final Environment environment = Environment.current();
    private final DataSource pool;
    private final int timeoutMillis;
    private final AtomicLong requests = new AtomicLong();
    private volatile boolean tableExists;

    PostgresBuckets(DataSource pool, Duration timeout) {
        this.pool = pool;
        timeoutMillis = (int) timeout.toMillis();
    }

    ProxyManager<String> buckets() {
        DataSource prepared = (DataSource) Proxy.newProxyInstance(
                PostgresBuckets.class.getClassLoader(),
                new Class<?>[] {DataSource.class},
                (proxy, method, arguments) ->
                        method.getName().equals("getConnection") ? connect() : method.invoke(pool, arguments));
        return Bucket4jPostgreSQL.selectForUpdateBasedBuilder(prepared)
                .primaryKeyMapper(PrimaryKeyMapper.STRING)
                .table(TABLE)
                .expirationAfterWrite(ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(KEEP_IDLE))
                .build();
    }

    /** Deletes the rows of idle buckets if a cleanup is due. Called after each request. */
    void removeIdleIfDue() {
        if (requests.getAndIncrement() % REQUESTS_PER_CLEANUP != 0) {
            return;
        }
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("delete from " + TABLE + " where id in (select id from " + TABLE + " where expires_at < "
                    + System.currentTimeMillis() + " limit " + 2 * REQUESTS_PER_CLEANUP + " for update skip locked)");
            connection.commit();
        } catch (SQLException e) {
            environment.publish(RuntimeCode.RATE_LIMIT_CLEANUP_FAILED.with(TABLE, String.valueOf(e.getSQLState())));
        }
    }

    /** Begins a transaction that the server aborts if this process stalls while it holds a row lock. */
    private Connection connect() throws SQLException {
        Connection connection = pool.getConnection();
        try (Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, 2 * timeoutMillis);
            connection.setAutoCommit(false);
            if (!tableExists) {
                createTable(statement);
                connection.commit();
                tableExists = true;
            }
            statement.execute(
                    "set transaction isolation level read committed; set local idle_in_transaction_session_timeout = "
                            + timeoutMillis);
            return connection;
        } catch (SQLException | RuntimeException e) {
            try (connection) {
                throw e;
            }
        }
    }

    /**
     * Creates the table if it is absent. Checks first, because {@code create table if not exists} needs a privilege
     * even if the table exists. The advisory lock serializes processes that start concurrently.
     */
    private static void createTable(Statement statement) throws SQLException {
        statement.execute("do $$ begin if to_regclass('" + TABLE + "') is null then"
                + " perform pg_advisory_xact_lock(hashtext('" + TABLE + "'));" + " create table if not exists " + TABLE
                + " (id text primary key, state bytea, expires_at bigint);" + " end if; end $$");
    }
}
