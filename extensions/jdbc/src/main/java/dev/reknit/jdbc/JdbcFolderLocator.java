package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.StoreUrl;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.JdbcFolderView;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.SharedMarker;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.shared.CopyTransaction;
import dev.reknit.jdbc.shared.JdbcSharedStore;
import dev.reknit.jdbc.shared.JdbcSharedStoreLocator;
import dev.reknit.jdbc.shared.ObjectRows;
import dev.reknit.jdbc.sql.DatabaseNames;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderLocator;
import dev.reknit.runtime.store.FolderLocator.Held;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds stores by the URL of their database, with the store's name after a {@code #}.
 *
 * @hidden Internal; not part of the API.
 */
public final class JdbcFolderLocator implements FolderLocator {
    /** For {@link java.util.ServiceLoader}. */
    public JdbcFolderLocator() {}

    @Override
    public boolean knows(String place) {
        return place.startsWith("jdbc:");
    }

    @Override
    public List<Held> held(String place) {
        try (Database database = connect(place).allowingStandby()) {
            List<Held> held = new ArrayList<>(database.has(Table.LEASE) ? new Leases(database).held() : List.of());
            held.addAll(database.has(Table.OBJECT) ? ObjectRows.held(database) : List.of());
            return held;
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot read who has what in " + DatabaseNames.of(place) + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public Map<Member, String> objects(String place) {
        String url = place.replaceFirst("#.*$", "");
        Map<Member, String> objects = new LinkedHashMap<>();
        try (Database database = connect(place).allowingStandby()) {
            if (database.has(Table.FILE)) {
                for (ObjectName each : ObjectName.all(database, name(place))) {
                    objects.put(each.object(), url + "#" + each.text());
                }
            }
            return objects;
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot list the objects in " + DatabaseNames.of(url) + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public Folder openForReading(String place) {
        return JdbcFolderView.of(connect(place).allowingStandby(), name(place));
    }

    @Override
    public Folder snapshot(String place) {
        JdbcFolderView view = JdbcFolderView.of(connect(place).allowingStandby(), name(place));
        try (view) {
            CopyTransaction transaction = (CopyTransaction) new JdbcSharedStoreLocator().read(place);
            return view.through(new JdbcFolderView.Queries() {
                @Override
                public <T> T run(Sql.Work<T> query) {
                    return transaction.run("read the store", query);
                }

                @Override
                public void close() {
                    transaction.close();
                }
            });
        }
    }

    @Override
    public Folder open(String place) {
        Database database = connect(place);
        String name = name(place);
        if (!isObject(database, name)) {
            return JdbcFolder.open(database, name, Durations.LEASE.toMillis());
        }
        return JdbcSharedStore.openFolder(database, ObjectName.parse(name));
    }

    /** Whether a name is that of an object in a shared store. */
    private static boolean isObject(Database database, String name) {
        boolean known = false;
        try {
            boolean is = name.contains("/")
                    && new SharedMarker(database, ObjectName.parse(name).store()).isShared();
            known = true;
            return is;
        } catch (IOException e) {
            throw new StoreException("Cannot look for " + name + " in " + database + ": " + e.getMessage() + ".", e);
        } finally {
            if (!known) {
                database.close();
            }
        }
    }

    static String name(String place) {
        return new StoreUrl(place).name();
    }

    static Database connect(String place) {
        return new StoreUrl(place).connect();
    }
}
