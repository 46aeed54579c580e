package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.sql.Sql;
import dev.reknit.workflow.internal.StoredRun;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * The tenants in the table of runs. A run with a tenant has its version negated. So an instance of 0.1.0-M12, which
 * would execute it without the tenant, never claims it, and other runs work in a table that lacks the column.
 *
 * @hidden Internal; not part of the API.
 */
public final class TenantRows {
    static final String REMEDY = "the table reknit_run lacks the column tenant. Apply schema-postgresql-workflows.sql"
            + " again, or start with a user that owns the table";

    /** Up to this many due runs, a claim reads them all, and so need not pass the tenants whose runs are sleeping. */
    private static final int SHORT_BACKLOG = 100;

    private TenantRows() {}

    /** Returns the expression for the tenant of a row, which also works without the column. */
    static String tenantOf(String row) {
        return "case when " + row + ".version < 0 then to_jsonb(" + row + ") ->> 'tenant' else '' end";
    }

    static int storedVersion(StoredRun run, int version) {
        return run.tenant().isEmpty() ? version : -version;
    }

    static boolean hasColumn(Connection connection) throws SQLException {
        String sql =
                "select count(*) from pg_attribute where attrelid = to_regclass('reknit_run') and attname = 'tenant'";
        return Sql.number(connection, sql) > 0;
    }

    /** Adds the column and its index to the table of an earlier release, unless the table is busy or another user's. */
    public static boolean tryToAddColumn(Connection connection) throws SQLException {
        if (hasColumn(connection)) {
            return true;
        }
        try {
            Sql.execute(
                    connection,
                    "do $$ begin set local lock_timeout = '1s'; alter table reknit_run add column if not exists tenant"
                            + " varchar collate \"C\" not null default ''; create index if not exists reknit_run_tenant"
                            + " on reknit_run (store, name, version, tenant, due) where version < 0 and "
                            + PostgresRunStore.ACTIVE + "; end $$");
            return true;
        } catch (SQLException busyOrNotOwner) {
            return false;
        }
    }

    /**
     * Returns tenants with claimable runs of one version: the first ones after a tenant, and the first of all.
     *
     * @param claimable the condition on the row {@code r}, with the store and the workflow's name as its parameters
     */
    static List<String> due(
            Connection connection, String claimable, List<Object> parameters, long version, String after, int limit)
            throws SQLException {
        String rows = "select tenant from reknit_run r where " + claimable + " and version = ";
        String oldest = "(" + rows + version + " order by due limit 1) union all (" + rows + -version
                + " order by due limit " + SHORT_BACKLOG + ")";
        List<String> tenants = new ArrayList<>(select(connection, oldest, parameters, parameters));
        if (tenants.size() >= SHORT_BACKLOG) {
            // Each round of the recursion skips the backlog of one tenant.
            String next = "with recursive t (previous) as (select ?::varchar collate \"C\" union all select (" + rows
                    + -version + " and version < 0 and tenant > previous order by tenant, due limit 1)"
                    + " from t where previous is not null) select previous from t where previous is not null"
                    + " offset 1 limit " + limit;
            for (String each : after.isEmpty() ? List.of(after) : List.of(after, "")) {
                tenants.addAll(select(connection, next, List.of(each), parameters));
            }
        }
        return tenants;
    }

    private static List<String> select(Connection connection, String sql, List<Object> first, List<Object> further)
            throws SQLException {
        List<Object> all = new ArrayList<>(first);
        all.addAll(further);
        return Sql.list(connection, sql, row -> row.getString(1), all.toArray());
    }
}
