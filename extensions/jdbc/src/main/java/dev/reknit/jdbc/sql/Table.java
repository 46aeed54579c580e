package dev.reknit.jdbc.sql;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Locale;

/** Reknit's tables. Their only definition is the published DDL, {@link Dialect#schema()}. */
public enum Table {
    LEASE,
    FILE,
    PIECE,
    OBJECT,
    OUTBOX,
    DECISION,
    QUORUM,
    RUN_STORE,
    RUN,
    STEP,
    MESSAGE,
    SLOW_STEP;

    /** Returns whether a connection sees this table. Does not abort its transaction. */
    public boolean exists(Connection connection) throws SQLException {
        return Dialect.of(connection).sql().hasTable(connection, toString());
    }

    /**
     * Creates this table. Except in PostgreSQL, this commits the connection's transaction.
     *
     * @throws SQLException if the creation fails or is not allowed; in the latter case the message names the remedy
     */
    public void create(Connection connection, boolean allowed) throws SQLException {
        String schema = EnumSet.of(RUN_STORE, RUN, STEP, MESSAGE, SLOW_STEP).contains(this)
                ? "schema-postgresql-workflows.sql"
                : Dialect.of(connection).schema();
        if (!allowed) {
            throw new SQLException(
                    "the table " + this + " is missing, and " + JdbcSettings.PREFIX + JdbcSettings.CREATE
                            + " is off. Apply dev/reknit/jdbc/" + schema + " from the reknit-jdbc jar",
                    "42P01");
        }
        try (InputStream file = Table.class.getResourceAsStream("/dev/reknit/jdbc/" + schema)) {
            if (file == null) {
                throw new NoSuchFileException(schema);
            }
            String all = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            int start = all.indexOf("create table if not exists " + this + " ");
            Sql.execute(connection, all.substring(start).split(";(?!\\s*create index)", 2)[0]);
        } catch (IOException e) {
            throw new SQLException("cannot read dev/reknit/jdbc/" + schema + ". Keep it when repackaging the jar", e);
        }
    }

    @Override
    public String toString() {
        return "reknit_" + name().toLowerCase(Locale.ROOT);
    }
}
