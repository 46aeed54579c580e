package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.folder.Pieces;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Batch;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.internal.MemoryFolder;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * One SQL transaction that reads or writes all objects of a shared store. A reader therefore sees no half of a
 * transfer, and a crash of a writer leaves nothing behind. It is never retried. Not thread-safe.
 *
 * <p>The server has no statistics for the rows of this transaction, and may take the tables for empty. So each
 * statement reads one table by its primary key; a join could take quadratic time.
 */
public final class CopyTransaction implements SharedStoreLocator.Transaction {
    private static final int BATCH_OBJECTS = 200;
    private static final long BATCH_BYTES =
            Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** How long the server waits for the next statement, and this client for an answer. */
    private static final int TIMEOUT_MILLIS = (int) TimeUnit.MINUTES.toMillis(30);

    private final Database database;
    private final Connection connection;
    private final String store;
    private final Map<Member, Stored> listed = new LinkedHashMap<>();
    private final List<Added> added = new ArrayList<>();
    private long addedBytes;

    private record Stored(long id, long bytes) {}

    private record FileId(long folder, long file) {
        static FileId of(ResultSet row) throws SQLException {
            return new FileId(row.getLong(1), row.getLong(2));
        }
    }

    private record Chunk(FileId file, long position, ByteBuffer data) {}

    private record Added(ObjectName name, Map<String, byte[]> files, boolean mayHaveMessages) {}

    /** Takes over a database, and a new connection to it. One of the {@code begin} methods must follow. */
    public CopyTransaction(Database database, Connection connection, String store) {
        this.database = database;
        this.connection = connection;
        this.store = store;
    }

    public void beginReading() {
        run("read the objects", connection -> {
            begin(dialect().sql().snapshotIsolation());
            return setLimits();
        });
    }

    /** Marks the store as shared; returns false if it was created for a single process. */
    public boolean beginWriting() {
        require(Table.LEASE, Table.FILE, Table.PIECE, Table.OBJECT);
        return run("create the store", connection -> {
            begin(Connection.TRANSACTION_READ_COMMITTED);
            boolean isShared = new SharedMigration(database, store).mark(connection);
            setLimits();
            // Two copies into one store take turns.
            Sql.number(connection, "select id from reknit_lease where name = ? for update", JdbcFolder.prefixed(store));
            return isShared;
        });
    }

    private void begin(int isolation) throws SQLException {
        connection.setNetworkTimeout(Runnable::run, TIMEOUT_MILLIS);
        dialect().sql().begin(connection, isolation);
    }

    private List<String> setLimits() throws SQLException {
        if (dialect() == Dialect.POSTGRESQL) {
            Sql.run(connection, PostgresSql.AVOID_SCANS);
        }
        return Sql.run(connection, "select " + dialect().lockingFor(TIMEOUT_MILLIS, true));
    }

    @Override
    public List<Member> objects() {
        flush();
        listed.clear();
        run("list the objects", connection -> list());
        return List.copyOf(listed.keySet());
    }

    private boolean list() throws SQLException {
        Map<Long, Member> batch = new LinkedHashMap<>();
        try (PreparedStatement select = connection.prepareStatement(
                "select id, name from reknit_lease where name like ? escape '!' order by id")) {
            select.setFetchSize(BATCH_OBJECTS);
            select.setString(1, ObjectName.pattern(store));
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    batch.put(rows.getLong(1), member(rows.getString(2)));
                    if (batch.size() == BATCH_OBJECTS) {
                        listIfSaved(batch);
                    }
                }
            }
        }
        listIfSaved(batch);
        return true;
    }

    private void listIfSaved(Map<Long, Member> batch) throws SQLException {
        sizes(batch.keySet()).forEach(each -> listed.put(Objects.requireNonNull(batch.get(each.id())), each));
        batch.clear();
    }

    /** Returns the size of each of some folders that has files. */
    private List<Stored> sizes(Collection<Long> ids) throws SQLException {
        return select(
                "folder, sum(size) from reknit_file",
                ids,
                "group by folder order by folder",
                row -> new Stored(row.getLong(1), row.getLong(2)));
    }

    private <T> List<T> select(String columnsAndTable, Collection<Long> folders, String order, Sql.RowMapper<T> mapper)
            throws SQLException {
        String sql = "select " + columnsAndTable + " where folder in (" + placeholders(folders.size()) + ") " + order;
        return folders.isEmpty() ? List.of() : Sql.list(connection, sql, mapper, folders.toArray());
    }

    private static Member member(String lease) {
        Member parsed =
                ObjectName.parse(lease.substring(ObjectName.PREFIX.length())).object();
        return new Member(parsed.name().intern(), parsed.key());
    }

    @Override
    public void read(List<Member> objects, BiConsumer<Member, Folder> to) {
        for (Iterator<Member> rest = objects.iterator(); rest.hasNext(); ) {
            Map<Long, Member> batch = new LinkedHashMap<>();
            for (long bytes = 0; rest.hasNext() && batch.size() < BATCH_OBJECTS && bytes < BATCH_BYTES; ) {
                Member next = rest.next();
                Stored stored = Objects.requireNonNull(listed.get(next));
                batch.put(stored.id(), next);
                bytes += stored.bytes();
            }
            Map<Long, Folder> folders = new HashMap<>();
            batch.forEach((id, object) ->
                    folders.put(id, new MemoryFolder(database + "#" + new ObjectName(store, object).text())));
            run("read the objects", connection -> load(folders));
            batch.forEach((id, object) -> to.accept(object, Objects.requireNonNull(folders.get(id))));
        }
    }

    private boolean load(Map<Long, Folder> folders) throws SQLException {
        Map<FileId, List<Chunk>> chunks = select(
                        "folder, file, position, data from reknit_piece",
                        folders.keySet(),
                        "order by folder, file, number",
                        row -> new Chunk(FileId.of(row), row.getLong(3), ByteBuffer.wrap(row.getBytes(4))))
                .stream()
                .collect(Collectors.groupingBy(Chunk::file));
        select("folder, file, name, size from reknit_file", folders.keySet(), "order by folder, file", row -> {
            FileId id = FileId.of(row);
            try (DataFile file =
                    Objects.requireNonNull(folders.get(id.folder())).create(row.getString(3))) {
                fill(file, row.getLong(4), chunks.getOrDefault(id, List.of()));
                return true;
            } catch (IOException e) {
                throw new SQLException(e.getMessage(), e);
            }
        });
        return true;
    }

    private static void fill(DataFile file, long size, List<Chunk> chunks) throws IOException {
        if (size > 0) {
            file.write(size - 1, ByteBuffer.allocate(1));
        }
        for (Chunk each : chunks) {
            file.write(each.position(), each.data());
        }
        file.truncate(size);
    }

    @Override
    public void add(Member object, Folder files, boolean mayHaveMessages) {
        ObjectName name = new ObjectName(store, object);
        run("store " + name.text().replace("\0", "\\0"), connection -> {
            if (dialect() == Dialect.POSTGRESQL && name.text().contains("\0")) {
                throw new SQLException("PostgreSQL cannot store a key with a NUL. Remove that object first");
            }
            new Leases(database).checkLength(name.ofLease());
            return added.add(new Added(name, contents(files), mayHaveMessages));
        });
        if (added.size() == BATCH_OBJECTS || addedBytes >= BATCH_BYTES) {
            flush();
        }
    }

    private Map<String, byte[]> contents(Folder folder) throws SQLException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try {
            for (String each : folder.list()) {
                try (DataFile file = folder.open(each)) {
                    byte[] bytes = new byte[Math.toIntExact(file.size())];
                    addedBytes += file.read(0, ByteBuffer.wrap(bytes));
                    files.put(each, bytes);
                }
            }
        } catch (IOException e) {
            throw new SQLException(e.getMessage(), e);
        }
        return files;
    }

    private void flush() {
        if (!added.isEmpty()) {
            run("write the objects", connection -> insert(reserve()));
            added.clear();
            addedBytes = 0;
        }
    }

    /** Inserts the fenced leases of the added objects, and returns their ids by name. */
    private Map<String, Long> reserve() throws SQLException {
        Batch leases = new Batch();
        // A process may have locked an object without saving anything.
        Set<Long> unsaved = new HashSet<>(ids().values());
        sizes(unsaved).forEach(each -> unsaved.remove(each.id()));
        for (long each : unsaved) {
            leases.add("delete from reknit_object where id = ?", each);
            leases.add("delete from reknit_lease where id = ?", each);
        }
        added.forEach(each -> leases.add(
                "insert into reknit_lease (name, token, holder, process, expires) values (?, 1, '', '', ?)",
                each.name().ofLease(),
                Leases.FENCED));
        leases.run(connection, dialect(), sql -> sql);
        return ids();
    }

    private Map<String, Long> ids() throws SQLException {
        return Sql.list(
                        connection,
                        "select name, id from reknit_lease where name in (" + placeholders(added.size()) + ")",
                        row -> Map.entry(row.getString(1), row.getLong(2)),
                        added.stream().map(each -> each.name().ofLease()).toArray())
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private int[] insert(Map<String, Long> ids) throws SQLException {
        Batch rows = new Batch();
        for (Added each : added) {
            long id = Objects.requireNonNull(ids.get(each.name().ofLease()));
            long file = 0;
            long version = 0;
            for (Map.Entry<String, byte[]> named : each.files().entrySet()) {
                byte[] bytes = named.getValue();
                rows.add(
                        "insert into reknit_file (folder, file, name, size) values (?, ?, ?, ?)",
                        id,
                        ++file,
                        named.getKey(),
                        (long) bytes.length);
                int end = bytes.length;
                while (end > 0 && bytes[end - 1] == 0) {
                    end--;
                }
                for (int at = 0; at < end; at += Pieces.MOST) {
                    new Pieces(id)
                            .insert(
                                    rows,
                                    file,
                                    at,
                                    ++version,
                                    Arrays.copyOfRange(bytes, at, Math.min(end, at + Pieces.MOST)));
                }
            }
            // The flag makes a process load the object, and list its outboxes in reknit_outbox.
            rows.add(
                    "insert into reknit_object (id, name, version, owner, movable, outbox, since)"
                            + " values (?, ?, ?, ?, false, ?, ?)",
                    id,
                    each.name().bytes(),
                    version,
                    ObjectRows.EVERYBODY,
                    each.mayHaveMessages(),
                    ThreadLocalRandom.current().nextLong());
        }
        return rows.run(connection, dialect(), sql -> sql);
    }

    private static String placeholders(int count) {
        return String.join(", ", Collections.nCopies(count, "?"));
    }

    @Override
    public void commit() {
        flush();
        run("commit the copy", connection -> {
            connection.commit();
            return true;
        });
    }

    /** Runs statements in this transaction; {@code action} completes the words "Cannot" in a message. */
    public <T> T run(String action, Sql.Work<T> work) {
        try {
            return work.run(connection);
        } catch (SQLException e) {
            throw new StoreException("Cannot " + action + " in " + database + ": " + SqlAdvice.on(e) + ".", e);
        }
    }

    /** Creates any missing tables, outside of this transaction. */
    public void require(Table... tables) {
        try {
            database.require(tables);
        } catch (IOException e) {
            throw new StoreException("Cannot create the tables in " + database + ": " + e.getMessage() + ".", e);
        }
    }

    public Dialect dialect() {
        return database.dialect();
    }

    /** Returns the name of the store. */
    public String store() {
        return store;
    }

    @Override
    public void close() {
        try (database;
                connection) {
            connection.rollback();
        } catch (SQLException lost) {
            // The server rolls back the transaction of a lost connection.
        }
    }

    @Override
    public String toString() {
        return database.toString();
    }
}
