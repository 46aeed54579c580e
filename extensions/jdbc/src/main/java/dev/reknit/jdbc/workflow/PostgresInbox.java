package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Address;
import dev.reknit.workflow.internal.store.RunStore.Message;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@code reknit_message}, a table that is created when it is first needed. Thread-safe.
 *
 * <p>A sender only inserts, so its transaction locks no run. Every process looks for messages that are marked as fresh,
 * and wakes their runs. While a run is RUNNING, its execution may have read the table before the message was committed,
 * so only the owner's {@link MessageFeeds} remove the mark. Any later execution sees the message.
 */
final class PostgresInbox implements RunStore.Inbox {
    private static final int WAKE_BATCH = 500;
    private static final long TABLE_CHECK_MILLIS = 2000;
    private static final long RECHECK_MILLIS = TimeUnit.HOURS.toMillis(1);
    static final String ITS_RUN = "(r.name, r.key, r.store) = (m.name, m.key, m.store)";

    /**
     * Is true for all rows of the query {@code f}, but PostgreSQL estimates that few pass. With statistics from a
     * backlog, it would otherwise scan a whole table to join a single row.
     */
    private static final String FEW = " and nullif(f.ctid, f.ctid) is null";

    /**
     * Updates the messages that the query {@code f} has locked. Joins by their addresses, because PostgreSQL plans a
     * lookup of several ids as a scan of all messages while the table is small, and caches that plan.
     */
    static final String CLEAR_FRESH = " update reknit_message m set fresh = false from f where m.ctid = f.ctid" + FEW;

    /** The sum keeps PostgreSQL from reading the queues of all keys by the index on {@code expires}. */
    private static final String EXPIRES_AT = " and expires + 0 = ";

    private final PostgresRunStore runs;
    private final Database database;
    private final UUID store;
    private final StepRows payloads;
    private final RunTransactions transactions;
    private final MessageFeeds feeds;
    private final Set<Address> arrivals = ConcurrentHashMap.newKeySet();
    private volatile boolean exists;
    private volatile long nextTableCheck;

    PostgresInbox(
            PostgresRunStore runs, Database database, UUID store, StepRows payloads, RunTransactions transactions) {
        this.runs = runs;
        this.database = database;
        this.store = store;
        this.payloads = payloads;
        this.transactions = transactions;
        feeds = new MessageFeeds(runs, this, store);
    }

    /** Returns whether any process has created the table. */
    boolean exists() {
        return exists || runs.call("find the messages", (connection, again) -> exists(connection));
    }

    boolean exists(Connection connection) throws SQLException {
        if (!exists && Table.MESSAGE.exists(connection)) {
            exists = true;
        }
        return exists;
    }

    void createTable() {
        if (!exists) {
            runs.call("store messages", (connection, again) -> {
                database.require(connection, Table.MESSAGE);
                return true;
            });
            exists = true;
        }
    }

    @Override
    public Delivery send(Message message) {
        PostgresRunStore.checkKey(message.name(), message.key());
        createTable();
        // Only the message of a cancelled child is empty. An operator who abandons that child may have no keys.
        StepRows.Sealed payload = message.payload().length == 0
                ? new StepRows.Sealed("", message.payload())
                : runs.sealingFor(message.name(), message.key())
                        .seal(message.name(), message.id(), StepRows.MESSAGE, message.payload());
        return transactions.isActive()
                ? transactions.join(false, connection -> insert(connection, message, payload, false))
                : runs.call("send a message", (connection, again) -> insert(connection, message, payload, again));
    }

    /**
     * Inserts a message. On a retry after a lost answer, an existing row with the same time and payload is taken to be
     * this message.
     */
    private Delivery insert(Connection connection, Message message, StepRows.Sealed payload, boolean again)
            throws SQLException {
        // With the state in its condition, the query could scan the index of all ended runs.
        String sql = "with m as (insert into reknit_message select ?, ?, ?, ?, ?, ?, ?, true, ?, ? where true"
                + PostgresRunStore.DURABLY + " on conflict do nothing returning id)"
                + " select exists (select from m), coalesce((select " + PostgresRunStore.ENDED
                + " from reknit_run where store = ? and name = ? and key = ?), false)";
        boolean[] result = Objects.requireNonNull(Sql.first(
                connection,
                sql,
                row -> new boolean[] {row.getBoolean(1), row.getBoolean(2)},
                store,
                message.id(),
                message.name(),
                message.key(),
                message.topic(),
                message.sent(),
                message.expires(),
                payload.keyId(),
                payload.bytes(),
                store,
                message.name(),
                message.key()));
        String own = "select count(*) from reknit_message where store = ? and id = ? and sent = ? and payload = ?";
        if (result[0]
                || (again && Sql.number(connection, own, store, message.id(), message.sent(), payload.bytes()) > 0)) {
            return result[1] ? Delivery.RUN_ENDED : Delivery.ACCEPTED;
        }
        return result[1] && !wasReceived(connection, message) ? Delivery.RUN_ENDED : Delivery.DUPLICATE;
    }

    /** Uses only the given connection, because the pool of a transaction may have no second one. */
    private boolean wasReceived(Connection connection, Message message) throws SQLException {
        String retired = "select count(*) from reknit_message where store = ? and id = ? and name <> ?";
        if (Sql.number(connection, retired, store, message.id(), message.name()) > 0) {
            return true;
        }
        List<StoredRun> run = runs.select(connection, message.name(), message.key());
        return !run.isEmpty()
                && Operations.unread(
                                List.of(message), payloads.history(connection, run.get(0), Integer.MAX_VALUE, false))
                        .isEmpty();
    }

    @Override
    public @Nullable Message next(StoredRun run, String topic, long sentBy, Set<UUID> received) {
        createTable();
        return first(
                run.name(),
                run.key(),
                "name = ? and key = ? and store = ? and topic = ? and sent <= ?"
                        + " and id not in (select unnest(?)::uuid) order by number limit 1",
                run.name(),
                run.key(),
                store,
                topic,
                sentBy,
                received.stream().map(UUID::toString).toArray(String[]::new));
    }

    @Override
    public RunStore.Feed open(StoredRun run) {
        return feeds.open(run);
    }

    /** Reads the first message for a name and key that meets a condition; null if there is none. */
    @Nullable
    Message first(String name, String key, String condition, Object... parameters) {
        String sql = "select id, topic, sent, expires, key_id, payload from reknit_message where " + condition;
        Sql.RowMapper<Message> message = row -> {
            UUID id = row.getObject(1, UUID.class);
            StepRows.Sealed sealed = new StepRows.Sealed(row.getString(5), row.getBytes(6));
            byte[] payload = payloads.open(name, id, StepRows.MESSAGE, sealed);
            return new Message(id, name, key, row.getString(2), row.getLong(3), row.getLong(4), payload);
        };
        return runs
                .call("read a message", (connection, again) -> Sql.list(connection, sql, message, parameters))
                .stream()
                .findFirst()
                .orElse(null);
    }

    /** Keeps only the ids of some messages, until a time. */
    void retire(Set<UUID> ids, long expires) {
        retire(
                "id = any (array(select unnest(?)::uuid))",
                ids.stream().map(UUID::toString).toArray(String[]::new),
                expires);
    }

    private void retire(String condition, Object parameter, long expires) {
        String sql = "update reknit_message set name = name || ?, topic = ?, expires = ?, fresh = false, key_id = '',"
                + " payload = '' where store = ? and " + condition;
        Object[] parameters = {Message.RETIRED, Message.INTERNAL, expires, store, parameter};
        runs.call("retire messages", (connection, again) -> Sql.update(connection, sql, parameters));
    }

    @Override
    public List<Message> list(String name, String key) {
        String sql =
                "select id, topic, sent, expires from reknit_message where name = ? and key = ? and store = ? order by number";
        Sql.RowMapper<Message> message = row -> new Message(
                row.getObject(1, UUID.class), name, key, row.getString(2), row.getLong(3), row.getLong(4), new byte[0]);
        return existedRecently()
                ? runs.call(
                        "list messages", (connection, again) -> Sql.list(connection, sql, message, name, key, store))
                : List.of();
    }

    /** Like {@link #exists}, but rarely asks the database, so that an application without messages pays nothing. */
    private boolean existedRecently() {
        if (!exists && runs.now() >= nextTableCheck) {
            nextTableCheck = runs.now() + TABLE_CHECK_MILLIS;
            exists();
        }
        return exists;
    }

    @Override
    public boolean wakeReceivers() {
        if (!existedRecently()) {
            return false;
        }
        String sql = "with f as materialized (select m.ctid, case when r.reason = ? || m.topic then r.id end as run"
                + " from reknit_message m left join lateral (select id, state, reason from reknit_run r where "
                + ITS_RUN
                + " limit 1) r on true where m.store = ? and m.fresh and r.state is distinct from 'RUNNING'"
                + " limit " + WAKE_BATCH + " for update of m skip locked),"
                + " w as (update reknit_run set due = least(due, " + runs.nowInSql() + ")"
                + " from f where id = f.run and state = 'WAITING' and starts_with(reason, ?)" + FEW + ")" + CLEAR_FRESH
                + " returning m.name, m.key";
        Sql.RowMapper<Address> address = row -> new Address(row.getString(1), row.getString(2));
        List<Address> cleared = runs.call(
                "deliver messages",
                (connection, again) ->
                        Sql.list(connection, sql, address, StoredRun.RECEIVING, store, StoredRun.RECEIVING));
        cleared.stream()
                .filter(each -> each.name().endsWith(Message.QUEUED))
                .forEach(each -> arrivals.add(Address.ofQueue(each.name(), each.key())));
        int delivered = cleared.size();
        if (delivered < WAKE_BATCH) { // Otherwise the feeds would read the whole backlog after each batch.
            feeds.collect();
        }
        return delivered > 0;
    }

    @Override
    public int purge(int limit) {
        // A message of a run is not examined again before that run is due, which for an ended run may be never.
        String sql = "with e as materialized (select ctid, (select due from reknit_run r where " + ITS_RUN
                + ") as due from reknit_message m where store = ? and expires <= ? limit ? for update skip locked),"
                + " k as (update reknit_message m set expires = greatest(?, due) from e"
                + " where m.ctid = e.ctid and due is not null),"
                + " d as (delete from reknit_message m using e where m.ctid = e.ctid and due is null"
                + " returning name, key, topic)"
                + " select null, null, null, count(*) from e union all select name, key, topic, count(*) from d group by 1, 2, 3";
        long now = runs.now();
        return !exists ? 0 : deleteAndReport("delete messages", sql, store, now, limit, now + RECHECK_MILLIS);
    }

    /**
     * A row that a deletion returns: a workflow, key and topic with their number of unread messages. One row lacks the
     * first three, and has the deletion's own count.
     */
    record Deleted(@Nullable String workflow, String key, String topic, long count) {
        static Deleted of(ResultSet row) throws SQLException {
            return new Deleted(row.getString(1), row.getString(2), row.getString(3), row.getLong(4));
        }
    }

    /** Runs a deletion whose rows are {@link Deleted}, and passes them to {@link #report}. */
    int deleteAndReport(String action, String sql, Object... parameters) {
        return report(runs.call(action, (connection, again) -> Sql.list(connection, sql, Deleted::of, parameters)));
    }

    /** Reports the unread messages that a deletion has deleted, and returns its own count. */
    int report(List<Deleted> rows) {
        long total = 0;
        for (Deleted each : rows) {
            if (each.workflow == null) {
                total = each.count;
            } else if (each.count > 0 && !each.topic.equals(Message.INTERNAL)) {
                database.environment()
                        .publish(WorkflowCode.WORKFLOW_MESSAGE_EXPIRED.with(
                                each.workflow, each.key, each.topic, each.count));
            }
        }
        return (int) total;
    }

    // ---- Queues

    @Override
    public Delivery enqueue(Message message) {
        return send(message);
    }

    @Override
    public @Nullable Message firstQueued(Address to, String topic, long sentBy) {
        String name = to.name() + Message.QUEUED;
        String condition = "name = ? and key = ? and store = ? and topic = ? and sent <= ? order by number limit 1";
        return first(name, to.key(), condition, name, to.key(), store, topic, sentBy);
    }

    @Override
    public @Nullable Message firstUnspent(Address to) {
        String name = to.name() + Message.QUEUED;
        String condition =
                "name = ? and key = ? and store = ?" + EXPIRES_AT + Message.UNSPENT + " order by number limit 1";
        return first(name, to.key(), condition, name, to.key(), store);
    }

    @Override
    public boolean setSpent(Address to, UUID message, boolean spent) {
        String sql = "update reknit_message set expires = ? where store = ? and id = ?" + EXPIRES_AT
                + (spent ? Message.UNSPENT : Message.SPENT);
        long expires = spent ? Message.SPENT : Message.UNSPENT;
        return runs.call(
                "change a message", (connection, again) -> Sql.update(connection, sql, expires, store, message) > 0);
    }

    @Override
    public void dequeue(Message queued, long expires) {
        retire("id = ?", queued.id(), expires);
    }

    @Override
    public void wake(StoredRun waiting) {
        // "is true" keeps PostgreSQL from scanning the index of all active runs.
        String sql = "update reknit_run set due = least(due, " + runs.nowInSql() + ")"
                + " where id = ? and (state = 'WAITING') is true and reason = ?";
        runs.call(
                "deliver messages", (connection, again) -> Sql.update(connection, sql, waiting.id(), waiting.reason()));
    }

    @Override
    public List<Address> queues() {
        String sql = "select name, key from (select distinct left(name, -" + Message.QUEUED.length() + ") as name,"
                + " key, store from reknit_message where store = ? and expires = " + Message.UNSPENT + ") m"
                + " where (select state = 'WAITING' and not starts_with(reason, ?) from reknit_run r where " + ITS_RUN
                + ") is not true";
        Sql.RowMapper<Address> address = row -> new Address(row.getString(1), row.getString(2));
        return !exists
                ? List.of()
                : runs.call(
                        "list messages",
                        (connection, again) -> Sql.list(connection, sql, address, store, StoredRun.RECEIVING));
    }

    @Override
    public List<Address> takeArrivals() {
        return arrivals.stream().filter(arrivals::remove).toList();
    }

    // ---- For operators

    @Override
    public List<Address> addresses() {
        String sql = "select distinct name, key from reknit_message where store = ? and topic <> ?";
        Sql.RowMapper<Address> address = row -> new Address(row.getString(1), row.getString(2));
        return exists()
                ? runs.call(
                        "list messages",
                        (connection, again) -> Sql.list(connection, sql, address, store, Message.INTERNAL))
                : List.of();
    }

    @Override
    public @Nullable Message read(Message listed) {
        return first(
                listed.name(), listed.key(), "store = ? and id = ? and name = ?", store, listed.id(), listed.name());
    }

    @Override
    public boolean discard(Address to, Message listed, @Nullable StoredRun holder) {
        String sql = "delete from reknit_message where store = ? and id = ? and name = ?";
        AtomicBoolean deleted = new AtomicBoolean();
        Database.Work<Boolean> delete = (connection, again) -> {
            // An earlier attempt may have committed, although its answer was lost.
            String count = "select count(*) from reknit_message where store = ? and id = ?";
            if (deleted.get() && Sql.number(connection, count, store, listed.id()) == 0) {
                return true;
            }
            return lockKey(connection, to, holder)
                    && Sql.update(connection, sql, store, listed.id(), listed.name()) > 0;
        };
        runs.together(() -> deleted.set(runs.call("discard a message", delete)));
        return deleted.get();
    }

    /** Prevents starts and claims until the commit, and returns whether the key still has the given run, or none. */
    private boolean lockKey(Connection connection, Address to, @Nullable StoredRun holder) throws SQLException {
        if (holder != null) {
            String sql = "select " + PostgresRunStore.COLUMNS + " from reknit_run r where id = ? for update";
            return StoredRun.isUnchanged(holder, Sql.first(connection, sql, PostgresRunStore::run, holder.id()));
        }
        // Another insertion of the key waits for this transaction, even after it has deleted its row again.
        UUID id = UUID.randomUUID();
        String sql = "insert into reknit_run values (?, ?, ?, ?, 0, 'DONE', 0, 0, 0, 0, 0, false, '', '', 0)"
                + " on conflict do nothing";
        Sql.update(connection, sql, store, to.name(), to.key(), id);
        return Sql.update(connection, "delete from reknit_run where id = ?", id) > 0;
    }
}
