package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;

/**
 * Identifies the last committed write of a folder. A server's history is always a prefix of the writes, so a server
 * that has this write has all earlier writes too.
 *
 * <p>Most kinds of write increment a counter at the end of the {@code process} column of the folder's lease. Appends
 * are identified by their own row instead. They are so frequent that old versions of a single updated row would pile up
 * during any long transaction.
 *
 * @param lease the lease as it was acquired
 * @param changes the counter
 * @param appended the last append since the counter was incremented
 * @param carried the furthest piece that a transaction of the application has committed meanwhile. This piece is not
 *     ordered with the folder's own writes, so the next write checks both
 */
record LastWrite(Leases.Row lease, long changes, Piece appended, Piece carried) {
    private static final String HAS_PIECE = " and (? = 0 or exists (select 1 from"
            + " reknit_piece p where p.folder = ? and p.file = ? and p.position = ? and p.number = ?))";

    /** Selects the lease row if it is still held and the server has this write. Takes the {@link #parameters}. */
    static final String CONDITION = "id = ? and token = ? and process = ?" + HAS_PIECE + HAS_PIECE;

    /** The key of a row of {@code reknit_piece}. */
    record Piece(long file, long position, long number) {
        static final Piece NONE = new Piece(0, 0, 0);
    }

    static LastWrite of(Leases.Row acquired) {
        return new LastWrite(acquired, 0, Piece.NONE, Piece.NONE);
    }

    LastWrite afterChange() {
        return new LastWrite(lease, changes + 1, Piece.NONE, Piece.NONE);
    }

    LastWrite afterAppend(long toFile, long at, long piece) {
        return new LastWrite(lease, changes, new Piece(toFile, at, piece), Piece.NONE);
    }

    LastWrite withCarried(Piece piece) {
        return new LastWrite(lease, changes, appended, piece);
    }

    /** Returns the value of the {@code process} column. */
    String process() {
        return changes == 0 ? lease.holder().process() : lease.holder().process() + ":" + changes;
    }

    /** Returns the given parameters, followed by those of the {@link #CONDITION}. */
    Object[] parameters(Object... leading) {
        Object[] own = {
            lease.id(),
            lease.token(),
            process(),
            appended.number,
            lease.id(),
            appended.file,
            appended.position,
            appended.number,
            carried.number,
            lease.id(),
            carried.file,
            carried.position,
            carried.number
        };
        Object[] all = Arrays.copyOf(leading, leading.length + own.length);
        System.arraycopy(own, 0, all, leading.length, own.length);
        return all;
    }

    boolean isPresent(Connection connection) throws SQLException {
        return Sql.number(connection, "select count(*) from reknit_lease where " + CONDITION, parameters()) > 0;
    }

    /** Returns whether a lease row shows a later change by the same holder. */
    boolean precedes(Leases.Row current) {
        String prefix = lease.holder().process() + ":";
        String process = current.holder().process();
        return process.startsWith(prefix) && Long.parseLong(process.substring(prefix.length())) > changes;
    }

    /** Returns whether a lease row shows a later holder. After a failover, the later holder may have the same token. */
    boolean isTakenOverIn(Leases.Row current) {
        return current.token() > lease.token()
                || (current.token() == lease.token() && !current.holder().is(lease.holder()));
    }
}
