package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.durable.shared.VersionedStore.Image;
import dev.reknit.runtime.durable.shared.VersionedStore.Subject;
import dev.reknit.runtime.durable.shared.VersionedStore.Version;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the version of an object without a lock. One statement compares it with the image of this process, and returns
 * the files if they differ. Not thread-safe.
 */
final class RowRead implements Version {
    private final JdbcSharedStore store;
    private final Subject subject;
    private final ObjectName name;
    private final @Nullable ObjectImage known;

    /** The version of the known image before the statement; matches no row if there is none. */
    private final RowVersion earlier;

    private RowVersion found = RowVersion.ABSENT;
    private LoadedFiles files = new LoadedFiles();
    private @Nullable String owner;

    RowRead(JdbcSharedStore store, Subject subject, @Nullable ObjectImage known) {
        this.store = store;
        this.subject = subject;
        this.name = store.nameOf(subject);
        this.known = known;
        this.earlier = known == null || known.isDiscarded() ? RowVersion.ABSENT : known.version();
    }

    RowRead run(@Nullable RowTransaction running) throws IOException {
        if (subject.hasOutbox()) {
            store.database().require(Table.OUTBOX);
        }
        boolean mayBeRenamed = true;
        while (true) {
            boolean exists = running != null
                    ? running.query(this::select)
                    : store.database().query(this::select);
            if (exists && !ObjectRows.EVERYBODY.equals(owner)) {
                store.share(subject);
            } else if (!exists && mayBeRenamed && store.adoptFormerName(subject)) {
                mayBeRenamed = false;
            } else {
                if (known != null) {
                    known.checkNotLost(earlier, found);
                }
                return this;
            }
        }
    }

    /** Runs the query. It starts at {@code reknit_lease}, which also lists the objects that are not migrated. */
    private boolean select(Connection connection, boolean again) throws SQLException {
        found = RowVersion.ABSENT;
        files = new LoadedFiles();
        owner = null;
        String standby = store.database().dialect() == Dialect.POSTGRESQL ? "pg_is_in_recovery()" : "false";
        String sql = "select " + LoadedFiles.COLUMNS + ", n.id, o.version, o.since, o.owner, " + standby
                + " from (select 1 as x) one left join reknit_lease n on n.name = ?"
                + " left join reknit_object o on o.id = n.id"
                + " left join reknit_file f on f.folder = o.id and not (o.id = ? and o.version = ? and o.since = ?)"
                + LoadedFiles.JOIN_PIECES;
        Sql.list(connection, sql, this::add, name.ofLease(), earlier.id(), earlier.number(), earlier.stamp());
        return found.id() != 0;
    }

    private LoadedFiles add(ResultSet row) throws SQLException {
        if (row.isFirst()) {
            if (row.getBoolean(11)) {
                throw new SQLException("the server is a standby", "25006");
            }
            found = new RowVersion(row.getLong(7), row.getLong(8), row.getLong(9));
            owner = row.getString(10);
        }
        return files.add(row);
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
        return found.isBlank() || (!found.equals(earlier) && files.isComplete());
    }

    @Override
    public Image open() {
        return new ObjectImage(store, name, found, files, null);
    }
}
