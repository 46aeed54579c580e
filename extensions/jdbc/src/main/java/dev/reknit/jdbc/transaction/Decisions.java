package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.PreparedTransactions;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.SQLTimeoutException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the outcomes of object transactions in one {@link DecisionTable}, on connections of its own. Thread-safe.
 */
public record Decisions(Database database, DecisionTable table) implements Decider {
    /**
     * Searches the databases of a data source for a table. Makes one attempt for each, so that a database that is down
     * delays neither the start nor the other tenants.
     *
     * @param name as {@link DecisionTable#name}
     * @return null if none has it
     * @throws StoreException if it may be in a database that cannot be reached
     */
    public static @Nullable Decisions search(DataSource source, String name, int timeoutMillis) {
        StoreException unreachable = null;
        for (DataSource each : SpringConnections.routes(source)) {
            try {
                Database database = borrow(each, timeoutMillis);
                Optional<DecisionTable> table = database.once(timeoutMillis / 3)
                        .execute((connection, again) -> Optional.ofNullable(DecisionTable.find(connection, name)));
                if (table.isPresent()) {
                    return new Decisions(database, table.get());
                }
            } catch (IOException | RuntimeException failure) {
                unreachable = new StoreException(
                        "Cannot look up the outcome of a " + name + ": " + failure.getMessage()
                                + ". If the data source routes by tenant, also pass each tenant's pool to AtomicDataSource.of.",
                        failure);
            }
        }
        if (unreachable != null) {
            throw unreachable;
        }
        return null;
    }

    /** Returns a database that keeps no connection, and so needs no closing. */
    public static Database borrow(DataSource source, int timeoutMillis) {
        return Database.of(
                Connections.borrowed(source),
                null,
                timeoutMillis,
                Thread.currentThread().getContextClassLoader());
    }

    /** Returns null, because the connections used here are never in a transaction of the application. */
    @Override
    public @Nullable OuterTransaction current() {
        return null;
    }

    @Override
    public boolean knows(String name) {
        return table.isNamed(name);
    }

    @Override
    public boolean isCommitted(UUID unit) {
        AtomicReference<List<String>> prepared = new AtomicReference<>(List.of());
        try {
            return database.execute((connection, again) -> {
                List<String> found = table.prepared(connection);
                prepared.set(found);
                return table.resolve(connection, unit, found);
            });
        } catch (IOException e) {
            // The last attempt may have been too short to learn why it waited.
            List<String> blockers = Objects.requireNonNull(prepared.get());
            String reason = e.getCause() instanceof SQLTimeoutException && !blockers.isEmpty()
                    ? PreparedTransactions.advice(blockers)
                    : e.getMessage();
            throw new StoreException(
                    "Cannot look up the outcome of transaction " + unit + " in " + database + ": " + reason + ".", e);
        }
    }

    @Override
    public void forget(List<UUID> transactions) {
        try {
            database.execute((connection, again) -> {
                table.delete(connection, transactions, 1);
                table.sweep(connection);
                return true;
            });
        } catch (IOException unreachable) {
            // Leftover rows do no harm.
        }
    }
}
