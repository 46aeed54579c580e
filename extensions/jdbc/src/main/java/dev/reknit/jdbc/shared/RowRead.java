package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import dev.reknit.runtime.store.RecordReader;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Reads the version of an object without a lock. The same statement returns the rows that the image of this process
 * lacks. Not thread-safe.
 */
final class RowRead implements Version {
    private static final int VERSION = 0;
    private static final int STANDBY = -1;
    private static final Lock LARGE_QUERIES = new ReentrantLock();

    private final JdbcSharedStore store;
    private final Subject subject;
    private final ObjectName name;
    private final @Nullable ObjectImage known;
    private final boolean wasDiscarded;

    /** The version of the known image before the statement; matches no row if there is none. */
    private final RowVersion earlier;

    /** The files of that version; null if they are not in memory. */
    private final @Nullable ObjectFiles base;

    private RowVersion found = RowVersion.ABSENT;
    private @Nullable String owner;

    /** The files of the found version; null if the known image has that version, but not its files. */
    private @Nullable ObjectFiles files;

    RowRead(JdbcSharedStore store, Subject subject, @Nullable ObjectImage known) {
        ObjectImage.Committed committed = known == null ? null : known.committed();
        this.store = store;
        this.subject = subject;
        this.name = store.nameOf(subject);
        this.known = known;
        this.wasDiscarded = known != null && known.isDiscarded();
        this.earlier = committed == null ? RowVersion.ABSENT : committed.version;
        this.base = committed == null ? null : committed.files();
    }

    RowRead run(@Nullable RowTransaction running) throws IOException {
        if (subject.hasOutbox()) {
            store.database().require(Table.OUTBOX);
        }
        boolean mayBeRenamed = true;
        FileQuery query = firstQuery();
        while (true) {
            if (query == null || query.extraMillis() == 0) {
                select(query, running);
            } else if (!selectLarge(query)) {
                return this;
            }
            boolean exists = found.id() != 0;
            if (!exists && (query == null || !query.isWhole())) {
                query = FileQuery.all(name.ofLease());
            } else if (exists && !ObjectRows.EVERYBODY.equals(owner)) {
                store.share(subject);
            } else if (!exists && mayBeRenamed && store.adoptFormerName(subject)) {
                mayBeRenamed = false;
            } else if ((query = takeFiles(query)) == null) {
                if (known != null) {
                    known.checkNotLost(earlier, found);
                }
                return this;
            }
        }
    }

    /** Reads all files as they are, and leaves the object to its owner. */
    RowRead peek() throws IOException {
        for (FileQuery query = firstQuery(); query != null; query = takeFiles(query)) {
            boolean _ = selectLarge(query);
        }
        return this;
    }

    /** Returns null if the version alone is likely to suffice. */
    private @Nullable FileQuery firstQuery() {
        if (known == null || earlier.isBlank() || (base == null && wasDiscarded)) {
            return FileQuery.all(name.ofLease());
        }
        return base == null
                ? null
                : FileQuery.after(earlier, base, store.database().dialect());
    }

    /** Takes the files of the found version, or else returns the query to run next. */
    private @Nullable FileQuery takeFiles(@Nullable FileQuery query) {
        if (found.isBlank()) {
            files = ObjectFiles.empty();
        } else if (found.equals(earlier) && (base != null || query == null)) {
            files = base;
        } else if (query == null) {
            return FileQuery.all(found.id());
        } else {
            FileQuery next = query.next(found);
            files = next == null ? query.files() : null;
            return next;
        }
        return null;
    }

    private void select(@Nullable FileQuery query, @Nullable RowTransaction running) throws IOException {
        Database.Work<Boolean> work = (connection, again) -> select(connection, query);
        boolean _ = running != null ? running.query(work) : store.database().query(work);
    }

    /**
     * Runs one large query at a time, so that concurrent getters do not fill the heap with the same files. Returns false
     * instead if another thread has replaced the known image meanwhile; this version is then not readable.
     */
    private boolean selectLarge(FileQuery query) throws IOException {
        Database database = store.database();
        LARGE_QUERIES.lock();
        try {
            if (known != null && !wasDiscarded && known.isDiscarded()) {
                return false;
            }
            boolean _ = database.once(database.attemptMillis() + query.extraMillis())
                    .execute((connection, again) -> select(connection, query));
            return true;
        } finally {
            LARGE_QUERIES.unlock();
        }
    }

    /** A query for all files starts at {@code reknit_lease}, which also lists the objects that are not migrated. */
    private boolean select(Connection connection, @Nullable FileQuery query) throws SQLException {
        boolean isWhole = query != null && query.isWhole();
        String kind = store.database().dialect().sql().unlessStandby(VERSION, STANDBY);
        String sql = isWhole
                ? "select " + kind + ", n.id, o.owner, o.version, o.since, null from (select 1 as x) one"
                        + " left join reknit_lease n on n.name = ? left join reknit_object o on o.id = n.id"
                : "select " + kind + ", id, owner, version, since, null from reknit_object where name = ?";
        List<Object> parameters = new ArrayList<>();
        if (query != null) {
            query.clear();
            sql = query.sql() + " union all " + sql;
            parameters.addAll(query.parameters());
        }
        parameters.add(isWhole ? name.ofLease() : name.bytes());

        found = RowVersion.ABSENT;
        Sql.list(connection, sql, row -> (query != null && query.add(row)) || addVersion(row), parameters.toArray());
        return found.id() != 0;
    }

    private boolean addVersion(ResultSet row) throws SQLException {
        if (row.getInt(1) == STANDBY) {
            throw new SQLException("the server is a standby", "25006");
        }
        found = new RowVersion(row.getLong(2), row.getLong(4), row.getLong(5));
        owner = row.getString(3);
        return true;
    }

    @Override
    public boolean isIn(Image image) {
        ObjectImage own = (ObjectImage) image;
        RowVersion now = own.version();
        boolean isLater = !now.equals(earlier) && now.id() == found.id() && now.number() > found.number();
        boolean wasCreated = earlier.isBlank() && found.isBlank() && own == known;
        return own.has(found) || (!own.isDiscarded() && (isLater || wasCreated));
    }

    @Override
    public boolean isReadable() {
        return files != null && files.hasContents();
    }

    @Override
    public Image open() {
        return new ObjectImage(store, name, found, Objects.requireNonNull(files), null);
    }

    @Override
    public boolean advance(Image image, RecordReader reader) {
        return files != null && ((ObjectImage) image).advance(found, files, reader);
    }

    @Override
    public boolean hasDeclarations(int declarations) {
        return found.hasDeclarations(declarations);
    }
}
