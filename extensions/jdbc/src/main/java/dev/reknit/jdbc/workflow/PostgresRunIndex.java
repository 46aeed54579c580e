package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunReader.Run;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Row;
import dev.reknit.workflow.internal.store.RunStore.SlowStep;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operator's view of shared runs. Slow steps are recorded in a separate table, because a change of the run's row
 * would make an atomic step fail at a strict isolation level.
 */
record PostgresRunIndex(
        PostgresRunStore runs,
        Database database,
        UUID store,
        StepRows steps,
        @Nullable ProcessLease lease) implements RunStore.Index {
    private static final int OWNER = 14;
    private static final int SLOW_STEP = 15;
    private static final int RECORD = 17;

    @Override
    public List<Row> search(Query query, int limit) {
        StringBuilder condition = new StringBuilder("? in ('', name) and ")
                // The collation of the column knows no letters beyond ASCII.
                .append(
                        query.ignoresCase()
                                ? "strpos(lower(key collate \"default\"), lower(?)) > 0"
                                : "strpos(key, ?) > 0");
        List<Object> parameters = new ArrayList<>(List.of(query.name(), query.keyPart()));
        if (query.state() == RunState.RUNNING || query.state() == RunState.WAITING) {
            condition.append(" and state in ('RUNNING', 'WAITING') and " + PostgresRunStore.SHOWN_STATE + " = ?");
            parameters.add(query.state().name());
        } else if (query.state() != null) {
            // The state is a literal, so that the partial indexes can be used.
            condition.append(" and state = '").append(query.state().name()).append("'");
        }
        if (!query.tenant().isEmpty()) {
            condition.append(" and ").append(TenantRows.tenantOf("r")).append(" = ?");
            parameters.add(query.tenant());
        }
        if (query.retrying()) {
            condition.append(" and reason = ?");
            parameters.add(StoredRun.RETRYING);
        }
        if (query.since() > 0 || query.until() < Long.MAX_VALUE) {
            condition.append(" and (select written from reknit_step where run = r.id order by number desc limit 1)"
                    + " between ? and ?");
            Collections.addAll(parameters, query.since(), query.until());
        }
        Run after = query.after();
        if (after != null && query.newestFirst()) {
            condition.append(" and (created, name, key) < (?, ?, ?)");
            Collections.addAll(parameters, after.created(), after.name(), after.key());
        } else if (after != null) {
            condition.append(" and (name, key) > (?, ?)");
            Collections.addAll(parameters, after.name(), after.key());
        }
        String order = query.newestFirst() ? "r.created desc, r.name desc, r.key desc" : "r.name, r.key";
        return select(condition.toString(), order, limit, parameters);
    }

    @Override
    public @Nullable Row find(String name, String key) {
        return select("name = ? and key = ?", "r.key", 1, List.of(name, key)).stream()
                .findFirst()
                .orElse(null);
    }

    private List<Row> select(String condition, String order, int limit, List<Object> parameters) {
        List<Object> all = new ArrayList<>(List.of(store));
        all.addAll(parameters);
        return runs.call("search runs", (connection, again) -> {
            String slow = Table.SLOW_STEP.exists(connection)
                    ? "select name, since from reknit_slow_step where (run, epoch, owner) = (r.id, r.epoch, l.name) limit 1"
                    : "select null::varchar as name, 0 as since";
            String sql = "select " + PostgresRunStore.COLUMNS + ", l.holder, w.name, w.since, "
                    + StepRows.COLUMNS + " from (select * from reknit_run r where store = ? and " + condition
                    + " order by " + order + " limit " + limit + ") r"
                    + " left join reknit_lease l on l.name = r.owner and l.expires > " + database.now()
                    + " left join lateral (" + slow + ") w on true"
                    + " left join lateral (select * from reknit_step where run = r.id order by number desc limit 1) s on true"
                    + " order by " + order;
            return Sql.list(connection, sql, this::row, all.toArray());
        });
    }

    private Row row(ResultSet row) throws SQLException {
        StoredRun run = PostgresRunStore.run(row);
        String step = row.getString(SLOW_STEP);
        return new Row(
                run,
                row.getObject(RECORD) == null ? null : steps.record(row, RECORD, run, false),
                Objects.toString(row.getString(OWNER), ""),
                step == null ? null : new SlowStep(run.id(), run.epoch(), step, row.getLong(SLOW_STEP + 1)));
    }

    @Override
    public List<StoredRecord> records(StoredRun run) {
        return runs.call(
                "read a history", (connection, again) -> steps.history(connection, run, Integer.MAX_VALUE, false));
    }

    @Override
    public void publish(Set<SlowStep> slow) {
        String owner = Objects.requireNonNull(lease).name();
        List<SlowStep> all = List.copyOf(slow);
        String sql = "with d as (delete from reknit_slow_step where ctid = any (array(select ctid from reknit_slow_step"
                + " where store = ? and (owner = ? or owner not in (select name from reknit_lease)) for update skip locked)))"
                + " insert into reknit_slow_step select ?, ?, run::uuid, epoch, name, since"
                + " from unnest(?, ?, ?, ?) as given (run, epoch, name, since)";
        Object[] parameters = {
            store,
            owner,
            store,
            owner,
            all.stream().map(each -> each.run().toString()).toArray(String[]::new),
            all.stream().mapToLong(SlowStep::epoch).toArray(),
            all.stream().map(SlowStep::name).toArray(String[]::new),
            all.stream().mapToLong(SlowStep::since).toArray()
        };
        try {
            runs.call("record slow steps", (connection, again) -> {
                database.require(connection, Table.SLOW_STEP);
                return Sql.update(connection, sql, parameters);
            });
        } catch (StoreException failure) {
            if (runs.call("find the slow steps", (connection, again) -> Table.SLOW_STEP.exists(connection))) {
                throw failure;
            }
            // The schema of an earlier release must keep working where Reknit may not create tables.
        }
    }
}
