package dev.reknit.samples.banktransfer;

import dev.reknit.jdbc.AtomicDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A PostgreSQL table with one row per transfer. This is plain JDBC: the data source enlists each statement in the
 * transaction of the enclosing {@code @Atomic} method.
 */
record Ledger(DataSource database) {
    /** Opens the ledger at a JDBC URL, and creates its table if necessary. */
    static Ledger at(String url) throws SQLException {
        PGSimpleDataSource postgres = new PGSimpleDataSource();
        postgres.setUrl(url);
        Ledger ledger = new Ledger(AtomicDataSource.of(postgres));
        try (Connection connection = ledger.database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists transfer (payer int, payee int, cents bigint)");
        }
        return ledger;
    }

    void enter(int payer, int payee, long cents) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("insert into transfer values (?, ?, ?)")) {
            insert.setInt(1, payer);
            insert.setInt(2, payee);
            insert.setLong(3, cents);
            insert.executeUpdate();
        }
    }

    /** Returns the net amount that each account has received. */
    Map<Integer, Long> changes() throws SQLException {
        Map<Integer, Long> changes = new HashMap<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(
                        "select account, sum(cents) from (select payee as account, cents from"
                                + " transfer union all select payer, -cents from transfer) as moved group by account")) {
            while (rows.next()) {
                changes.put(rows.getInt(1), rows.getLong(2));
            }
        }
        return changes;
    }
}
