package dev.reknit.jdbc;

import java.io.PrintWriter;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientConnectionException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import javax.sql.DataSource;

/** A connection path to a database that can be cut at any message. */
public final class Wire implements DataSource {
    /** The error of a broken connection. */
    private static final String BROKEN = "08006";

    private final DataSource database;
    private final AtomicInteger messages = new AtomicInteger();
    private final AtomicLong bytesRead = new AtomicLong();
    private volatile boolean countsBytes;
    private volatile int cutAt;
    private volatile boolean cutBehind;
    private volatile boolean cutForGood;
    private volatile boolean down;
    private volatile int exhausted;
    private volatile Runnable atEnd = () -> {};
    private volatile Runnable before = () -> {};
    private volatile int beforeMessage;
    private final AtomicReference<Runnable> beforeCommit = new AtomicReference<>(() -> {});

    public Wire(DataSource database) {
        this.database = database;
    }

    public boolean isDown() {
        return down;
    }

    /** Returns the total length of the binary columns that were read since the first call. */
    public long bytesRead() {
        countsBytes = true;
        return bytesRead.get();
    }

    /** Returns the number of messages sent so far. */
    public int messages() {
        return messages.get();
    }

    /**
     * Breaks a connection.
     *
     * @param message the number of the message that gets no answer
     * @param behind whether the database has executed that message
     */
    public void cutAt(int message, boolean behind) {
        cutBehind = behind;
        cutAt = message;
    }

    /** Simulates the end of the process: all messages from that number on are blocked. */
    public void endAt(int message) {
        cutForGood = true;
        cutAt(message, false);
    }

    /**
     * The same, before or after that message.
     *
     * @param atEnd runs when the process ends
     */
    public void endAt(int message, boolean behind, Runnable atEnd) {
        this.atEnd = atEnd;
        cutForGood = true;
        cutAt(message, behind);
    }

    /** Runs a task before a message is sent. */
    public void before(int message, Runnable task) {
        before = task;
        beforeMessage = message;
    }

    /** Runs a task once, when the next commit is counted but not yet sent. */
    public void beforeCommit(Runnable task) {
        beforeCommit.set(task);
    }

    /** Blocks or unblocks all messages. */
    public void setDown(boolean is) {
        down = is;
        cutForGood = false;
        cutAt = 0;
    }

    /** Rejects the next few connection requests. */
    public void exhaust(int times) {
        exhausted = times;
    }

    @Override
    public Connection getConnection() throws SQLException {
        if (down) {
            throw new SQLException("connection refused", "08001");
        }
        if (exhausted > 0) {
            exhausted--;
            throw new SQLTransientConnectionException("no connection is free");
        }
        return proxy(Connection.class, database.getConnection(), null);
    }

    @SuppressWarnings("unchecked")
    private <T> T proxy(Class<T> type, T target, Connection own) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, given) -> {
            Connection connection = target instanceof Connection itself ? itself : own;
            boolean isRollback = given != null && "ROLLBACK".equals(given[0]);
            boolean isMessage = (method.getName().startsWith("execute") && !isRollback)
                    || method.getName().equals("commit");
            int message = isMessage ? messages.incrementAndGet() : 0;
            if (method.getName().equals("commit") || (isMessage && given != null && "COMMIT".equals(given[0]))) {
                beforeCommit.getAndSet(() -> {}).run();
            }
            if (isMessage && message == beforeMessage) {
                before.run();
            }
            if (isMessage && (down || message == cutAt && !cutBehind)) {
                end();
                throw cut(connection);
            }
            Object result;
            try {
                result = method.invoke(target, given);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
            }
            if (isMessage && message == cutAt) {
                end();
                throw cut(connection);
            }
            if (result instanceof byte[] bytes) {
                bytesRead.addAndGet(bytes.length);
            }
            if (countsBytes && result instanceof ResultSet rows) {
                return proxy(ResultSet.class, rows, connection);
            }
            return result instanceof Statement statement
                    ? proxy((Class<Statement>) method.getReturnType(), statement, connection)
                    : result;
        }));
    }

    private void end() {
        if (cutForGood && !down) {
            down = true;
            atEnd.run();
        }
    }

    private static SQLException cut(Connection connection) throws SQLException {
        if (!connection.isClosed() && !connection.getAutoCommit()) {
            connection.rollback();
        }
        connection.close();
        return new SQLException("the connection broke", BROKEN);
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return getConnection();
    }

    @Override
    public PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) {}

    @Override
    public void setLoginTimeout(int seconds) {}

    @Override
    public int getLoginTimeout() {
        return 0;
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLFeatureNotSupportedException();
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }
}
