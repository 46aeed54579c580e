package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.JdbcFolderView;
import dev.reknit.jdbc.shared.JdbcSharedStore;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.jdbc.transaction.SharedStoreTransactions;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreProvider;
import dev.reknit.runtime.store.StoreSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Opens stores in databases, as {@code docs/state/database.md} says.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcStoreProvider implements StoreProvider {
    private static final String NAME = "name";
    private static final String SHARED = "shared";
    private static final String LEASE = "lease";
    private static final String TIMEOUT = "timeout";

    /** For {@link java.util.ServiceLoader}. */
    public JdbcStoreProvider() {}

    @Override
    public String type() {
        return "jdbc";
    }

    @Override
    public Set<String> words() {
        Set<String> words = new HashSet<>(FolderStoreSettings.WORDS);
        words.addAll(ConnectionSettings.wordsWith(NAME, SHARED, LEASE, TIMEOUT));
        return words;
    }

    @Override
    public Store open(StoreSettings settings) {
        FolderStoreSettings form = FolderStoreSettings.of(settings);
        long lease = millis(settings, LEASE, Durations.LEASE);
        return FolderStore.openConfigured(
                JdbcFolder.open(connect(settings, lease), name(settings), lease), form, settings);
    }

    @Override
    public @Nullable String locationIfNew(StoreSettings settings) {
        if (exists(settings)) {
            return null;
        }
        try (Database database = connect(settings, millis(settings, LEASE, Durations.LEASE))) {
            return JdbcFolder.place(database, name(settings));
        }
    }

    @Override
    public boolean exists(StoreSettings settings) {
        try (Database database = connect(settings, millis(settings, LEASE, Durations.LEASE))) {
            String lease = JdbcFolder.prefixed(name(settings));
            return database.has(Table.LEASE)
                    && database.execute((connection, again) ->
                            Sql.number(connection, "select count(*) from reknit_lease where name = ?", lease) > 0);
        } catch (IOException e) {
            throw new StoreException("Cannot look for store " + settings.name() + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public @Nullable SharedStore share(StoreSettings settings) {
        if (!isShared(settings)) {
            return null;
        }
        FolderStoreSettings form = FolderStoreSettings.of(settings);
        long lease = millis(settings, LEASE, Durations.LEASE);
        return SharedStoreTransactions.install(
                JdbcSharedStore.open(connect(settings, lease), name(settings), lease, form));
    }

    private static String name(StoreSettings settings) {
        return settings.text(NAME, settings.name());
    }

    private static Database connect(StoreSettings settings, long leaseMillis) {
        long timeout = millis(settings, TIMEOUT, Durations.MAX_WAIT);
        return ConnectionSettings.of(settings)
                .database(timeout)
                .forLease(leaseMillis)
                .connect();
    }

    private static long millis(StoreSettings settings, String word, Duration otherwise) {
        Duration duration = settings.duration(word, otherwise);
        if (duration.compareTo(Durations.SHORTEST) < 0 || duration.compareTo(Durations.LONGEST) > 0) {
            throw settings.refused(word, "allowed: 1s to 1h");
        }
        return duration.toMillis();
    }

    @Override
    public boolean isShared(StoreSettings settings) {
        return settings.flag(SHARED, false);
    }

    @Override
    public @Nullable Folder readIfExists(StoreSettings settings) {
        return !isShared(settings) && exists(settings)
                ? JdbcFolderView.of(connect(settings, millis(settings, LEASE, Durations.LEASE)), name(settings))
                : null;
    }
}
