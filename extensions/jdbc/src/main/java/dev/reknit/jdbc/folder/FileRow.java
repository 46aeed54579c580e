package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** The metadata of a file in a folder, without its contents. */
public record FileRow(long number, String name, long size) {
    /** Returns the files of a folder, ordered by name. */
    static List<FileRow> all(Connection connection, long folder) throws SQLException {
        return Sql.list(
                connection,
                "select file, name, size from reknit_file where folder = ? order by name",
                row -> new FileRow(row.getLong(1), row.getString(2), row.getLong(3)),
                folder);
    }
}
