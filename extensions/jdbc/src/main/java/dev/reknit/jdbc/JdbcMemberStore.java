package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.quorum.MemberStore;
import dev.reknit.runtime.quorum.Quorum;
import java.io.IOException;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores the cells of a quorum member as rows. Each change is one statement, so a paused process holds no lock. Nothing
 * is retried here: the quorum continues with the other members.
 */
final class JdbcMemberStore implements MemberStore {
    private final Driver driver;
    private final String url;
    private @Nullable Database database;

    JdbcMemberStore(Driver driver, String url) {
        this.driver = driver;
        this.url = url;
    }

    private synchronized Database database() {
        if (database == null) {
            database = JdbcStore.connect(driver, url).once(Quorum.PATIENCE.toMillis());
        }
        return database;
    }

    @Override
    public void prepare() throws IOException {
        database().require(Table.QUORUM);
    }

    @Override
    public byte @Nullable [] read(long cell) throws IOException {
        Optional<byte[]> found = database().execute((connection, again) -> {
            try (PreparedStatement select =
                    connection.prepareStatement("select data from reknit_quorum where cell = ?")) {
                select.setLong(1, cell);
                try (ResultSet row = select.executeQuery()) {
                    return row.next() ? Optional.of(row.getBytes(1)) : Optional.empty();
                }
            } catch (SQLException e) {
                if (SqlAdvice.isTableMissing(e)) {
                    return Optional.empty();
                }
                throw e;
            }
        });
        return found.orElse(null);
    }

    @Override
    public boolean replace(long cell, byte @Nullable [] expected, byte[] next) throws IOException {
        String safely = "(" + database().dialect().locking() + ") is not null";
        String sql = expected == null
                ? "insert into reknit_quorum (data, cell) values (?, ? + case when " + safely + " then 0 end)"
                : "update reknit_quorum set data = ? where cell = ? and data = ? and " + safely;
        return database().execute((connection, again) -> {
            try (PreparedStatement change = connection.prepareStatement(sql)) {
                change.setBytes(1, next);
                change.setLong(2, cell);
                if (expected != null) {
                    change.setBytes(3, expected);
                }
                return change.executeUpdate() == 1;
            } catch (SQLException e) {
                if (SqlAdvice.isDuplicateKey(e)) {
                    return false;
                }
                throw e;
            }
        });
    }

    @Override
    public long millis() throws IOException {
        String sql = "select " + database().dialect().now();
        return database().execute((connection, again) -> Sql.number(connection, sql));
    }

    @Override
    public synchronized void close() {
        if (database != null) {
            database.close();
        }
    }
}
