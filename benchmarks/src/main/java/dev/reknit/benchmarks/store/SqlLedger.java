package dev.reknit.benchmarks.store;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;

/** Two rows of a table. */
final class SqlLedger implements Ledger {
    private final Connection connection;
    private final PreparedStatement add;

    /** The statement that fsyncs after a commit; empty if the commit does that itself. */
    private final String sync;

    private final Statement syncing;

    private SqlLedger(String url, String sync, String... settings) {
        this.sync = sync;
        try {
            connection = DriverManager.getConnection(url);
            syncing = connection.createStatement();
            for (String each : settings) {
                syncing.execute(each);
            }
            syncing.execute("CREATE TABLE account (id INTEGER PRIMARY KEY, cents BIGINT NOT NULL)");
            syncing.execute("INSERT INTO account VALUES (1, 0), (2, 0)");
            connection.setAutoCommit(false);
            add = connection.prepareStatement("UPDATE account SET cents = cents + ? WHERE id = ?");
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** {@code synchronous = FULL} syncs the write-ahead log at each commit. */
    static SqlLedger ofSQLite(Path folder) {
        return new SqlLedger(
                "jdbc:sqlite:" + folder.resolve("ledger"),
                "",
                "PRAGMA journal_mode = WAL",
                "PRAGMA synchronous = FULL");
    }

    /** H2 does not fsync on commit, so a statement does that afterwards. */
    static SqlLedger ofH2(Path folder) {
        return new SqlLedger("jdbc:h2:" + folder.resolve("ledger").toAbsolutePath(), "CHECKPOINT SYNC");
    }

    @Override
    public void deposit(long cents) {
        try {
            add(1, cents);
            commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void transfer(long cents) {
        try {
            add(1, -cents);
            add(2, cents);
            commit();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void add(int account, long cents) throws SQLException {
        add.setLong(1, cents);
        add.setInt(2, account);
        add.executeUpdate();
    }

    private void commit() throws SQLException {
        connection.commit();
        if (!sync.isEmpty()) {
            syncing.execute(sync);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
