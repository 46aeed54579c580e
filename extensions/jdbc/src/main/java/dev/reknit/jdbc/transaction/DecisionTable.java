package dev.reknit.jdbc.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.jdbc.folder.PiggybackedTails;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.MySqlSql;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.PreparedTransactions;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.event.StoreCode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The table {@code reknit_decision} of one database. A transaction inserts a row for its object transaction, so the
 * object transaction has committed exactly if the row exists. The row is deleted once all stores have recorded the
 * outcome durably.
 *
 * <p>A reader must not miss a transaction that is about to commit. So it inserts an abort row with the same key: the
 * database makes it wait for the other transaction, and rejects it if that commits. The abort row also stops a paused
 * process that has not inserted its row yet, and stays until all sessions of that time have ended. Thread-safe.
 */
public final class DecisionTable {
    /** The key of the row with the database's identity, which survives a move to another server. */
    private static final String SELF = "database";

    private static final String COLUMNS = " (id, kept, stores, method, written) values ";

    /** Rows are deleted in batches of this size. */
    private static final int BATCH = 50;

    private final Dialect dialect;
    private final String place;
    private final String identity;
    private final String name;

    /** The table's name, qualified by its schema because a transaction may switch to another schema. */
    private final String table;

    private final String insert;
    private final Map<String, String> withTail = new ConcurrentHashMap<>();

    /** Committed decisions whose rows still exist, oldest first. */
    @GuardedBy("this")
    private final Queue<Decision> finished = new ArrayDeque<>();

    @GuardedBy("this")
    private @Nullable String loss;

    private DecisionTable(Connection connection, String table, String identity) throws SQLException {
        this.dialect = Dialect.of(connection);
        this.place = DatabaseNames.of(String.valueOf(connection.getMetaData().getURL()));
        this.identity = identity;
        this.name = Deciders.PREFIX + place + " " + identity;
        this.table = table;
        this.insert = "insert into " + table + COLUMNS + "(?, true, ?, ?, ?)"
                + dialect.sql().afterDecision();
    }

    /** Returns the table that a connection sees; null if it is not set up. Safe inside a transaction. */
    static @Nullable DecisionTable find(Connection connection) throws SQLException {
        return Table.DECISION.exists(connection) ? read(connection, visibleName(connection)) : null;
    }

    /** Returns the table with a {@link #name}, in any schema; null if it is not in this database. */
    static @Nullable DecisionTable find(Connection connection, String name) throws SQLException {
        DecisionTable visible = find(connection);
        if (visible != null && visible.isNamed(name)) {
            return visible;
        }
        String schemas =
                "select table_schema from information_schema.tables where lower(table_name) = 'reknit_decision'";
        for (String schema : Sql.run(connection, schemas)) {
            DecisionTable other = read(connection, qualified(connection, schema));
            if (other != null && other.isNamed(name)) {
                return other;
            }
        }
        return null;
    }

    /** Creates the table and its identity where they are missing. The connection must be in auto-commit mode. */
    public static DecisionTable setUp(Connection connection, boolean mayCreate) throws SQLException {
        DecisionTable found = find(connection);
        if (found != null) {
            return found;
        }
        try {
            if (!Table.DECISION.exists(connection)) {
                Table.DECISION.create(connection, mayCreate);
            }
        } catch (SQLException failure) {
            if (!Table.DECISION.exists(connection)) { // If the table exists now, another session has created it first.
                throw failure;
            }
        }
        try {
            String durably = Dialect.of(connection).sql().afterDecision();
            Sql.run(
                    connection,
                    "insert into reknit_decision" + COLUMNS + "(?, false, 0, ?, 0)" + durably,
                    SELF,
                    UUID.randomUUID().toString());
        } catch (SQLException failure) {
            if (find(connection) == null) { // If the identity exists now, another session has inserted it first.
                throw failure;
            }
        }
        return Objects.requireNonNull(find(connection));
    }

    private static String visibleName(Connection connection) throws SQLException {
        String schema = Dialect.of(connection).sql().schemaOf("reknit_decision");
        return qualified(connection, Sql.run(connection, schema).get(0));
    }

    private static String qualified(Connection connection, String schema) throws SQLException {
        String quote = connection.getMetaData().getIdentifierQuoteString();
        return quote + schema.replace(quote, quote + quote) + quote + ".reknit_decision";
    }

    private static @Nullable DecisionTable read(Connection connection, String table) throws SQLException {
        List<String> identity = Sql.run(connection, "select method from " + table + " where id = ?", SELF);
        return identity.isEmpty() ? null : new DecisionTable(connection, table, identity.get(0));
    }

    /** Returns the name by which a store finds this table after a crash. */
    String name() {
        return name;
    }

    Dialect dialect() {
        return dialect;
    }

    /** Returns the quoted name of its schema. */
    String schema() {
        return table.substring(0, table.lastIndexOf('.'));
    }

    boolean isNamed(String participant) {
        return participant.endsWith(identity);
    }

    // ---- deciding

    /**
     * The answer to an insert.
     *
     * @param server a value that changes with each failover
     * @param hasTail whether the tail was inserted too
     * @param counter the text of the {@link TransactionCounter.Setting}; empty in other databases
     */
    record Inserted(String server, boolean hasTail, String counter) {}

    /** Inserts the row of an object transaction, and in the same round trip the tail of a store's log. */
    Inserted insert(Connection connection, UUID unit, int stores, String method, PiggybackedTails.@Nullable Insert tail)
            throws SQLException {
        Object[] row = {unit.toString(), stores, method, System.currentTimeMillis()};
        if (tail != null) {
            List<Object> all = new ArrayList<>(tail.parameters());
            Collections.addAll(all, row);
            String both = withTail.computeIfAbsent(tail.sql(), sql -> PostgresSql.decideWithTail(sql, insert));
            return Sql.list(
                            connection,
                            both,
                            found -> new Inserted(found.getString(3), found.getBoolean(5), found.getString(4)),
                            all.toArray())
                    .get(0);
        }
        if (dialect == Dialect.POSTGRESQL) {
            return Sql.list(
                            connection,
                            insert,
                            found -> new Inserted(found.getString(3), false, found.getString(4)),
                            row)
                    .get(0);
        }
        List<String> server = Sql.run(connection, insert, row);
        if (dialect == Dialect.MYSQL) {
            server = Sql.run(connection, MySqlSql.SERVER);
        }
        return new Inserted(String.join("", server), false, "");
    }

    /**
     * Checks that a server has the latest transactions that other servers acknowledged. A failover to an asynchronous
     * standby may have lost their rows, while their objects are committed.
     *
     * @throws SQLException if a transaction was lost, and on every later call
     */
    synchronized void verify(Connection connection, String server) throws SQLException {
        List<String> lost = new ArrayList<>(0);
        Boolean mayBePrepared = null;
        for (Decision each : finished) {
            if (loss == null && !each.server().equals(server)) {
                // A crash can leave the branch that inserted the row in the prepared state. Check for prepared branches
                // before the row, because the manager may commit the branch in between.
                mayBePrepared = mayBePrepared != null
                        ? mayBePrepared
                        : !prepared(connection).isEmpty();
                if (isCommitted(connection, each.transaction()) || !each.isStillOwned()) {
                    each.seenOn(server);
                } else if (!mayBePrepared) {
                    lost.add(each.method());
                }
            }
        }
        if (!lost.isEmpty()) {
            loss = place + " has lost at least " + lost.size() + " committed transactions, probably in a failover."
                    + " Restart the application, and reconcile the rows and objects of " + new TreeSet<>(lost);
            Environment.current()
                    .publish(StoreCode.DATABASE_TRANSACTIONS_LOST.at(place, lost.size(), new TreeSet<>(lost)));
        }
        if (loss != null) {
            throw new SQLException(loss, "40000");
        }
    }

    /** Queues a row for deletion. */
    synchronized void finished(Decision decision) {
        finished.add(decision);
    }

    /**
     * Removes and returns obsolete rows for one transaction to delete. Two transactions that deleted the same row would
     * block each other, or fail.
     */
    synchronized List<Decision> takeObsolete() {
        if (finished.size() < 2 * BATCH) {
            return List.of();
        }
        List<Decision> settled = new ArrayList<>(BATCH);
        for (int looked = 0; looked < 2 * BATCH && settled.size() < BATCH; looked++) {
            Decision oldest = finished.remove();
            (oldest.isSettled() ? settled : finished).add(oldest);
        }
        return settled;
    }

    /**
     * Deletes the rows of object transactions.
     *
     * @param mostStores the rows of object transactions with more stores than this are kept, since those stores may
     *     still look them up
     */
    void delete(Connection connection, List<UUID> transactions, int mostStores) throws SQLException {
        for (int from = 0; from < transactions.size(); from += BATCH) {
            Object[] ids = transactions.subList(from, Math.min(transactions.size(), from + BATCH)).stream()
                    .map(UUID::toString)
                    .toArray();
            String delete = dialect.sql().deleteByKey(table);
            Sql.run(
                    connection,
                    delete + " where id in (?" + ", ?".repeat(ids.length - 1) + ") and stores <= " + mostStores,
                    ids);
        }
    }

    // ---- recovery, in auto-commit mode

    /** Returns the prepared XA branches that may have a row of this table. */
    List<String> prepared(Connection connection) throws SQLException {
        return PreparedTransactions.on(connection, table);
    }

    /**
     * Returns whether an object transaction has committed. Waits for a transaction that has inserted the object
     * transaction's row, and prevents any later insert of that row.
     *
     * @param prepared the result of {@link #prepared}. These branches last until their manager recovers, so the wait is
     *     cut short; otherwise the server would keep each abandoned session waiting
     */
    public boolean resolve(Connection connection, UUID unit, List<String> prepared) throws SQLException {
        if (!Sql.run(connection, "select method from " + table + " where id = ?", SELF)
                .contains(identity)) {
            throw new SQLException("the data source no longer leads to the database of the " + name);
        }
        try (PreparedStatement abort = connection.prepareStatement(
                "insert into " + table + COLUMNS + "(?, false, 0, '', " + dialect.now() + ")")) {
            abort.setString(1, unit.toString());
            if (!prepared.isEmpty()) {
                abort.setQueryTimeout(1);
            }
            abort.executeUpdate();
            return false;
        } catch (SQLException failure) {
            if (SqlAdvice.isDuplicateKey(failure)) {
                return isCommitted(connection, unit);
            }
            throw prepared.isEmpty() || !SqlAdvice.isPassing(failure)
                    ? failure
                    : new SQLTransientException(PreparedTransactions.advice(prepared), failure);
        }
    }

    private boolean isCommitted(Connection connection, UUID unit) throws SQLException {
        return !Sql.run(connection, "select 1 from " + table + " where id = ? and kept", unit.toString())
                .isEmpty();
    }

    /** Deletes the abort rows that have no session left to block, if the database can tell. */
    void sweep(Connection connection) {
        try {
            if (dialect == Dialect.POSTGRESQL) {
                String delete = "delete from " + table + " where not kept and id <> ? and ";
                Sql.run(connection, delete + PostgresSql.SESSIONS_ENDED, SELF);
            }
        } catch (SQLException failure) {
            // Leftover rows do no harm, and the next start tries again.
        }
    }
}
