package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.lease.JdbcLeaseStore;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Durations;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.jdbc.sql.Updates;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.RemoteFolder;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A folder in a database, held by a lease. All writes go through a {@link WriteChain}. No other process writes
 * meanwhile, so the list of files is kept in memory.
 */
public final class JdbcFolder implements RemoteFolder {
    public static final int BITS_OF_A_PIECE = 32;

    private final String place;
    private final Database database;
    private final HeldLease lease;
    private final Pieces pieces;
    private final Map<String, JdbcFile> files = new ConcurrentSkipListMap<>();
    private final PiggybackedTails piggybackedTails = new PiggybackedTails(this);
    private long lastFile;

    /** The number of the last piece. Piece numbers keep increasing from one lease holder to the next. */
    private final AtomicLong lastPiece;

    private JdbcFolder(String place, Database database, HeldLease lease) {
        this.place = place;
        this.database = database;
        this.lease = lease;
        this.pieces = new Pieces(lease.id());
        this.lastPiece = new AtomicLong(lease.token() << BITS_OF_A_PIECE);
    }

    /**
     * Opens a folder, and creates it if it does not exist.
     *
     * @param database owned by the folder from now on; it is closed when the folder is closed, or if the folder cannot
     *     be opened
     * @param name the name of the folder in the database
     * @param leaseMillis how long another process waits for the lease after this process has ended
     * @throws dev.reknit.runtime.store.StoreLockedException if the folder is open already
     * @throws StoreException if the folder cannot be created, written or read
     */
    public static JdbcFolder open(Database database, String name, long leaseMillis) {
        checkIsNotShared(database, name);
        return open(
                database, new LeaseKeeper(new Leases(database), leaseMillis), prefixed(name), place(database, name));
    }

    /** Returns the location of a store, as messages and backups show it. */
    public static String place(Database database, String name) {
        return database + "#" + name;
    }

    private static void checkIsNotShared(Database database, String name) {
        boolean checked = false;
        try {
            if (new SharedMarker(database, name).isShared()) {
                throw new StoreException(
                        "The store " + name + " in " + database + " is shared by several processes. Set"
                                + " reknit.store.<name>.shared = on here, too, or give this store another name there",
                        null);
            }
            checked = true;
        } catch (IOException e) {
            throw new StoreException(
                    "Cannot open the store in " + database + "#" + name + ": " + e.getMessage() + ".", e);
        } finally {
            if (!checked) {
                database.close();
            }
        }
    }

    /**
     * Opens a folder under a lease with a given name.
     *
     * @param place for messages
     */
    public static JdbcFolder open(Database database, LeaseKeeper keeper, String name, String place) {
        JdbcFolder opened = null;
        HeldLease lease = null;
        try {
            database.require(Table.LEASE, Table.FILE, Table.PIECE);
            lease = HeldLease.take(keeper, name, place);
            JdbcFolder folder = new JdbcFolder(place, database, lease);
            folder.load();
            opened = folder;
            return opened;
        } catch (IOException e) {
            throw new StoreException("Cannot open the store in " + place + ": " + e.getMessage() + ".", e);
        } finally {
            if (opened == null) {
                close(lease, database);
            }
        }
    }

    private static void close(@Nullable HeldLease lease, Database database) {
        try (database) {
            if (lease != null) {
                lease.close();
            }
        } catch (IOException expiresByItself) {
            // Ignored, because the caller reports the original failure to open the folder.
        }
    }

    /** The name of the lease of a folder. */
    public static String prefixed(String name) {
        return "store " + name;
    }

    private void load() throws IOException {
        List<FileRow> rows = chain().read((connection, again) -> FileRow.all(connection, lease.id()));
        for (FileRow each : rows) {
            files.put(each.name(), new JdbcFile(this, each.number(), each.size(), -1));
            lastFile = Math.max(lastFile, each.number());
        }
    }

    PiggybackedTails piggybackedTails() {
        return piggybackedTails;
    }

    /** Returns the key for a new piece, without waiting for a running write; null if the file is gone. */
    LastWrite.@Nullable Piece newPiece(String name, long position) {
        JdbcFile file = files.get(name);
        return file == null ? null : new LastWrite.Piece(file.number(), position, lastPiece.incrementAndGet());
    }

    Pieces pieces() {
        return pieces;
    }

    /** Returns whether this folder's connections come from the given pool. */
    public boolean borrowsFrom(DataSource pool) {
        return database.borrowsFrom(pool);
    }

    public WriteChain chain() {
        return lease.chain();
    }

    /**
     * Writes a piece of a file.
     *
     * @param isBehindAll whether the piece lies beyond all data written so far
     */
    void write(long file, long position, byte[] data, boolean isBehindAll) throws IOException {
        long number = lastPiece.incrementAndGet();
        if (isBehindAll && database.dialect() != Dialect.H2) {
            chain().append(file, position, number, data);
            return;
        }
        chain().change(connection -> {
            if (!isBehindAll) {
                pieces.clear(connection, file, position, position + data.length);
            }
            pieces.insert(Updates.on(connection), file, position, number, data);
        });
    }

    @Override
    public synchronized DataFile create(String name) throws IOException {
        if (files.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        long number = ++lastFile;
        chain().change(connection -> Sql.update(
                connection,
                "insert into reknit_file (folder, file, name, size) values (?, ?, ?, 0)",
                lease.id(),
                number,
                name));
        JdbcFile created = new JdbcFile(this, number, 0, 0);
        files.put(name, created);
        return created;
    }

    @Override
    public synchronized DataFile open(String name) throws IOException {
        JdbcFile found = files.get(name);
        if (found == null) {
            throw new NoSuchFileException(name);
        }
        return found;
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        JdbcFile file = (JdbcFile) open(from);
        JdbcFile replaced = files.get(to);
        transactWithout(replaced, connection -> {
            if (replaced != null) {
                pieces.deleteFile(Updates.on(connection), replaced.number());
            }
            Sql.update(
                    connection,
                    "update reknit_file set name = ? where folder = ? and file = ?",
                    to,
                    lease.id(),
                    file.number());
        });
        files.remove(from);
        files.put(to, file);
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        JdbcFile file = (JdbcFile) open(name);
        transactWithout(file, connection -> pieces.deleteFile(Updates.on(connection), file.number()));
        files.remove(name);
    }

    /**
     * Runs a transaction that may delete a file. The file is marked as deleted first, because its readers would
     * otherwise read zeros.
     */
    private void transactWithout(@Nullable JdbcFile deleted, WriteChain.Change work) throws IOException {
        boolean done = false;
        try {
            if (deleted != null) {
                deleted.setDeleted(true);
            }
            chain().change(work);
            done = true;
        } finally {
            if (deleted != null && !done) {
                deleted.setDeleted(false);
            }
        }
    }

    @Override
    public synchronized List<String> list() {
        return new ArrayList<>(files.keySet());
    }

    @Override
    public void sync() throws IOException {
        chain().checkAvailable();
    }

    @Override
    public @Nullable String outage() {
        return chain().outage();
    }

    @Override
    public void onFailure(Consumer<IOException> listener) {
        chain().onFailure(listener);
    }

    @Override
    public LeaseStore openLocks(Map<String, String> settings) {
        Duration length = Durations.lockLease(settings);
        return new JdbcLeaseStore(database.retain(), length);
    }

    @Override
    public void failOnOutage() {
        chain().failOnOutage();
    }

    @Override
    public void close() throws IOException {
        try (database) {
            lease.close();
        }
    }

    @Override
    public String toString() {
        return place;
    }
}
