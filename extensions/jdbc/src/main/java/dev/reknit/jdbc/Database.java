package dev.reknit.jdbc;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A database. Its transactions are made again when the connection breaks, the pool is exhausted or the server restarts, until that has taken too long.
 * Then nobody knows whether the first one was committed, so each is written to be made twice. Safe for use by several threads; an
 * interrupt changes nothing.
 */
final class Database implements AutoCloseable {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** After so long a pause it is told that something is wrong. */
    private static final long TOLD_PAUSE_NANOS = 8 * FIRST_PAUSE_NANOS;

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Connections connections;
    private final String place;
    private final Environment environment;
    private final long patienceNanos;
    private final Dialect dialect;

    /** A transaction, or a part of it. */
    @FunctionalInterface
    interface Work<T extends @Nullable Object> {
        /**
         * Does it.
         *
         * @param again whether it was done before, and may have been committed
         */
        T run(Connection connection, boolean again) throws SQLException, IOException;
    }

    private Database(
            Connections connections, String place, Environment environment, long patienceNanos, Dialect dialect) {
        this.connections = connections;
        this.place = place;
        this.environment = environment;
        this.patienceNanos = patienceNanos;
        this.dialect = dialect;
    }

    /**
     * Connects to a database.
     *
     * @param place where it is, for messages
     * @param patienceMillis how long a transaction is tried
     * @throws StoreException if that is not possible now; the connections are closed
     */
    static Database open(Connections connections, String place, long patienceMillis) {
        Environment environment = Environment.current();
        try {
            Dialect dialect = IoThread.call(() -> {
                Connection connection = null;
                try {
                    connection = connections.take();
                    return Dialect.of(connection);
                } catch (SQLException e) {
                    throw new IOException(SqlAdvice.on(e), e);
                } finally {
                    if (connection != null) {
                        connections.giveBack(connection, true);
                    }
                }
            });
            return new Database(
                    connections, place, environment, TimeUnit.MILLISECONDS.toNanos(patienceMillis), dialect);
        } catch (IOException e) {
            connections.close();
            throw new StoreException("Cannot connect to " + place + ": " + e.getMessage() + ".", e.getCause());
        }
    }

    /** The same with another time of the database. */
    Database withNow(String expression) {
        return new Database(connections, place, environment, patienceNanos, dialect.withNow(expression));
    }

    /** The same for those who do not close it. */
    Database withoutClosing() {
        return new Database(new LentConnections(connections), place, environment, patienceNanos, dialect);
    }

    Dialect dialect() {
        return dialect;
    }

    Environment environment() {
        return environment;
    }

    /** Creates the tables where they are missing. Who may not create any can still use those that are there. */
    void createTables() throws IOException {
        if (!hasTables()) {
            transact((connection, again) -> {
                try (Statement statement = connection.createStatement()) {
                    for (String each : dialect.tables()) {
                        statement.execute(each);
                    }
                }
                return true;
            });
        }
    }

    /** The same for one. */
    void createTable(String sql) throws IOException {
        String name = sql.replaceFirst(".*exists (\\w+).*", "$1");
        if (!has(name)) {
            transact((connection, again) -> {
                try (Statement statement = connection.createStatement()) {
                    return statement.execute(sql);
                }
            });
        }
    }

    boolean hasTables() throws IOException {
        return has("reknit_lease, reknit_file, reknit_piece");
    }

    private boolean has(String tables) throws IOException {
        return transact((connection, again) -> {
            try (Statement statement = connection.createStatement()) {
                return statement.execute("select 1 from " + tables + " where 1 = 0");
            } catch (SQLException e) {
                if (SqlAdvice.isTableMissing(e)) {
                    return false;
                }
                throw e;
            }
        });
    }

    /**
     * Makes a transaction.
     *
     * @throws IOException if it was not made, with what to do about it; or what the work threw, which takes it back
     */
    <T extends @Nullable Object> T transact(Work<T> work) throws IOException {
        return IoThread.call(() -> untilDone(false, work));
    }

    /** The same for one statement, which needs no other to be committed. */
    <T extends @Nullable Object> T execute(Work<T> work) throws IOException {
        return IoThread.call(() -> untilDone(true, work));
    }

    private <T extends @Nullable Object> T untilDone(boolean atOnce, Work<T> work) throws IOException {
        long began = environment.clock().nanoTime();
        long pause = 0;
        while (true) {
            try {
                return attempt(atOnce, work, pause > 0);
            } catch (SQLException e) {
                if (!SqlAdvice.isPassing(e) || environment.clock().nanoTime() - began >= patienceNanos) {
                    throw new IOException(SqlAdvice.on(e), e);
                }
                if (pause == TOLD_PAUSE_NANOS) {
                    environment.publish(StoreCode.DATABASE_RETRYING.at(place, SqlAdvice.on(e), e));
                }
            }
            pause = Math.min(LONGEST_PAUSE_NANOS, Math.max(FIRST_PAUSE_NANOS, 2 * pause));
            pause(pause);
        }
    }

    private <T extends @Nullable Object> T attempt(boolean atOnce, Work<T> work, boolean again)
            throws SQLException, IOException {
        Connection connection = connections.take();
        boolean whole = false;
        boolean before = true;
        try {
            before = connection.getAutoCommit();
            connection.setAutoCommit(atOnce);
            T result = work.run(connection, again);
            if (!atOnce) {
                connection.commit();
            }
            whole = true;
            return result;
        } finally {
            connections.giveBack(connection, isWhole(connection, whole, before));
        }
    }

    /** Puts back what the connection was like, and takes back what was not committed. */
    private static boolean isWhole(Connection connection, boolean committed, boolean autoCommit) {
        try {
            if (!committed && !connection.getAutoCommit()) {
                connection.rollback();
            }
            connection.setAutoCommit(autoCommit);
            return committed || connection.isValid(1);
        } catch (SQLException broken) {
            return false;
        }
    }

    private void pause(long nanos) {
        try {
            environment.clock().sleep(nanos);
        } catch (InterruptedException impossible) {
            throw new AssertionError("a thread for files was interrupted", impossible);
        }
    }

    @Override
    public void close() {
        connections.close();
    }

    @Override
    public String toString() {
        return place;
    }
}
