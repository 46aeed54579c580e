package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.shared.CopyTransaction;
import dev.reknit.jdbc.shared.JdbcSharedStore;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.jdbc.workflow.CopiedRuns;
import dev.reknit.jdbc.workflow.PostgresRunStore;
import dev.reknit.jdbc.workflow.TenantRows;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStoreLocator;
import dev.reknit.workflow.internal.store.RunStoreProvider;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Opens the workflow runs of shared stores. The module descriptor cannot declare it, because that would make
 * reknit-workflow mandatory.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcRunStoreProvider implements RunStoreProvider, RunStoreLocator {
    /** For {@link java.util.ServiceLoader}. */
    public JdbcRunStoreProvider() {}

    @Override
    public @Nullable RunStore open(String store) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        if (!(Stores.of(Environment.current()).shared(store, loader) instanceof JdbcSharedStore shared)) {
            return null;
        }
        Database database = shared.database();
        if (database.dialect() != Dialect.POSTGRESQL) {
            throw new StoreException(
                    "Workflows cannot use the shared store " + shared + ": only PostgreSQL can share runs."
                            + " Use PostgreSQL, or select an unshared store with @Workflow(store)",
                    null);
        }
        try {
            database.require(Table.RUN, Table.STEP, Table.RUN_STORE);
            database.execute((connection, again) -> Sql.update(
                    connection,
                    "insert into reknit_run_store values (?, ?, false) on conflict do nothing",
                    shared.name(),
                    UUID.randomUUID()));
            upgradeIndex(database);
            if (database.mayCreate()) {
                database.execute((connection, again) -> TenantRows.tryToAddColumn(connection));
            }
            UUID id = Objects.requireNonNull(find(database, shared.name()));
            return new PostgresRunStore(
                    database, id, shared.lease(), shared.settings().keys());
        } catch (IOException e) {
            throw new StoreException("Cannot open the runs in " + shared + ": " + e.getMessage() + ".", e);
        }
    }

    /**
     * Replaces the index of earlier releases by the one that has the workflow. Claims work with either, so this gives
     * way to open transactions, and is repeated by the next start.
     */
    private static void upgradeIndex(Database database) throws IOException {
        String isOld = "select count(to_regclass('reknit_run_active'))";
        if (!database.mayCreate() || database.execute((connection, again) -> Sql.number(connection, isOld)) == 0) {
            return;
        }
        database.execute((connection, again) -> {
            try {
                Sql.execute(
                        connection,
                        "do $$ begin set local lock_timeout = '1s';"
                                + " lock table reknit_run; create index if not exists reknit_run_due on reknit_run"
                                + " (store, name, version, due) where state in ('RUNNING', 'WAITING', 'UNDOING');"
                                + " drop index if exists reknit_run_active; end $$");
                return true;
            } catch (SQLException busyOrNotOwner) {
                return false;
            }
        });
    }

    @Override
    public @Nullable RunStore locate(String url, @Nullable KeyProvider keys) {
        if (!new JdbcFolderLocator().knows(url)) {
            return null;
        }
        try (Database database = JdbcFolderLocator.connect(url)) {
            UUID id = database.has(Table.RUN_STORE) ? find(database, JdbcFolderLocator.name(url)) : null;
            return id == null ? null : new PostgresRunStore(database, id, null, keys);
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot open the runs in " + DatabaseNames.of(url) + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public @Nullable Copy copy(AutoCloseable transaction, @Nullable KeyProvider keys) {
        return transaction instanceof CopyTransaction own ? new CopiedRuns(own, keys) : null;
    }

    private static @Nullable UUID find(Database database, String name) throws IOException {
        List<UUID> ids = database.execute((connection, again) -> Sql.list(
                connection,
                "select id from reknit_run_store where name = ?",
                row -> row.getObject(1, UUID.class),
                name));
        return ids.isEmpty() ? null : ids.get(0);
    }
}
