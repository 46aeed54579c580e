package dev.reknit.jdbc;

import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** A store in a database that several processes use: each object has a folder and a lease of its own. */
final class JdbcSharedStore implements SharedStore {
    private final Database database;
    private final String name;
    private final LeaseKeeper keeper;
    private final FolderStoreSettings settings;

    private JdbcSharedStore(Database database, String name, LeaseKeeper keeper, FolderStoreSettings settings) {
        this.database = database;
        this.name = name;
        this.keeper = keeper;
        this.settings = settings;
    }

    /**
     * Opens a store, or begins it.
     *
     * @param database belongs to the store from now on
     */
    static JdbcSharedStore open(Database database, String name, long leaseMillis, FolderStoreSettings settings) {
        JdbcSharedStore opened = null;
        try {
            database.require(Table.LEASE, Table.FILE, Table.PIECE);
            if (ObjectName.isOneFolder(database, name)) {
                throw new StoreException(
                        "The store " + name + " in " + database + " was created for a single process, and cannot be"
                                + " shared. Remove reknit.store.<name>.shared, or give this store another name there",
                        null);
            }
            LeaseKeeper keeper = new LeaseKeeper(new Leases(database), leaseMillis);
            opened = new JdbcSharedStore(database, name, keeper, settings);
            return opened;
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot open the store " + name + " in " + database + ": " + e.getMessage() + ".", e);
        } finally {
            if (opened == null) {
                database.close();
            }
        }
    }

    @Override
    public Store open(Member object, List<String> formerNames) {
        ObjectName own = new ObjectName(name, object);
        formerNames.forEach(each -> takeOver(new ObjectName(name, new Member(each, object.key())), own));
        return FolderStore.open(folder(own), settings);
    }

    private JdbcFolder folder(ObjectName object) {
        return JdbcFolder.open(database.retain(), keeper, object.ofLease(), database + "#" + object.text());
    }

    /** What an object has under a former name goes on under its own. If it has something under both, neither goes on from the other. */
    private void takeOver(ObjectName former, ObjectName own) {
        try {
            database.transact((connection, again) -> {
                if (isThere(connection, former) && !isThere(connection, own)) {
                    rename(connection, former, own);
                }
                return true;
            });
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot look for " + former.text() + " in " + database + ": " + e.getMessage() + ".", e);
        }
    }

    private static boolean isThere(Connection connection, ObjectName object) throws SQLException {
        return Sql.number(connection, "select count(*) from reknit_lease where name = ?", object.ofLease()) > 0;
    }

    private static void rename(Connection connection, ObjectName from, ObjectName to) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("update reknit_lease set name = ? where name = ?")) {
            update.setString(1, to.ofLease());
            update.setString(2, from.ofLease());
            update.executeUpdate();
        }
    }

    @Override
    public List<Member> objects() {
        try {
            return ObjectName.all(database, name).stream()
                    .map(ObjectName::object)
                    .toList();
        } catch (IOException e) {
            throw new StoreException("Cannot list the objects in " + this + ": " + e.getMessage() + ".", e);
        }
    }

    /** Its lease goes last, and with its number, so that nobody who had it before writes for the next. */
    @Override
    public void delete(Member object) {
        ObjectName own = new ObjectName(name, object);
        try {
            if (!ObjectName.all(database, name).contains(own)) {
                return;
            }
            try (Folder folder = folder(own)) {
                for (String each : folder.list()) {
                    folder.delete(each);
                }
            }
            database.transact((connection, again) -> {
                try (PreparedStatement delete =
                        connection.prepareStatement("delete from reknit_lease where name = ? and expires = 0")) {
                    delete.setString(1, own.ofLease());
                    return delete.executeUpdate();
                }
            });
        } catch (IOException e) {
            throw new StoreException("Cannot delete " + own.text() + " in " + this + ": " + e.getMessage() + ".", e);
        }
    }

    @Override
    public void close() {
        database.close();
    }

    @Override
    public String toString() {
        return database + "#" + name;
    }
}
