package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Updates;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The contents of files. The data of one write is stored as a piece, which overlays the pieces written earlier. Bytes
 * that no piece covers are 0.
 *
 * @param folder the number of the folder
 */
public record Pieces(long folder) {
    /**
     * The maximum size of a piece in bytes. The limit allows the pieces that overlap a range of a file to be found by
     * their start positions.
     */
    public static final int MOST = 256 << 10;

    public static final String INSERT = "insert into reknit_piece (folder, file, position, number, data)";

    private static final String OF_FILE = " from reknit_piece where folder = ? and file = ?";

    /** Reads a part of a file. */
    public byte[] read(Connection connection, long file, long from, int length) throws SQLException {
        byte[] bytes = new byte[length];
        try (PreparedStatement select = connection.prepareStatement(
                "select position, data" + OF_FILE + " and position > ? and position < ? order by number")) {
            Sql.bind(select, folder, file, from - MOST, from + length);
            try (ResultSet rows = select.executeQuery()) {
                while (rows.next()) {
                    lay(rows.getBytes(2), rows.getLong(1) - from, bytes);
                }
            }
        }
        return bytes;
    }

    public static void lay(byte[] piece, long at, byte[] over) {
        int from = (int) Math.max(0, -at);
        int to = (int) Math.min(piece.length, over.length - at);
        if (to > from) {
            System.arraycopy(piece, from, over, (int) at + from, to - from);
        }
    }

    /** Returns the end position of the last piece of a file; 0 if there is no piece. */
    long end(Connection connection, long file) throws SQLException {
        long last = Sql.number(connection, "select max(position)" + OF_FILE, folder, file);
        return Sql.number(
                connection,
                "select max(position + octet_length(data))" + OF_FILE + " and position >= ?",
                folder,
                file,
                last - MOST);
    }

    boolean isThere(Connection connection, long file) throws SQLException {
        return Sql.number(connection, "select count(*) from reknit_file where folder = ? and file = ?", folder, file)
                == 1;
    }

    public void deleteContents(Updates to, long file) throws SQLException {
        to.add("delete" + OF_FILE, folder, file);
    }

    public void deleteFile(Updates to, long file) throws SQLException {
        deleteContents(to, file);
        to.add("delete from reknit_file where folder = ? and file = ?", folder, file);
    }

    /** Deletes the pieces that lie entirely in a range. */
    void clear(Connection connection, long file, long from, long to) throws SQLException {
        Sql.update(
                connection,
                "delete" + OF_FILE + " and position >= ? and position <= ? and position + octet_length(data) <= ?",
                folder,
                file,
                from,
                to,
                to);
    }

    public void insert(Updates to, long file, long position, long number, byte[] data) throws SQLException {
        to.add(INSERT + " values (?, ?, ?, ?, ?)", folder, file, position, number, data);
    }

    /** Deletes the contents from a position on. */
    public void cut(Updates to, Dialect dialect, long file, long end) throws SQLException {
        String length = dialect.sql().asInteger("? - position");
        to.add("delete" + OF_FILE + " and position >= ?", folder, file, end);
        to.add(
                "update reknit_piece set data = substring(data from 1 for " + length + ")"
                        + " where folder = ? and file = ? and position > ? and position + octet_length(data) > ?",
                end,
                folder,
                file,
                end - MOST,
                end);
    }
}
