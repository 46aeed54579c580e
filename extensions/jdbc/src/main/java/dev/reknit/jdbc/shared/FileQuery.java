package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One query for the rows that an object has gained since a known version. Each part of the statement is a range of a
 * primary key, so its cost does not depend on the size of the object.
 *
 * <p>The first query is the cheapest, and assumes that the journal has only grown. If its result does not have the
 * checksum of the version, the {@link #next} query assumes less. Not thread-safe.
 */
final class FileQuery {
    /** The size of the new files that a query fetches unasked, so that it stays within the usual deadline. */
    private static final long FIRST_BYTES = 4 << 20;

    /** The size of the files that are held in memory. Larger ones are read piece by piece, under the row lock. */
    private static final long MAX_BYTES =
            Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** The number of new files that {@link Scope#APPENDED} covers. */
    private static final int FEW_FILES = 4;

    /** The transfer rate that is assumed when the deadline of a large query is computed. */
    private static final int BYTES_PER_MILLI = 1 << 10;

    /** The kinds of rows, in the first column. A query that is combined with this one has other kinds. */
    private static final int PIECE = 1;

    private static final int FILE = 2;

    private static final String PIECES =
            "select " + PIECE + ", file, '', position, number, data from reknit_piece where folder = ";
    private static final String FILES =
            "select " + FILE + ", file, name, size, 0, null from reknit_file where folder = ";

    private static final String APPENDED = PIECES + "? and (file, position) >= (?, ?) and file <= ?"
            + " and (file = ? or file > ?) and position < " + FIRST_BYTES / FEW_FILES
            + " union all " + FILES + "? and file > ?";
    private static final String LISTED_BY_ID = listed("?");
    private static final String LISTED_BY_NAME = listed("(select id from reknit_lease where name = ?)");

    private enum Scope {
        /** The new pieces and files, if they are few. Only for PostgreSQL, which has an index range for two columns. */
        APPENDED,

        /** The new pieces, and a list of all files. */
        LISTED
    }

    private final Scope scope;
    private final RowVersion earlier;
    private final ObjectFiles base;

    /** The id of the folder, or the name of its row in {@code reknit_lease}. */
    private final Object folder;

    private final long limitBytes;
    private final List<FileRow> rows = new ArrayList<>(0);
    private final List<Part> parts = new ArrayList<>();
    private @Nullable ObjectFiles result;

    private record Part(long file, long position, long number, ByteBuffer data) {}

    private FileQuery(Scope scope, RowVersion earlier, ObjectFiles base, Object folder, long limitBytes) {
        this.scope = scope;
        this.earlier = earlier;
        this.base = base;
        this.folder = folder;
        this.limitBytes = limitBytes;
    }

    /** @param base the files of the earlier version */
    static FileQuery after(RowVersion earlier, ObjectFiles base, Dialect dialect) {
        Scope scope = dialect == Dialect.POSTGRESQL ? Scope.APPENDED : Scope.LISTED;
        return new FileQuery(scope, earlier, base, earlier.id(), FIRST_BYTES);
    }

    static FileQuery all(long folder) {
        return new FileQuery(Scope.LISTED, RowVersion.ABSENT, ObjectFiles.empty(), folder, FIRST_BYTES);
    }

    static FileQuery all(String leaseName) {
        return new FileQuery(Scope.LISTED, RowVersion.ABSENT, ObjectFiles.empty(), leaseName, FIRST_BYTES);
    }

    private static String listed(String folder) {
        return PIECES + folder + " and file = ? and position >= ?"
                + " union all " + PIECES + folder + " and file > ?"
                + " and (select sum(size) from reknit_file where folder = " + folder + " and file > ?) <= ?"
                + " union all " + FILES + folder;
    }

    /** Returns the statement. Its columns are a kind, a number, a text, two numbers, and bytes. */
    String sql() {
        return scope == Scope.APPENDED ? APPENDED : folder instanceof String ? LISTED_BY_NAME : LISTED_BY_ID;
    }

    List<Object> parameters() {
        long segment = base.lastSegment();
        long end = base.end(segment);
        long last = base.lastFile();
        return scope == Scope.APPENDED
                ? List.of(folder, segment, end, last + FEW_FILES, segment, last, folder, last)
                : List.of(folder, segment, end, folder, last, folder, last, limitBytes, folder);
    }

    /** Returns whether the query starts from no files. */
    boolean isWhole() {
        return earlier.isBlank();
    }

    /** Returns how long the query may take beyond the usual deadline. */
    long extraMillis() {
        return limitBytes == FIRST_BYTES ? 0 : limitBytes / BYTES_PER_MILLI;
    }

    /** Runs the query by itself. */
    FileQuery run(Connection connection, UnaryOperator<String> qualify) throws SQLException {
        clear();
        Sql.list(connection, qualify.apply(sql()), this::add, parameters().toArray());
        return this;
    }

    /** Forgets the rows of an earlier attempt. */
    void clear() {
        rows.clear();
        parts.clear();
        result = null;
    }

    /** Adds a row of the result. Returns false if the row belongs to another query. */
    boolean add(ResultSet row) throws SQLException {
        return switch (row.getInt(1)) {
            case PIECE ->
                parts.add(new Part(row.getLong(2), row.getLong(4), row.getLong(5), ByteBuffer.wrap(row.getBytes(6))));
            case FILE -> rows.add(new FileRow(row.getLong(2), row.getString(3), row.getLong(4)));
            default -> false;
        };
    }

    /**
     * Returns the query to run next; null if this one has found the {@link #files} of a version.
     *
     * @param version the version that the row had when this query ran
     */
    @Nullable
    FileQuery next(RowVersion version) {
        boolean isOtherFolder = folder instanceof Long id && id != version.id();
        if (isOtherFolder || version.number() <= earlier.number()) {
            return all(version.id());
        }
        if (scope == Scope.APPENDED) {
            return version.describes(files()) ? null : new FileQuery(Scope.LISTED, earlier, base, folder, limitBytes);
        }
        long bytes = newBytes();
        if (bytes > limitBytes && bytes <= MAX_BYTES) {
            return new FileQuery(scope, earlier, base, folder, Math.min(2 * bytes, MAX_BYTES));
        }
        return isWhole() || version.describes(files()) ? null : all(version.id());
    }

    private long newBytes() {
        long bytes = 0;
        for (FileRow each : rows) {
            bytes += each.number() > base.lastFile() ? each.size() : 0;
        }
        return bytes;
    }

    /** Returns the files, after the query has run. */
    ObjectFiles files() {
        if (result == null) {
            result = newBytes() > limitBytes ? ObjectFiles.withoutContents(rows) : combine();
        }
        return result;
    }

    private ObjectFiles combine() {
        ObjectFiles files = base.copy();
        parts.sort(Comparator.comparingLong(Part::number));
        parts.forEach(each -> files.add(each.file, each.position, each.number, each.data.array()));
        if (scope == Scope.LISTED) {
            files.list(rows);
        } else {
            rows.forEach(files::save);
        }
        return files;
    }
}
