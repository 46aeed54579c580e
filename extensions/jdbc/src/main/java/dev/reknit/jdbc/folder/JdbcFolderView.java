package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Table;
import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.ReadFile;
import dev.reknit.runtime.store.ReadFolder;
import dev.reknit.runtime.store.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A read-only view of a folder in a database. The view takes no lease, so another process may have the folder open. */
public final class JdbcFolderView extends ReadFolder {
    private final String place;
    private final Queries queries;
    private final Pieces pieces;

    /** Runs the queries of a view. */
    public interface Queries {
        <T> T run(Sql.Work<T> query) throws IOException;

        void close();
    }

    private record AutoCommitted(Database database) implements Queries {
        @Override
        public <T> T run(Sql.Work<T> query) throws IOException {
            return database.execute((connection, again) -> query.run(connection));
        }

        @Override
        public void close() {
            database.close();
        }
    }

    private JdbcFolderView(String place, Queries queries, long folder) {
        this.place = place;
        this.queries = queries;
        this.pieces = new Pieces(folder);
    }

    /**
     * Opens a read-only view of a folder.
     *
     * @param database owned by the view, which closes it when it is closed, or if the folder does not exist
     */
    public static JdbcFolderView of(Database database, String name) {
        String place = database + "#" + name;
        JdbcFolderView found = null;
        try {
            long folder = database.has(Table.PIECE)
                    ? database.transact((connection, again) -> Sql.number(
                            connection,
                            "select id from reknit_lease where name = ? or name = ?",
                            JdbcFolder.prefixed(name),
                            ObjectName.PREFIX + name))
                    : 0;
            if (folder == 0) {
                throw new StoreException(
                        "There is no store " + name + " in " + database + "." + instead(database), null);
            }
            found = new JdbcFolderView(place, new AutoCommitted(database), folder);
            return found;
        } catch (IOException e) {
            throw new StoreException("Cannot read the store in " + place + ": " + e.getMessage() + ".", e);
        } finally {
            if (found == null) {
                database.close();
            }
        }
    }

    /** Returns another view of the same folder, such as one within a transaction. It closes its queries. */
    public JdbcFolderView through(Queries other) {
        return new JdbcFolderView(place, other, pieces.folder());
    }

    private static String instead(Database database) throws IOException {
        List<String> names = database.has(Table.PIECE) ? names(database) : List.of();
        return names.isEmpty() ? " There is none at all." : " There are: " + String.join(", ", names) + ".";
    }

    private static List<String> names(Database database) throws IOException {
        return database.transact((connection, again) -> {
            List<String> names = new ArrayList<>();
            try (Statement select = connection.createStatement();
                    ResultSet rows = select.executeQuery("select name from reknit_lease order by name")) {
                while (rows.next()) {
                    String name = rows.getString(1);
                    if (name.startsWith(JdbcFolder.prefixed(""))) {
                        names.add(name.substring(JdbcFolder.prefixed("").length()));
                    }
                }
            }
            return names;
        });
    }

    @Override
    public List<String> list() throws IOException {
        return rows().stream().map(FileRow::name).toList();
    }

    @Override
    public DataFile open(String name) throws IOException {
        return new File(row(name));
    }

    private List<FileRow> rows() throws IOException {
        return queries.run(connection -> FileRow.all(connection, pieces.folder()));
    }

    private FileRow row(String name) throws IOException {
        return rows().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException(name));
    }

    @Override
    public void close() {
        queries.close();
    }

    @Override
    public String toString() {
        return place;
    }

    private final class File extends ReadFile {
        private final FileRow row;

        File(FileRow row) {
            this.row = row;
        }

        /**
         * Reads from the file. Afterwards checks that the file still exists, because a deleted file would read as
         * zeros.
         */
        @Override
        public int read(long position, ByteBuffer into) throws IOException {
            int length = (int) Math.max(0, Math.min(into.remaining(), row.size() - position));
            if (length > 0) {
                into.put(queries.<byte[]>run(connection -> pieces.read(connection, row.number(), position, length)));
                if (!queries.<Boolean>run(connection -> pieces.isThere(connection, row.number()))) {
                    throw new NoSuchFileException(row.name());
                }
            }
            return length;
        }

        @Override
        public long size() {
            return row.size();
        }
    }
}
