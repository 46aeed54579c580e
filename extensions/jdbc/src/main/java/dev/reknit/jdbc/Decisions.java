package dev.reknit.jdbc;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.Participant;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The table in which transactions write that they decide. Each row belongs to an atomic unit, and is there if the unit is kept. A row may be deleted when all
 * stores know what became of the unit.
 *
 * <p>Who looks for a row must not miss a transaction that is about to commit. So it inserts a row with the same key: the database has it wait until the other
 * transaction has ended, and refuses it if that has committed. The other may not have written its row yet, as in a process that is paused. So
 * the abort row stays, and keeps it from committing, until its session has ended on the server. Safe for use by several threads.
 */
class Decisions {
    /** Has the name of the database, which stays the same if that moves to another server. */
    private static final String SELF = "database";

    private static final String TAKEN = "23505";

    /** So many rows are deleted at a time. */
    private static final int BATCH = 50;

    private final DataSource target;
    private final Queue<Finished> finished = new ArrayDeque<>();
    private volatile @Nullable Database database;
    private volatile String name = "";

    /** With its schema, since a transaction may have gone to another one. */
    private volatile String table = "reknit_decision";

    /** Why there is no table; null if it is there, or may be. */
    private volatile @Nullable StoreException missing;

    record Finished(UUID unit, List<Participant> others) {
        boolean isSettled() {
            return others.stream().allMatch(Participant::isSettled);
        }
    }

    Decisions(DataSource target) {
        this.target = target;
    }

    /** Creates the table, unless it is there or the database cannot be reached; then the next call tries again. */
    final void prepare() {
        if (name.isEmpty() && missing == null) {
            try {
                Database unused = database();
            } catch (StoreException notYet) {
                // Who is about to connect finds out.
            }
        }
    }

    /** @throws StoreException if it cannot be used */
    private synchronized Database database() {
        Database known = database;
        if (known == null) {
            known = JdbcStore.connect(target);
            try {
                known.require(Table.DECISION);
                String query = known.dialect().decisionTable();
                table = known.execute((connection, again) -> text(connection, query));
                name = Deciders.PREFIX + known + " " + known.transact((connection, again) -> identity(connection));
            } catch (IOException e) {
                String what = "there is no table reknit_decision, and it cannot be created: " + e.getMessage()
                        + ". Atomic methods cannot change this database together with durable objects without it";
                Environment.current()
                        .publish(StoreCode.DATABASE_DECISION_TABLE_MISSING.at(known, "reknit_decision", e));
                missing = new StoreException("In " + known + ", " + what + ".", e);
                throw missing;
            }
            database = known;
            sweep(known);
        }
        return known;
    }

    /** Deletes the abort rows that have nobody to block any more. */
    private void sweep(Database database) {
        String sql = "delete from " + table + " where not kept and id <> '" + SELF + "' and "
                + database.dialect().sessionsEnded();
        try {
            int unused = database.execute((connection, again) -> {
                try (Statement statement = connection.createStatement()) {
                    return statement.executeUpdate(sql);
                }
            });
        } catch (IOException unreachable) {
            // They do no harm, and the next start tries again.
        }
    }

    private static String text(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }

    private String identity(Connection connection) throws SQLException {
        String sql = "select method from " + table + " where id = '" + SELF + "'";
        try (Statement statement = connection.createStatement()) {
            try (ResultSet rows = statement.executeQuery(sql)) {
                if (rows.next()) {
                    return rows.getString(1);
                }
            }
            String identity = UUID.randomUUID().toString();
            statement.executeUpdate("insert into " + table + " (id, kept, stores, method, written) values ('" + SELF
                    + "', false, 0, '" + identity + "', 0)");
            return identity;
        }
    }

    /** Which participant the stores ask. */
    final String name() {
        return name.isEmpty() ? Deciders.PREFIX + "a database" : name;
    }

    final boolean knows(String participant) {
        Database unused = database();
        return participant.endsWith(name.substring(name.lastIndexOf(' ')));
    }

    /** Whether a transaction has changed anything, as far as the database tells that. */
    final boolean isChanged(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select " + dialect().isChanged())) {
            return rows.next() && rows.getBoolean(1);
        }
    }

    /** @throws SQLException if it has no {@link #name} yet by which a store could find it */
    final void checkReady() throws SQLException {
        Dialect unused = dialect();
    }

    private Dialect dialect() throws SQLException {
        Database known = database;
        if (known == null) {
            throw new SQLException(missing == null ? "the database was not reached yet" : missing.getMessage());
        }
        return known.dialect();
    }

    /**
     * Writes that a transaction decides, and deletes old rows with it.
     *
     * @return what is to be {@linkplain #putBack put back} if it does not commit
     */
    List<Finished> write(Connection connection, AtomicUnit unit, int stores) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("insert into " + table + dialect().decide())) {
            insert.setString(1, unit.id().toString());
            insert.setInt(2, stores);
            insert.setString(3, unit.toString());
            insert.setLong(4, System.currentTimeMillis());
            boolean unused = insert.execute();
        }
        List<Finished> settled = takeSettled();
        if (!settled.isEmpty()) {
            delete(connection, settled.stream().map(Finished::unit).toList(), "");
        }
        return settled;
    }

    /** Each goes to one transaction: two that delete the same row would wait for each other, or fail. */
    private List<Finished> takeSettled() {
        synchronized (finished) {
            if (finished.size() < 2 * BATCH) {
                return List.of();
            }
            List<Finished> settled = new ArrayList<>(BATCH);
            for (int looked = 0; looked < 2 * BATCH && settled.size() < BATCH; looked++) {
                Finished oldest = finished.remove();
                (oldest.isSettled() ? settled : finished).add(oldest);
            }
            return settled;
        }
    }

    final void putBack(List<Finished> deleted) {
        synchronized (finished) {
            finished.addAll(deleted);
        }
    }

    private void delete(Connection connection, List<UUID> units, String condition) throws SQLException {
        for (int from = 0; from < units.size(); from += BATCH) {
            int count = Math.min(BATCH, units.size() - from);
            try (PreparedStatement delete = connection.prepareStatement(
                    "delete from " + table + " where id in (?" + ", ?".repeat(count - 1) + ")" + condition)) {
                for (int i = 0; i < count; i++) {
                    delete.setString(i + 1, units.get(from + i).toString());
                }
                delete.executeUpdate();
            }
        }
    }

    /** Whether a unit is kept. Waits for a transaction that has written its row, and blocks one that has not. */
    boolean isKept(UUID unit) {
        Database asked = database();
        try {
            return asked.execute((connection, again) -> !block(connection, unit) && isCommitted(connection, unit));
        } catch (IOException e) {
            throw new StoreException(
                    "It is not known what became of an atomic method, since " + asked
                            + " does not say whether it has committed: " + e.getMessage() + ".",
                    e);
        }
    }

    /** Inserts the row of a transaction that has not committed, and never will: nobody else can insert it then. False if there is one already. */
    private boolean block(Connection connection, UUID unit) throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "insert into " + table + " (id, kept, stores, method, written) values (?, false, 0, '', "
                        + dialect().now() + ")")) {
            insert.setString(1, unit.toString());
            return insert.executeUpdate() > 0;
        } catch (SQLException e) {
            if (!TAKEN.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }

    /** Whether a transaction that has ended has committed. */
    final boolean isCommitted(Connection connection, UUID unit) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("select kept from " + table + " where id = ?")) {
            select.setString(1, unit.toString());
            try (ResultSet rows = select.executeQuery()) {
                return rows.next() && rows.getBoolean(1);
            }
        }
    }

    /** All others know that a unit is kept. Its row is deleted when that is safe, with others. */
    final void finished(UUID unit, List<Participant> others) {
        synchronized (finished) {
            finished.add(new Finished(unit, List.copyOf(others)));
        }
    }

    /** The stores that took part alone in them know that they are kept. */
    final void forget(List<UUID> units) {
        try {
            boolean unused = database().transact((connection, again) -> {
                delete(connection, units, " and stores = 1");
                return true;
            });
        } catch (StoreException | IOException unreachable) {
            // They do no harm.
        }
    }
}
