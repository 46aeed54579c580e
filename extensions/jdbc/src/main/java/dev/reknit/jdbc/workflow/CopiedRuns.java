package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.shared.CopyTransaction;
import dev.reknit.jdbc.sql.Batch;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStoreLocator;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The runs and messages of a shared store, within the transaction of a copy. Not thread-safe. */
public final class CopiedRuns implements RunStoreLocator.Copy {
    private static final int BATCH = 200;

    private final CopyTransaction transaction;
    private final StepRows steps;
    private Batch pending = new Batch();
    private int statements;

    /** The id of the store, once it has been prepared for writes. */
    private @Nullable UUID written;

    /** @param keys decrypt the payloads that are read, and encrypt those that are written; null for none */
    public CopiedRuns(CopyTransaction transaction, @Nullable KeyProvider keys) {
        this.transaction = transaction;
        this.steps = new StepRows(keys);
    }

    private @Nullable UUID find(Connection connection) throws SQLException {
        return transaction.dialect() == Dialect.POSTGRESQL && Table.RUN_STORE.exists(connection)
                ? Sql.first(
                        connection,
                        "select id from reknit_run_store where name = ?",
                        row -> row.getObject(1, UUID.class),
                        transaction.store())
                : null;
    }

    @Override
    public boolean isEncrypted() {
        return transaction.run("read the runs", connection -> {
            UUID store = find(connection);
            String ofSteps = "select 1 from reknit_run r join reknit_step s on s.run = r.id"
                    + " where r.store = ? and s.key_id <> '' limit 1";
            String ofMessages = "select 1 from reknit_message where store = ? and key_id <> '' limit 1";
            return store != null
                    && (Sql.number(connection, ofSteps, store) > 0
                            || (Table.MESSAGE.exists(connection) && Sql.number(connection, ofMessages, store) > 0));
        });
    }

    @Override
    public void copyTo(RunStore.Sink to) {
        to.finish(transaction.run("read the runs", connection -> {
            UUID store = find(connection);
            if (store == null) {
                return false;
            }
            readRuns(connection, store, to);
            if (Table.MESSAGE.exists(connection)) {
                readMessages(connection, store, to);
            }
            return Sql.number(connection, "select count(*) from reknit_run_store where id = ? and paused", store) > 0;
        }));
    }

    private void readRuns(Connection connection, UUID store, RunStore.Sink to) throws SQLException {
        String sql = "select " + PostgresRunStore.COLUMNS + ", " + StepRows.COLUMNS
                + " from reknit_run r left join reknit_step s on s.run = r.id where r.store = ? order by r.id, s.number";
        try (PreparedStatement select = cursor(connection, sql, store);
                ResultSet rows = select.executeQuery()) {
            for (boolean more = rows.next(); more; ) {
                StoredRun run = PostgresRunStore.run(rows);
                List<StoredRecord> history = new ArrayList<>();
                for (; more && run.id().equals(rows.getObject(3, UUID.class)); more = rows.next()) {
                    if (rows.getObject(14) != null) {
                        history.add(steps.record(rows, 14, run, true));
                    }
                }
                to.add(run, history);
            }
        }
    }

    private void readMessages(Connection connection, UUID store, RunStore.Sink to) throws SQLException {
        String sql = "select id, name, key, topic, sent, expires, key_id, payload from reknit_message"
                + " where store = ? order by name, key, number";
        try (PreparedStatement select = cursor(connection, sql, store);
                ResultSet rows = select.executeQuery()) {
            while (rows.next()) {
                UUID id = rows.getObject(1, UUID.class);
                String name = rows.getString(2);
                StepRows.Sealed sealed = new StepRows.Sealed(rows.getString(7), rows.getBytes(8));
                byte[] payload = steps.open(name, id, StepRows.MESSAGE, sealed);
                to.add(new RunStore.Message(
                        id, name, rows.getString(3), rows.getString(4), rows.getLong(5), rows.getLong(6), payload));
            }
        }
    }

    private static PreparedStatement cursor(Connection connection, String sql, UUID store) throws SQLException {
        PreparedStatement select = connection.prepareStatement(sql);
        select.setFetchSize(BATCH);
        select.setObject(1, store);
        return select;
    }

    @Override
    public void add(StoredRun run, List<StoredRecord> history) {
        PostgresRunStore.checkKey(run.name(), run.key());
        UUID store = prepare();
        if (transaction.run(
                "write the runs",
                connection -> Sql.update(
                                connection,
                                "insert into reknit_run values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, '', 0)"
                                        + " on conflict (id) do nothing",
                                store,
                                run.name(),
                                run.key(),
                                run.id(),
                                TenantRows.storedVersion(run, run.version()),
                                run.state().name(),
                                run.created(),
                                run.due(),
                                run.keep(),
                                run.epoch(),
                                run.claims(),
                                run.cancelled(),
                                run.reason())
                        == 0)) {
            throw new StoreException(
                    "Nothing was copied. Another shared store in " + transaction + " has the run " + run.key() + " of "
                            + run.name() + ", and a run keeps its id. Copy into another schema or database.",
                    null);
        }
        if (!run.tenant().isEmpty()) {
            if (!transaction.run("write the runs", TenantRows::hasColumn)) {
                throw new StoreException(
                        "Nothing was copied. A run has a tenant, but " + TenantRows.REMEDY + ".", null);
            }
            write("update reknit_run set tenant = ? where id = ?", run.tenant(), run.id());
        }
        for (StoredRecord each : history) {
            write(
                    "insert into reknit_step values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                    steps.parameters(run, each, run.id()));
        }
    }

    @Override
    public void add(RunStore.Message message) {
        PostgresRunStore.checkKey(message.name(), message.key());
        StepRows.Sealed payload = steps.seal(message.name(), message.id(), StepRows.MESSAGE, message.payload());
        write(
                "insert into reknit_message values (?, ?, ?, ?, ?, ?, ?, true, ?, ?)",
                prepare(),
                message.id(),
                message.name(),
                message.key(),
                message.topic(),
                message.sent(),
                message.expires(),
                payload.keyId(),
                payload.bytes());
    }

    @Override
    public void finish(boolean paused) {
        if (paused && transaction.dialect() == Dialect.POSTGRESQL) {
            write("update reknit_run_store set paused = true where id = ?", prepare());
        }
        flush();
    }

    private UUID prepare() {
        if (written == null) {
            if (transaction.dialect() != Dialect.POSTGRESQL) {
                throw new StoreException(
                        "Nothing was copied. The store has workflow runs, which only PostgreSQL can share. Use"
                                + " PostgreSQL, or delete the runs first.",
                        null);
            }
            transaction.require(Table.RUN, Table.STEP, Table.RUN_STORE, Table.MESSAGE);
            written = transaction.run("write the runs", connection -> {
                Sql.update(
                        connection,
                        "insert into reknit_run_store values (?, ?, false) on conflict (name) do update set paused = false",
                        transaction.store(),
                        UUID.randomUUID());
                return Objects.requireNonNull(find(connection));
            });
        }
        return written;
    }

    private void write(String sql, Object... parameters) {
        pending.add(sql, parameters);
        if (++statements == BATCH) {
            flush();
        }
    }

    private void flush() {
        transaction.run("write the runs", connection -> pending.run(connection, Dialect.POSTGRESQL, sql -> sql));
        pending = new Batch();
        statements = 0;
    }
}
