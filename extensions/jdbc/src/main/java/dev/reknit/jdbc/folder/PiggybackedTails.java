package dev.reknit.jdbc.folder;

import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.sql.PostgresSql;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.LogParticipant;
import dev.reknit.runtime.store.LogTail;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets the application's transactions write the log of a {@link JdbcFolder} in the same database, so that rows and
 * objects need one commit and no second connection.
 *
 * <p>A transaction inserts the {@link LogTail} as an ordinary piece, under the condition of the {@link WriteChain}. It
 * locks the lease {@code for key share}, which delays a takeover but neither renewals nor other writes. Only PostgreSQL
 * has that lock, and only {@code read committed} sees the current lease. In all other cases nothing is inserted, and
 * the store commits by itself first. Thread-safe.
 */
public final class PiggybackedTails {
    private final JdbcFolder folder;

    /**
     * The insert statement for the transactions of each schema, by the schema's identity; empty if the store is not in
     * that schema.
     */
    private final Map<Object, String> inserts = new ConcurrentHashMap<>();

    /** The statement that inserts one tail. It returns a row if the tail was inserted. */
    public record Insert(String sql, List<Object> parameters, Runnable committed) {}

    PiggybackedTails(JdbcFolder folder) {
        this.folder = folder;
    }

    /**
     * Returns the insert that writes a participant's records in a PostgreSQL transaction, or null if the transaction
     * cannot carry them.
     *
     * @param identity identifies the transaction's database and schema
     * @param schema the quoted name of the schema
     */
    public static @Nullable Insert insert(
            Connection connection, Object identity, String schema, LogParticipant prepared) throws SQLException {
        return prepared.log().files() instanceof JdbcFolder folder
                ? folder.piggybackedTails()
                        .insert(folder.piggybackedTails().statement(connection, identity, schema), prepared)
                : null;
    }

    private @Nullable Insert insert(String sql, LogParticipant prepared) {
        LogTail tail =
                sql.isEmpty() || folder.outage() != null ? null : prepared.log().tail(prepared.position());
        LastWrite.Piece piece = tail == null ? null : folder.newPiece(tail.file(), tail.offset());
        if (tail == null || piece == null || tail.bytes().length > Pieces.MOST) {
            return null;
        }
        // Read the chain after the tail, so that the chain covers all bytes before the tail.
        WriteChain chain = folder.chain();
        Object[] parameters = chain.last().parameters(piece.file(), piece.position(), piece.number(), tail.bytes());
        return new Insert(sql, Arrays.asList(parameters), () -> tail.committed(() -> chain.carried(piece)));
    }

    private String statement(Connection connection, Object identity, String schema) throws SQLException {
        String sql = inserts.get(identity);
        if (sql == null) {
            sql = !isIn(connection, schema)
                    ? ""
                    : PostgresSql.insertTail(Pieces.INSERT, LastWrite.CONDITION)
                            .replace("reknit_", schema + ".reknit_");
            inserts.put(identity, sql);
        }
        return sql;
    }

    /**
     * Returns whether the store is in a schema. The queries avoid any SQL error, because an error would abort the
     * application's transaction.
     */
    private boolean isIn(Connection connection, String schema) throws SQLException {
        String leases = schema + ".reknit_lease";
        String pieces = schema + ".reknit_piece";
        String allowed = "select count(*) from (values (?, 'select'), (?, 'update'), (?, 'select'), (?, 'insert'))"
                + " needed (name, privilege) where has_table_privilege(to_regclass(name), privilege)";
        Leases.Row lease = folder.chain().last().lease();
        return Sql.number(connection, allowed, leases, leases, pieces, pieces) == 4
                && Sql.number(
                                connection,
                                "select count(*) from " + leases + " where id = ? and process like ?",
                                lease.id(),
                                lease.holder().process() + "%")
                        == 1;
    }
}
