package dev.reknit.jdbc.workflow;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.workflow.PostgresInbox.Deleted;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The runs of a shared store. A run names the {@link ProcessLease} of its owner, and may be claimed once that lease
 * expires. A claim raises the epoch, and each write of an owner checks the epoch under the row's lock, so safety needs
 * no clock.
 *
 * <p>Each write is one statement, so it takes one round trip and leaves no lock that a paused process could keep. Only
 * {@link #together} needs a transaction, which the server ends if its process pauses. A
 * claim whose answer is lost would leave runs with an owner that does not know about them. So each claim marks its runs
 * with a ticket, by which later claims find them again. Thread-safe.
 */
public final class PostgresRunStore implements RunStore {
    /** The columns that {@link #run} reads, of the row {@code r}. */
    static final String COLUMNS = "r.name, r.key, r.id, abs(r.version), r.state, r.created, r.due, r.keep, r.epoch,"
            + " r.claims, r.cancelled, r.reason, " + TenantRows.tenantOf("r");

    static final String ACTIVE = "state in ('RUNNING', 'WAITING', 'UNDOING')";
    private static final String UNSUSPECTED = "claims < " + StoredRun.SUSPECT_CLAIMS;
    private static final String WORKFLOWS = "unnest(?, ?) as w (workflow, number)";
    private static final String OF_WORKFLOW = "name = w.workflow and version = w.number";
    private static final String OLDEST = OF_WORKFLOW + " order by due";

    /** With an equality, PostgreSQL could also choose the index without the tenant, and read the backlog of others. */
    private static final String OLDEST_OF_TENANT =
            OF_WORKFLOW + " and version < 0 and tenant between ? and ? order by tenant, due";

    private static final String ADD_MARK = " reason = coalesce((select mark from unnest(?, ?) as m (workflow, mark)"
            + " where workflow = name || '#' || abs(version)), '') || reason,";
    private static final String KEEPS_THREAD = "state = 'RUNNING' and reason = '" + StoredRun.KEEPS_THREAD + "'";

    /** The expression for {@link StoredRun#shownState}. */
    static final String SHOWN_STATE = "case when " + KEEPS_THREAD + " then 'WAITING' else state end";

    static final String ENDED = "state in ('DONE', 'FAILED', 'CANCELLED')";

    /**
     * A condition that makes the commit durable. Unlike {@link Dialect#locking}, it puts no time limit on a transaction
     * of the application.
     */
    static final String DURABLY = " and case current_setting('synchronous_commit') when 'remote_apply' then ''"
            + " else set_config('synchronous_commit', 'on', true) end is not null";

    private static final String OWNED =
            " where id = ? and epoch = ? and owner <> '' and " + Dialect.POSTGRESQL.locking() + " is not null";

    /** Ends a {@link #deletion}, and returns the number of its runs. */
    private static final String COUNT = " select count(*) from r";

    /** Ends a {@link #deletion} with messages, and returns rows for {@link Deleted}. */
    private static final String COUNT_UNREAD = " select null, null, null, count(*) from r union all"
            + " select name, key, topic, count(*) - (select count(*) from reknit_step t where t.run = m.run"
            + " and t.kind = 'MESSAGE' and t.name = ? || m.topic) from m group by run, name, key, topic";

    /** The number of successful polls during which an unanswered statement may still arrive. */
    private static final int TICKET_POLLS = 100_000;

    private final Database database;
    private final UUID store;
    private final @Nullable ProcessLease lease;
    private final StepRows steps;
    private final RunTransactions transactions;
    private final PostgresInbox inbox;
    private final PostgresRunIndex index;
    private final Outages outages = new Outages();
    private final AtomicLong tickets = new AtomicLong();
    private final AtomicLong polls = new AtomicLong();
    private final Map<String, String> marks = new ConcurrentHashMap<>();
    private volatile LongSupplier ahead = () -> 0;

    /** The connection of the transaction that this thread has begun in {@link #together}. */
    @SuppressWarnings("ThreadLocalUsage") // It belongs to this store's database, and is removed after each use.
    private final ThreadLocal<@Nullable Connection> joined = new ThreadLocal<>();

    /**
     * Maps the ticket (id) of each statement whose outcome is unknown to the value of {@link #polls} when it failed.
     */
    private final Map<Long, Long> unanswered = new ConcurrentHashMap<>();

    /** Whether a test controls the time, which then replaces that of the database for all but leases. */
    private final boolean simulated;

    private volatile long clockOffsetMillis;
    private volatile boolean hasTenantColumn;

    /** Opens the runs. Without a lease, they can be inspected and operated but not owned. */
    public PostgresRunStore(Database database, UUID store, @Nullable ProcessLease lease, @Nullable KeyProvider keys)
            throws IOException {
        this.clockOffsetMillis = database.execute((connection, again) -> clockOffset(database, connection));
        this.database = database.retain();
        this.simulated = database.environment().clock().simulation().isPresent();
        this.store = store;
        this.lease = lease;
        this.steps = new StepRows(keys);
        this.transactions = new RunTransactions(database, store, outages);
        this.inbox = new PostgresInbox(this, database, store, steps, transactions);
        this.index = new PostgresRunIndex(this, database, store, steps, lease);
    }

    private static long clockOffset(Database database, Connection connection) throws SQLException {
        return Sql.number(connection, "select " + database.now()) - localMillis(database);
    }

    private static long localMillis(Database database) {
        return TimeUnit.NANOSECONDS.toMillis(database.environment().clock().nanoTime());
    }

    @Override
    public void putAhead(LongSupplier millis) {
        ahead = millis;
    }

    @Override
    public long now() {
        return simulated
                ? database.environment().clock().instant().toEpochMilli()
                : localMillis(database) + clockOffsetMillis + ahead.getAsLong();
    }

    /** Returns the SQL expression for {@link #now}. */
    String nowInSql() {
        long skipped = ahead.getAsLong();
        return simulated
                ? now() + "::bigint"
                : skipped == 0 ? database.now() : "(" + database.now() + " + " + skipped + ")";
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public StoredRun begin(StoredRun run, StoredRecord start) {
        checkKey(run.name(), run.key());
        boolean owned = run.state() == RunState.RUNNING;
        long ticket = tickets.incrementAndGet();
        String sql = "with r as (insert into reknit_run select id, ?, ?, ?, ?, ?, ?, ?, ?, ?, 0, false, ?, ?, ?"
                + (run.tenant().isEmpty() ? "" : ", ?") + " from reknit_run_store where id = ?" + DURABLY
                + " on conflict do nothing returning id) "
                + StepRows.INSERT;
        List<Object> values = new ArrayList<>(List.of(run.name(), run.key(), run.id()));
        Collections.addAll(
                values,
                TenantRows.storedVersion(run, run.version()),
                run.state().name(),
                run.created());
        Collections.addAll(values, run.due(), run.keep(), run.epoch(), run.reason(), owned ? owner() : "", ticket);
        values.addAll(run.tenant().isEmpty() ? List.of(store) : List.of(run.tenant(), store));
        Object[] parameters = steps.parameters(run, start, values.toArray());
        Sql.Work<StoredRun> insert = connection -> {
            if (!run.tenant().isEmpty() && !hasTenants(connection)) {
                throw new RefusedCallException("A run of a tenant cannot be stored, since " + TenantRows.REMEDY);
            }
            for (int attempt = 0; attempt < 3; attempt++) { // A purge may delete the conflicting run.
                if (Sql.update(connection, sql, parameters) > 0) {
                    return run;
                }
                StoredRun found = first(select(connection, run.name(), run.key()));
                if (found != null) {
                    // After a lost answer, the row may have the epoch of another owner already.
                    return found.id().equals(run.id()) ? run : found;
                }
            }
            throw new SQLException("the store's row in reknit_run_store is missing. Check the connection's schema");
        };
        if (!owned && transactions.isActive()) {
            return transactions.join(false, insert);
        }
        AtomicBoolean sent = new AtomicBoolean();
        try {
            return call("start a run", (connection, again) -> {
                sent.set(owned);
                return insert.run(connection);
            });
        } catch (StoreException unknown) {
            if (sent.get()) {
                unanswered.put(ticket, polls.get());
            }
            throw unknown;
        }
    }

    @Override
    public StoredRun replace(StoredRun ended, StoredRun run, StoredRecord start) {
        String condition = "id = ? and epoch = ? for update";
        Object[] parameters = {store, ended.id(), ended.epoch(), StoredRun.RECEIVING};
        // Uses only the given connection, because the pool of a transaction may have no second one.
        Sql.Work<List<Deleted>> delete = connection -> {
            if (inbox.exists(connection)) {
                return Sql.list(connection, deletion(condition, true) + COUNT_UNREAD, Deleted::of, parameters);
            }
            Sql.number(connection, deletion(condition, false) + COUNT, store, ended.id(), ended.epoch());
            return List.of();
        };
        List<Deleted> deleted = transactions.isActive()
                ? transactions.join(false, delete)
                : call("delete a run", (connection, again) -> delete.run(connection));
        if (ended.due() <= now()) {
            inbox.report(deleted);
        }
        return begin(run, start);
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public Index index() {
        return index;
    }

    @Override
    public void checkJoinable() {
        transactions.checkJoinable();
    }

    @Override
    public void markClaims(String workflow, String mark) {
        marks.compute(workflow, (_, before) -> mark.isEmpty() ? null : mark);
    }

    @Override
    public boolean record(StoredRun run, StoredRecord record, RunState state) {
        return record(run, record, state, "");
    }

    @Override
    public boolean record(StoredRun run, StoredRecord record, RunState state, String reason) {
        return append(run, record, state, reason, /* mayBeTaken= */ false).isCancelled;
    }

    /** If the answer to a successful insertion is lost, the repeated statement reports its index as taken. */
    @Override
    public Insertion recordIfFree(StoredRun run, StoredRecord record, String reason) {
        Appended result = append(run, record, RunState.RUNNING, reason, /* mayBeTaken= */ true);
        return result.isInserted ? Insertion.into(result.isCancelled) : Insertion.INDEX_TAKEN;
    }

    private record Appended(boolean isCancelled, boolean isInserted) {}

    private Appended append(StoredRun run, StoredRecord record, RunState state, String reason, boolean mayBeTaken) {
        Object[] parameters = steps.parameters(run, record, state.name(), reason, run.id(), run.epoch());
        List<Appended> result = AtomicUnit.current() != null
                ? transactions.join(true, connection -> append(connection, mayBeTaken, parameters))
                : call("record a step", (connection, again) -> append(connection, again || mayBeTaken, parameters));
        if (result.isEmpty()) {
            throw new FencedException(run);
        }
        return result.getFirst();
    }

    private static List<Appended> append(Connection connection, boolean mayBeTaken, Object[] parameters)
            throws SQLException {
        String sql = "with r as (update reknit_run set state = ?, claims = 0, reason = ?" + OWNED
                + " returning id, cancelled), s as (" + StepRows.INSERT + (mayBeTaken ? " on conflict do nothing" : "")
                + " returning true) select cancelled, exists (select from s) from r";
        return Sql.list(connection, sql, row -> new Appended(row.getBoolean(1), row.getBoolean(2)), parameters);
    }

    @Override
    public void release(StoredRun run, RunState state, long due, String reason, @Nullable StoredRecord last) {
        String update = "update reknit_run set owner = '', claims = 0, state = ?, reason = ?,"
                + " due = case when cancelled and ? then " + nowInSql() + " else ? end" + OWNED;
        Object[] own = {state.name(), reason.replace('\0', ' '), state == RunState.WAITING, due, run.id(), run.epoch()};
        String sql = last == null ? update : "with r as (" + update + " returning id) " + StepRows.INSERT;
        Object[] parameters = last == null ? own : steps.parameters(run, last, own);
        if (!call(
                "release a run",
                (connection, again) -> Sql.update(connection, sql, parameters) > 0
                        || (again && isReleased(connection, run.id(), run.epoch(), state)))) {
            throw new FencedException(run);
        }
    }

    @Override
    public void together(Runnable writes) {
        inbox.createTable();
        try {
            database.transact((connection, again) -> {
                Sql.execute(connection, "select " + Dialect.POSTGRESQL.locking());
                joined.set(connection);
                try {
                    writes.run();
                    return true;
                } catch (RuntimeException | Error failure) {
                    if (failure.getCause() instanceof SQLException ofStatement) {
                        throw ofStatement; // The database decides whether to try again.
                    }
                    connection.rollback();
                    throw failure;
                } finally {
                    joined.remove();
                }
            });
        } catch (IOException e) {
            throw failed("change runs", e);
        }
    }

    @Override
    public void truncate(StoredRun run, int version, int records, Set<UUID> retired) {
        String sql = "with r as (update reknit_run set version = ?" + OWNED + " returning id),"
                + " s as (delete from reknit_step where run = (select id from r) and number >= ?) select count(*) from r";
        if (call(
                        "continue a run",
                        (connection, again) -> Sql.number(
                                connection,
                                sql,
                                TenantRows.storedVersion(run, version),
                                run.id(),
                                run.epoch(),
                                records))
                == 0) {
            throw new FencedException(run);
        }
        inbox.retire(retired, now() + StoredRun.limit(run.keep()));
    }

    private static boolean isReleased(Connection connection, UUID id, long epoch, RunState state) throws SQLException {
        String sql = "select count(*) from reknit_run where id = ? and epoch = ? and state = ? and owner = ''";
        return Sql.number(connection, sql, id, epoch, state.name()) > 0;
    }

    @Override
    public List<StoredRun> claim(Set<String> workflows, int limit, boolean oneSuspect) {
        return claim(versionsOf(workflows, -1, 1), OLDEST, List.of(limit, limit), oneSuspect);
    }

    @Override
    public List<StoredRun> claim(Set<String> workflows, String tenant, int limit, boolean oneSuspect) {
        return tenant.isEmpty()
                ? claim(versionsOf(workflows, 1), OLDEST, List.of(limit, limit), oneSuspect)
                : claim(versionsOf(workflows, -1), OLDEST_OF_TENANT, List.of(tenant, tenant, limit, limit), oneSuspect);
    }

    @Override
    public List<String> dueTenants(Set<String> workflows, String after, int limit) {
        String claimable = "store = ? and name = ? and " + ACTIVE + " and " + isDue()
                + " and (owner = '' or not exists (select from reknit_lease l where l.name = r.owner and expires > "
                + database.now() + "))";
        return call("find due runs", (connection, again) -> {
            if (!hasTenants(connection)) {
                return List.of("");
            }
            List<String> tenants = new ArrayList<>();
            for (String each : workflows) {
                tenants.addAll(TenantRows.due(
                        connection, claimable, List.of(store, nameOf(each)), versionOf(each), after, limit));
            }
            return RunStore.inCyclicOrder(tenants.stream(), after, limit);
        });
    }

    private boolean hasTenants(Connection connection) throws SQLException {
        hasTenantColumn = hasTenantColumn || TenantRows.hasColumn(connection);
        return hasTenantColumn;
    }

    private List<StoredRun> claim(List<Object> versions, String condition, List<Object> further, boolean oneSuspect) {
        clockOffsetMillis = call("read the time", (connection, again) -> clockOffset(database, connection));
        // Each workflow is a range of the index, so no claim reads the backlog of another workflow.
        List<StoredRun> claimed = claimFrom(
                "select c.* from " + WORKFLOWS + ", lateral ("
                        + claimable((oneSuspect ? "" : UNSUSPECTED + " and ") + condition + " limit ?")
                        + ") c order by due limit ?",
                versions,
                further);
        long expired = polls.incrementAndGet() - TICKET_POLLS;
        unanswered.values().removeIf(poll -> poll < expired);
        return claimed;
    }

    @Override
    public @Nullable StoredRun claim(String name, String key) {
        return first(claimFrom(claimable("name = ? and key = ?"), List.of(), List.of(name, key)));
    }

    /** Returns the parameters of {@link #WORKFLOWS}, with each version in each of the given signs. */
    private static List<Object> versionsOf(Set<String> workflows, int... signs) {
        return List.of(
                workflows.stream()
                        .flatMap(each -> IntStream.of(signs).mapToObj(_ -> nameOf(each)))
                        .toArray(String[]::new),
                workflows.stream()
                        .flatMapToLong(each -> IntStream.of(signs).mapToLong(sign -> sign * versionOf(each)))
                        .toArray());
    }

    private static String nameOf(String workflow) {
        return workflow.substring(0, workflow.lastIndexOf('#'));
    }

    private static long versionOf(String workflow) {
        return Long.parseLong(workflow.substring(workflow.lastIndexOf('#') + 1));
    }

    @Override
    public void bringForward(long dueBy, long millis) {
        long now = now();
        String sql = "update reknit_run set due = least(?, due - ?) where store = ? and not " + ENDED
                + " and due > ? and due <= ?" + DURABLY;
        call("reschedule runs", (connection, again) -> Sql.update(connection, sql, now, millis, store, now, dueBy));
    }

    @Override
    public List<StoredRun> owned() {
        String sql = "select " + COLUMNS + " from reknit_run r where store = ? and " + ACTIVE + " and owner = ?";
        return call(
                "list runs",
                (connection, again) -> Sql.list(connection, sql, PostgresRunStore::run, store, ownerName()));
    }

    @Override
    public long nextDue(Set<String> workflows) {
        String sql = "select coalesce(min(due), " + Long.MAX_VALUE + ") from " + WORKFLOWS
                + ", lateral (select due from reknit_run r where store = ? and " + ACTIVE + " and " + OF_WORKFLOW
                + " and due > ? order by due limit 1) c";
        List<Object> versions = versionsOf(workflows, -1, 1);
        return call(
                "find the next run",
                (connection, again) -> Sql.number(connection, sql, versions.get(0), versions.get(1), store, now()));
    }

    /** Returns a query that locks the claimable runs that meet a condition. Four parameters precede the condition. */
    private String claimable(String condition) {
        return "select id, due, case when " + UNSUSPECTED
                + " then id end as lane from reknit_run r where store = ? and " + ACTIVE + " and " + isDue()
                + " and not (select paused from reknit_run_store where id = ?)"
                + " and case owner when '' then true when ? then ticket = any (?) else not exists"
                + " (select from reknit_lease l where l.name = r.owner and expires > " + database.now()
                + ") end and " + condition + " for update skip locked";
    }

    /** Claims the runs of a query, whose further parameters stand before and after those of {@link #claimable}. */
    private List<StoredRun> claimFrom(String candidates, List<Object> before, List<Object> after) {
        String owner = owner();
        Map<String, String> marked = Map.copyOf(marks);
        String[] workflows = marked.keySet().toArray(String[]::new);
        List<Object> ofMarks = marked.isEmpty()
                ? List.of()
                : List.of(workflows, Stream.of(workflows).map(marked::get).toArray(String[]::new));
        // Uses a join, because PostgreSQL plans "= any" as a full scan while the table is small, and caches that plan.
        // All suspect runs have the same value in the column "lane", so "distinct on" chooses at most one of them.
        String sql = "with chosen (run) as materialized (select distinct on (lane) id from (" + candidates
                + ") c order by lane, due)"
                + " update reknit_run r set owner = ?, ticket = ?, epoch = epoch + 1, claims = claims + 1,"
                + (marked.isEmpty() ? "" : ADD_MARK)
                + " state = case state when 'WAITING' then 'RUNNING' else state end from chosen where id = run"
                + DURABLY + " returning "
                + COLUMNS + ", not exists (select from reknit_lease l where l.name = r.owner and expires > "
                + database.now() + ") as unleased";
        AtomicBoolean isUnleased = new AtomicBoolean();
        Sql.RowMapper<StoredRun> claimedRun = row -> {
            isUnleased.set(row.getBoolean("unleased"));
            return run(row);
        };
        List<StoredRun> claimed = call("claim runs", (connection, again) -> {
            long ticket = tickets.incrementAndGet();
            long[] lost =
                    unanswered.keySet().stream().mapToLong(Long::longValue).toArray();
            Object[] parameters = Stream.of(
                            before, List.of(store, store, owner, lost), after, List.of(owner, ticket), ofMarks)
                    .flatMap(List::stream)
                    .toArray();
            try {
                return Sql.list(connection, sql, claimedRun, parameters);
            } catch (SQLException | RuntimeException unknown) {
                unanswered.put(ticket, polls.get());
                throw unknown;
            }
        });
        if (isUnleased.get()) {
            // The database's clock has jumped ahead. Processes without a lease would keep taking each other's runs, and
            // each such claim counts as a crash.
            Objects.requireNonNull(lease).renewAndReport();
        }
        return claimed;
    }

    /** Returns the condition for a due run. The subquery makes the time a constant, which an index can use. */
    private String isDue() {
        return "due <= (select " + nowInSql() + ")";
    }

    /**
     * Returns this process's name as an owner. Renews an expired lease first, because other processes would otherwise
     * take a claimed run at once.
     */
    private String owner() {
        ProcessLease own = Objects.requireNonNull(lease);
        try {
            own.renewedTerm();
            return own.name();
        } catch (IOException e) {
            throw failed("own runs", e);
        }
    }

    /** Like {@link #owner}, but does not renew the lease. */
    String ownerName() {
        return Objects.requireNonNull(lease).name();
    }

    @Override
    public @Nullable StoredRun find(String name, String key) {
        checkKey(name, key);
        return first(call("read a run", (connection, again) -> select(connection, name, key)));
    }

    @Override
    public @Nullable StoredRun findInTransaction(String name, String key) {
        checkKey(name, key);
        return transactions.isActive()
                ? first(transactions.join(false, connection -> select(connection, name, key)))
                : find(name, key);
    }

    /**
     * Rejects a key that cannot be stored. PostgreSQL rejects a NUL, and its driver turns an unpaired surrogate into a
     * question mark, which would make different keys equal.
     */
    static void checkKey(String workflow, String key) {
        if (key.codePoints().anyMatch(each -> each == 0 || Character.getType(each) == Character.SURROGATE)) {
            throw new IllegalArgumentException("A key of " + workflow + " contains a NUL or an unpaired surrogate,"
                    + " which PostgreSQL cannot store. Remove the character, or encode the key");
        }
    }

    List<StoredRun> select(Connection connection, String name, String key) throws SQLException {
        String sql = "select " + COLUMNS + " from reknit_run r where store = ? and name = ? and key = ?";
        return Sql.list(connection, sql, PostgresRunStore::run, store, name, key);
    }

    @Override
    public @Nullable StoredRecord start(StoredRun run) {
        return first(readInTransaction(connection -> steps.history(connection, run, 1, true)));
    }

    @Override
    public List<StoredRecord> outline(StoredRun run) {
        return readInTransaction(
                connection -> new StepRows(/* keys= */ null).history(connection, run, Integer.MAX_VALUE, false));
    }

    private List<StoredRecord> readInTransaction(Sql.Work<List<StoredRecord>> read) {
        return transactions.isActive()
                ? transactions.join(false, read)
                : call("read a history", (connection, again) -> read.run(connection));
    }

    @Override
    public List<StoredRecord> history(StoredRun run) {
        return call("read a history", (connection, again) -> steps.history(connection, run, Integer.MAX_VALUE, true));
    }

    @Override
    public List<StoredRun> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        String sql = "select " + COLUMNS + " from reknit_run r where store = ? and ? in ('', name) and ? in ('', "
                + SHOWN_STATE + ")" + " and (name, key) > (?, ?) order by name, key limit ?";
        Object[] parameters = {
            store, name == null ? "" : name, state == null ? "" : state.name(), afterName, afterKey, limit
        };
        return call("list runs", (connection, again) -> Sql.list(connection, sql, PostgresRunStore::run, parameters));
    }

    @Override
    public List<Count> counts() {
        return call(
                "count runs",
                (connection, again) -> Sql.list(
                        connection,
                        "select name, abs(version), " + SHOWN_STATE + ", count(*), min(case when " + KEEPS_THREAD
                                + " then " + Long.MAX_VALUE
                                + " else due end) from reknit_run where store = ? group by 1, 2, 3",
                        row -> new Count(
                                row.getString(1),
                                row.getInt(2),
                                RunState.valueOf(row.getString(3)),
                                row.getLong(4),
                                row.getLong(5)),
                        store));
    }

    @Override
    public boolean cancel(StoredRun run) {
        String sql = "update reknit_run set cancelled = true, due = case state when 'WAITING' then least(due, "
                + nowInSql() + ") else due end where id = ? and not " + ENDED + DURABLY;
        return call("cancel a run", (connection, again) -> Sql.update(connection, sql, run.id()) > 0);
    }

    @Override
    public boolean reset(StoredRun expected, RunState state, long due, String reason, int records) {
        String sql = "with r as (update reknit_run set owner = '', claims = 0, epoch = epoch + 1, state = ?, due = ?,"
                + " reason = ? where id = ? and epoch = ? and state = ?" + DURABLY + " returning id),"
                + " s as (delete from reknit_step where run = (select id from r) and number >= ?)"
                + " select count(*) from r";
        Object[] parameters = {
            state.name(),
            due,
            reason,
            expected.id(),
            expected.epoch(),
            expected.state().name(),
            records
        };
        return call(
                "change a run",
                (connection, again) -> Sql.number(connection, sql, parameters) > 0
                        || (again && isReleased(connection, expected.id(), expected.epoch() + 1, state)));
    }

    @Override
    public void append(StoredRun run, StoredRecord record) {
        String sql = "with r as (select id from reknit_run where id = ?) " + StepRows.INSERT;
        Object[] parameters = sealingFor(run.name(), run.key()).parameters(run, record, run.id());
        call("record a step", (connection, again) -> Sql.update(connection, sql, parameters));
    }

    /**
     * Returns the encryption of new payloads for a run. The command line has no lease, and its current key may be one
     * that the application lacks. So it encrypts like the run's latest record.
     */
    StepRows sealingFor(String name, String key) {
        if (lease != null) {
            return steps;
        }
        String sql = "select key_id from reknit_step where run = (select id from reknit_run"
                + " where store = ? and name = ? and key = ?) order by number desc limit 1";
        List<String> latest = call(
                "read a history",
                (connection, again) -> Sql.list(connection, sql, row -> row.getString(1), store, name, key));
        return new StepRows(steps.keys(), first(latest));
    }

    @Override
    public boolean isOutage(Throwable failure) {
        return outages.haveCaused(failure);
    }

    @Override
    public boolean isReachedBy(TransactionFailures.Source source) {
        return transactions.hasReached(source);
    }

    @Override
    public boolean delete(StoredRun run) {
        String sql = deletion("id = ? for update", inbox.exists()) + COUNT;
        return call("delete a run", (connection, again) -> Sql.number(connection, sql, store, run.id()) > 0);
    }

    @Override
    public List<StoredRun> expiringParents(long dueBy, int limit) {
        // With "exists" instead of the last subquery, PostgreSQL could join all records.
        String sql = "select " + COLUMNS + " from (select * from reknit_run where store = ? and " + ENDED
                + " and due <= ? order by due limit ?) r where state <> 'DONE'"
                + " and (select true from reknit_step s where s.run = r.id and starts_with(s.name, ?) limit 1)";
        Object[] parameters = {store, dueBy, limit, CHILD_START};
        return call("list runs", (connection, again) -> Sql.list(connection, sql, PostgresRunStore::run, parameters));
    }

    @Override
    public int purge(int limit) {
        String condition = isDue() + " order by due limit ? for update skip locked";
        if (!inbox.exists()) {
            String sql = deletion(condition, false) + COUNT;
            return call("delete runs", (connection, again) -> (int) Sql.number(connection, sql, store, limit));
        }
        String sql = deletion(condition, true) + COUNT_UNREAD;
        return inbox.deleteAndReport("delete runs", sql, store, limit, StoredRun.RECEIVING);
    }

    /** Returns the clauses that delete the runs {@code r}, their records, and their messages {@code m}. */
    private static String deletion(String condition, boolean withMessages) {
        String messages = ", m as (delete from reknit_message m using (select id, name, key, store from r union all"
                + " select id, name || '" + Message.RETIRED + "', key, store from r) r"
                + " where (m.name, m.key, m.store) = (r.name, r.key, r.store)"
                + " returning r.id as run, m.name, m.key, m.topic)";
        return "with r as (delete from reknit_run where id = any (array(select id from reknit_run"
                + " where store = ? and " + ENDED + " and " + condition + "))" + DURABLY
                + " returning id, name, key, store),"
                + " s as (delete from reknit_step where run = any (array(select id from r))"
                + " and exists (select from r))" // Without this, a purge that finds no run may still scan all records.
                + (withMessages ? messages : "");
    }

    @Override
    public void setPaused(boolean paused) {
        String sql = "update reknit_run_store set paused = ? where id = ?" + DURABLY;
        call("pause or resume runs", (connection, again) -> Sql.update(connection, sql, paused, store));
    }

    @Override
    public boolean isPaused() {
        String sql = "select count(*) from reknit_run_store where id = ? and paused";
        return call("read the state of runs", (connection, again) -> Sql.number(connection, sql, store) > 0);
    }

    @Override
    public void close() {
        try (database) {
            if (lease != null) {
                String owner = lease.name();
                String sql = "update reknit_run set owner = '' where store = ? and owner = ? and " + ACTIVE;
                database.within(Leases.RELEASE_MILLIS)
                        .execute((connection, again) -> Sql.update(connection, sql, store, owner));
            }
        } catch (IOException unreachable) {
            // The runs become free when the lease ends.
        }
    }

    <T> T call(String action, Database.Work<T> work) {
        Connection connection = joined.get();
        try {
            return connection == null ? database.execute(work) : work.run(connection, false);
        } catch (IOException | SQLException e) {
            throw failed(action, e);
        }
    }

    private StoreException failed(String action, Exception cause) {
        return outages.note(
                new StoreException("Cannot " + action + " in " + database + ": " + cause.getMessage() + ".", cause));
    }

    private static <T> @Nullable T first(List<T> rows) {
        return rows.isEmpty() ? null : rows.get(0);
    }

    static StoredRun run(ResultSet row) throws SQLException {
        return new StoredRun(
                row.getString(1),
                row.getString(2),
                row.getObject(3, UUID.class),
                row.getInt(4),
                RunState.valueOf(row.getString(5)),
                row.getLong(6),
                row.getLong(7),
                row.getLong(8),
                row.getLong(9),
                row.getInt(10),
                row.getBoolean(11),
                row.getString(12),
                row.getString(13));
    }
}
