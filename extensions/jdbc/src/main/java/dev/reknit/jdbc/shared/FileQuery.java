package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.folder.FileRow;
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
 * One query for the rows that an object has gained since a known version: the pieces after the end of its journal, and
 * the newer files. All files are listed only if one of them is new. Each part is a range of a primary key, so the cost
 * does not depend on the size of the object.
 *
 * <p>The result is right only if the other rows are unchanged, which {@link RowVersion#describes} checks. A query that
 * starts from no files needs no check. Not thread-safe.
 */
final class FileQuery {
    /** The size of the new files that a first query fetches, so that it stays within the usual deadline. */
    private static final long FIRST_BYTES = 4 << 20;

    /** The size of the files that are held in memory. Larger ones are read piece by piece, under the row lock. */
    private static final long MAX_BYTES =
            Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 16);

    /** The transfer rate that is assumed when the deadline of a large query is computed. */
    private static final int BYTES_PER_MILLI = 1 << 10;

    /** The kinds of rows, in the first column. A query that is combined with this one has other kinds. */
    private static final int PIECE = 1;

    private static final int FILE = 2;

    private static final String BY_ID = sql("?");
    private static final String BY_NAME = sql("(select id from reknit_lease where name = ?)");

    private final RowVersion earlier;
    private final ObjectFiles base;

    /** The id of the folder, or the name of its row in {@code reknit_lease}. */
    private final Object folder;

    private final long limitBytes;
    private final List<FileRow> listed = new ArrayList<>(0);
    private final List<Part> parts = new ArrayList<>();

    private record Part(long file, long position, long number, ByteBuffer data) {}

    private FileQuery(RowVersion earlier, ObjectFiles base, Object folder, long limitBytes) {
        this.earlier = earlier;
        this.base = base;
        this.folder = folder;
        this.limitBytes = limitBytes;
    }

    static FileQuery after(RowVersion earlier, ObjectFiles base) {
        return new FileQuery(earlier, base, earlier.id(), FIRST_BYTES);
    }

    static FileQuery all(long folder) {
        return new FileQuery(RowVersion.ABSENT, ObjectFiles.empty(), folder, FIRST_BYTES);
    }

    static FileQuery all(String leaseName) {
        return new FileQuery(RowVersion.ABSENT, ObjectFiles.empty(), leaseName, FIRST_BYTES);
    }

    private static String sql(String folder) {
        String pieces = "select " + PIECE + ", file, '', position, number, data from reknit_piece where folder = ";
        return pieces + folder + " and file = ? and position >= ?"
                + " union all " + pieces + folder + " and file > ?"
                + " and (select sum(size) from reknit_file where folder = " + folder + " and file > ?) <= ?"
                + " union all select " + FILE + ", file, name, size, 0, null from reknit_file where folder = " + folder
                + " and (select max(file) from reknit_file where folder = " + folder + ") > ?";
    }

    /** Returns the statement. Its columns are a kind, a number, a text, two numbers, and bytes. */
    String sql() {
        return folder instanceof String ? BY_NAME : BY_ID;
    }

    List<Object> parameters() {
        long segment = base.lastSegment();
        long last = base.lastFile();
        return List.of(
                folder, segment, base.end(segment), folder, last, folder, last, limitBytes, folder, folder, last);
    }

    /** Runs the query by itself. */
    FileQuery run(Connection connection, UnaryOperator<String> qualify) throws SQLException {
        clear();
        Sql.list(connection, qualify.apply(sql()), this::add, parameters().toArray());
        return this;
    }

    /** Forgets the rows of an earlier attempt. */
    void clear() {
        listed.clear();
        parts.clear();
    }

    /** Adds a row of the result. Returns false if the row belongs to another query. */
    boolean add(ResultSet row) throws SQLException {
        return switch (row.getInt(1)) {
            case PIECE ->
                parts.add(new Part(row.getLong(2), row.getLong(4), row.getLong(5), ByteBuffer.wrap(row.getBytes(6))));
            case FILE -> listed.add(new FileRow(row.getLong(2), row.getString(3), row.getLong(4)));
            default -> false;
        };
    }

    private long newBytes() {
        long bytes = 0;
        for (FileRow each : listed) {
            bytes += each.number() > base.lastFile() ? each.size() : 0;
        }
        return bytes;
    }

    /** Returns the query that fetches the contents which this one has omitted for their size; null if there is none. */
    @Nullable
    FileQuery larger() {
        long bytes = newBytes();
        return bytes > limitBytes && bytes <= MAX_BYTES
                ? new FileQuery(earlier, base, folder, Math.min(2 * bytes, MAX_BYTES))
                : null;
    }

    /** Returns how long the query may take beyond the usual deadline. */
    long extraMillis() {
        return limitBytes == FIRST_BYTES ? 0 : limitBytes / BYTES_PER_MILLI;
    }

    /** Returns the files, after the query has run; null if the result is not the given version. */
    @Nullable
    ObjectFiles files(RowVersion version) {
        ObjectFiles files = files();
        boolean isLater = version.id() == earlier.id() && version.number() > earlier.number();
        return earlier.isBlank() || (isLater && version.describes(files)) ? files : null;
    }

    /** Returns the files, after the query has run, without a check. */
    ObjectFiles files() {
        if (newBytes() > limitBytes) {
            return ObjectFiles.withoutContents(listed);
        }
        ObjectFiles files = base.copy();
        parts.sort(Comparator.comparingLong(Part::number));
        parts.forEach(each -> files.add(each.file, each.position, each.number, each.data.array()));
        if (!listed.isEmpty()) {
            files.list(listed);
        }
        return files;
    }
}
