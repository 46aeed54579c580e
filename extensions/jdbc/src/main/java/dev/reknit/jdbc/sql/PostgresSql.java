package dev.reknit.jdbc.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The SQL of PostgreSQL. Settings are local to the transaction, as pools and PgBouncer require, unless stated
 * otherwise. Workflows run only on PostgreSQL, so their statements are in their own package.
 */
public final class PostgresSql implements DialectSql {
    /** Makes an insert skip a row whose key exists. A duplicate key would abort the transaction. */
    public static final String UNLESS_PRESENT = " on conflict do nothing";

    /** Has a row if the transaction has written. */
    public static final String HAS_WRITTEN = "select 1 where txid_current_if_assigned() is not null";

    /** Has a row if the user may run PL/pgSQL. */
    public static final String MAY_RUN_BLOCKS =
            "select 1 from pg_language where lanname = 'plpgsql' and has_language_privilege(oid, 'usage')";

    /** Returns whether the user may read and write the tables of a shared store. The parameter is their schema. */
    public static final String MAY_USE_STORE = "select count(*) filter (where has_schema_privilege(n.oid, 'usage')"
            + " and has_table_privilege(c.oid, 'select') and has_table_privilege(c.oid, 'insert')"
            + " and has_table_privilege(c.oid, 'update') and has_table_privilege(c.oid, 'delete')) = count(*)"
            + " and count(*) >= 4 from pg_class c join pg_namespace n on n.oid = c.relnamespace where n.nspname = ?"
            + " and c.relname in ('reknit_lease', 'reknit_object', 'reknit_file', 'reknit_piece', 'reknit_outbox')";

    /**
     * Prepares the planner for a transaction that fills tables. A scan that was planned for an empty table would be
     * reused for the full one. The penalty for a scan that cannot be avoided would start the JIT compiler.
     */
    public static final String AVOID_SCANS = "select set_config(name, 'off', true) from pg_settings"
            + " where name in ('enable_seqscan', 'enable_nestloop', 'jit')";

    /**
     * The condition that all sessions that were open when a decision was written have ended. A session whose start time
     * this user may not see counts as old. The extra minute allows for a clock that was set back.
     */
    public static final String SESSIONS_ENDED =
            "not exists (select 1 from pg_stat_activity where datname = current_database()"
                    + " and usename is not null and pid <> pg_backend_pid()"
                    + " and coalesce(extract(epoch from backend_start) * 1000, 0) <= written + 60000)";

    /** Raises {@code synchronous_commit} to at least {@code on}. */
    private static final String DURABLE = "case current_setting('synchronous_commit') when 'remote_apply' then ''"
            + " else set_config('synchronous_commit', 'on', true) end";

    /** The locks of a prepared transaction have no process, and share a virtual id with the lock on its own id. */
    private static final String PREPARED_ON_TABLE = "select gid from pg_prepared_xacts p"
            + " where database = current_database() and exists (select 1 from pg_locks own"
            + " join pg_locks other on other.virtualtransaction = own.virtualtransaction"
            + " where own.transactionid = p.transaction and own.pid is null and other.relation = to_regclass(?))"
            + " order by prepared";

    /**
     * The setting that counts the changes of a transaction. It has a value for the session and a local one, and comes
     * with a lock on a catalog, its <i>witness</i>.
     */
    public static final class Counter {
        private static final String NAME = "reknit.changes";
        private static final String WITNESS = "pg_catalog.pg_ts_template";

        /** An expression for the text of the setting; empty if it has none. */
        public static final String VALUE = "coalesce(current_setting('" + NAME + "', true), '')";

        /** Returns the text without taking a snapshot. */
        public static final String SHOW = "show " + NAME;

        /** As {@link #set}, but as a query with the two values as its parameters. */
        public static final String SET_BY_QUERY = "select set_config('" + NAME + "', ?, false) || set_config('" + NAME
                + "', ?, true) where not exists (select from " + WITNESS + " where false)";

        /** Returns a positive number if the setting is empty although the witness is still locked. */
        public static final String WAS_RESET =
                "select count(*) from pg_catalog.pg_locks where pid = pg_backend_pid() and relation = '" + WITNESS
                        + "'::regclass and " + VALUE + " = ''";

        private Counter() {}

        /** Returns the statements that set both values and lock the witness, without taking a snapshot. */
        public static String set(String ofSession, String local) {
            return "set " + NAME + " = '" + ofSession + "'; set local " + NAME + " = '" + local + "'; lock table "
                    + WITNESS + " in access share mode";
        }
    }

    PostgresSql() {}

    // ---- the server and its tables

    @Override
    public String now() {
        return "cast(extract(epoch from clock_timestamp()) * 1000 as bigint)";
    }

    @Override
    public boolean isStandby(Connection connection) throws SQLException {
        return Sql.number(connection, "select cast(pg_is_in_recovery() as int)") != 0;
    }

    @Override
    public String unlessStandby(int value, int onStandby) {
        return "case when pg_is_in_recovery() then " + onStandby + " else " + value + " end";
    }

    @Override
    public boolean hasTable(Connection connection, String table) throws SQLException {
        return Sql.number(connection, "select count(to_regclass('" + table + "'))") > 0;
    }

    @Override
    public String schemaOf(String table) {
        return "select nspname from pg_namespace n join pg_class c on relnamespace = n.oid"
                + " where c.oid = to_regclass('" + table + "')";
    }

    // ---- transactions

    /** The driver would set the level of a session, which PgBouncer then gives to other clients. */
    @Override
    public void begin(Connection connection, int isolation) throws SQLException {
        String level = isolation == Connection.TRANSACTION_READ_COMMITTED ? "read committed" : "repeatable read";
        Sql.execute(connection, "begin isolation level " + level + (connection.isReadOnly() ? " read only" : ""));
        connection.setAutoCommit(false);
    }

    /**
     * Makes the commit durable, and has the server end the transaction of a client that is paused or cut off, whose row
     * locks would block all others.
     */
    @Override
    public String locking() {
        return "(set_config('idle_in_transaction_session_timeout', '2000', true) || " + DURABLE + ")";
    }

    /** A shorter limit of the session stays in force, unless Reknit keeps the transaction alive itself. */
    @Override
    public String lockingFor(long idleMillis, boolean isKeptAlive) {
        String limit = "set_config('idle_in_transaction_session_timeout', '" + idleMillis + "', true)";
        String unlessShorter = "case when cast(current_setting('idle_in_transaction_session_timeout') as interval)"
                + " between '1 ms' and '" + idleMillis + " ms' then '' else " + limit + " end";
        return "(" + (isKeptAlive ? limit : unlessShorter) + " || " + DURABLE + ")";
    }

    /** Returns the statement that sets how long the transaction may be idle. */
    public static String limitIdleTime(long millis) {
        return "set local idle_in_transaction_session_timeout = " + millis;
    }

    /**
     * Makes the commit durable, and limits how long a paused process blocks readers. The third column identifies the
     * server, and the fourth has the {@link Counter}.
     */
    @Override
    public String afterDecision() {
        return " returning case when cast(current_setting('idle_in_transaction_session_timeout') as interval)"
                + " not between '1 ms' and '10 s'"
                + " then set_config('idle_in_transaction_session_timeout', '10000', true) end,"
                + " case when current_setting('synchronous_commit') not in ('on', 'remote_apply')"
                + " then set_config('synchronous_commit', 'on', true) end,"
                + " date_part('epoch', pg_postmaster_start_time())::text, " + Counter.VALUE;
    }

    @Override
    public List<String> preparedTransactions(Connection connection, String table) throws SQLException {
        return Sql.run(connection, PREPARED_ON_TABLE, table);
    }

    // ---- row locks

    @Override
    public String share() {
        return "for share";
    }

    @Override
    public String deadlockState() {
        return "40P01";
    }

    /**
     * Returns the statement that limits the waits for locks. In auto-commit mode, a plain {@code set local} would log a
     * warning. A query of {@code set_config} fails with {@code prepareThreshold=-1}, where the driver confuses two
     * result sets.
     */
    public static String limitLockWaits(long millis, boolean isAutoCommit) {
        String set = "set local lock_timeout = " + millis;
        return isAutoCommit ? "do $$ begin " + set + "; end $$" : set;
    }

    /** Wraps a locking query, so that the time for which it has waited is deducted from the limit on idle time. */
    public static String deductingWait(String query, long limitMillis, long minMillis) {
        String waited = "cast(extract(epoch from clock_timestamp() - statement_timestamp()) * 1000 as bigint)";
        String left = "greatest(" + minMillis + ", " + limitMillis + " - " + waited + ")";
        return "select *, set_config('idle_in_transaction_session_timeout', cast(" + left + " as text), true) from ("
                + query + ") locked";
    }

    /** Returns the clause that orders rows as their names are ordered among its parameters. */
    public static String inOrderOfNames(int rows) {
        return " order by array_position(array[?" + ", ?".repeat(rows - 1) + "], name)";
    }

    /**
     * Returns the statement that locks the missing row of an object by inserting it. The parameters are the name of its
     * lease, and twice its own name.
     *
     * @param locking a result of {@link #lockingFor}
     */
    public static String insertObject(String owner, long leaseExpires, String locking) {
        return "with lease as (insert into reknit_lease (name, token, holder, process, expires) select ?, 1, '', '', "
                + leaseExpires + " where " + locking + " is not null"
                + " and not exists (select 1 from reknit_object where name = ?) on conflict do nothing returning id)"
                + " insert into reknit_object (id, name, version, owner, movable, outbox) select id, ?, 0, '"
                + owner + "', false, false from lease returning id, version, since, outbox";
    }

    // ---- writes that save a round trip

    public static String returning(String write, String columns) {
        return write + " returning " + columns;
    }

    /**
     * Returns the statement that advances the version of an object, and inserts a piece if it has done so. The last
     * parameters are the file, position and data of the piece.
     */
    public static String advanceWithPiece(String advance, String insertPiece) {
        return "with own as (" + advance + " returning id, version) " + insertPiece
                + " select id, ?, ?, version, ? from own";
    }

    /**
     * Returns the statement that inserts the tail of a store's log in the application's transaction. It returns a row
     * if the store's lease meets a condition, which only a transaction at read committed can tell.
     */
    public static String insertTail(String insertPiece, String condition) {
        return insertPiece + " select id, ?, ?, ?, ? from reknit_lease where " + condition
                + " and current_setting('transaction_isolation') = 'read committed' for key share returning 1";
    }

    /** Joins {@link #insertTail} and the insert of a decision. A fifth column shows whether the tail was inserted. */
    public static String decideWithTail(String insertTail, String insertDecision) {
        return "with tail as (" + insertTail + ") " + insertDecision + ", exists (table tail)";
    }
}
