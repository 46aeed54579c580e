package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.StoreUrl;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.SharedMarker;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.lease.ProcessLease;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds shared stores by the URL of their database. The module descriptor omits it, because only the command line uses
 * it, on the class path.
 */
public final class JdbcSharedStoreLocator implements SharedStoreLocator {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** For {@link java.util.ServiceLoader}. */
    public JdbcSharedStoreLocator() {}

    @Override
    public boolean knows(String place) {
        return place.startsWith("jdbc:");
    }

    @Override
    public boolean isShared(String place) {
        return isShared(place, new StoreUrl(place).name());
    }

    private static boolean isShared(String place, String store) {
        try (Database database = new StoreUrl(place).connect().allowingStandby()) {
            return new SharedMarker(database, store).isShared();
        } catch (IOException e) {
            throw failed(place, e);
        }
    }

    @Override
    public boolean lacksStoreOfObject(String place) {
        return new StoreUrl(place).name().contains("/") && object(place) == null;
    }

    @Override
    public @Nullable Member object(String place) {
        String name = new StoreUrl(place).name();
        ObjectName object = name.contains("/") ? ObjectName.parse(name) : null;
        return object != null && isShared(place, object.store()) ? object.object() : null;
    }

    @Override
    public @Nullable String user(String place) {
        // The lease of a process does not name its shared store.
        boolean isShared = isShared(place) || object(place) != null;
        String sql = "select id, token, holder, process, expires, NOW from reknit_lease where expires > NOW and name "
                + (isShared ? "like ?" : "= ?");
        String name = isShared ? ProcessLease.PREFIX + "%" : JdbcFolder.prefixed(new StoreUrl(place).name());
        Map<Long, Long> firstExpiry = new HashMap<>();
        try (Database database = new StoreUrl(place).connect().allowingStandby()) {
            while (true) {
                List<Leases.Row> leases = database.execute((connection, again) ->
                        Sql.list(connection, sql.replace("NOW", database.now()), Leases::row, name));
                leases.removeIf(each -> each.holder().isGone());
                if (leases.isEmpty()) {
                    return null;
                }
                for (Leases.Row each : leases) {
                    if (each.holder().isHere()
                            || each.expires() > firstExpiry.computeIfAbsent(each.id(), _ -> each.expires())) {
                        return each.holder().words()
                                + (isShared ? ", which has a shared store of this database open" : "");
                    }
                }
                SystemTime.INSTANCE.sleep(PAUSE_NANOS);
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw failed(place, stop);
        } catch (IOException e) {
            throw failed(place, e);
        }
    }

    @Override
    public Transaction read(String place) {
        return Objects.requireNonNull(begin(place, transaction -> {
            transaction.beginReading();
            return true;
        }));
    }

    @Override
    public @Nullable Transaction write(String place) {
        return begin(place, CopyTransaction::beginWriting);
    }

    private static @Nullable Transaction begin(String place, Predicate<CopyTransaction> begins) {
        Database database = new StoreUrl(place).connect();
        CopyTransaction transaction;
        try {
            transaction = new CopyTransaction(
                    database, new StoreUrl(place).connector().connect(), new StoreUrl(place).name());
        } catch (SQLException e) {
            database.close();
            throw failed(place, e);
        }
        boolean hasBegun = false;
        try {
            hasBegun = begins.test(transaction);
            return hasBegun ? transaction : null;
        } finally {
            if (!hasBegun) {
                transaction.close();
            }
        }
    }

    private static StoreException failed(String place, Exception cause) {
        return new StoreException(
                "Cannot read the store in " + DatabaseNames.of(place) + ": " + cause.getMessage() + ".", cause);
    }
}
