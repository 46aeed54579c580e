package dev.reknit.jdbc.shared;

import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.Updates;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.durable.shared.VersionedStore.Claim;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The rows of {@code reknit_outbox}, one for each outbox with messages. The messages themselves are part of the
 * object's state. A row is inserted and deleted in the object's transactions, and has the schedule of the next message:
 * when it is {@code due} by the server's clock, and which process has a {@code claim} to deliver it. Claiming locks no
 * object.
 *
 * @param self the name of this process's {@link dev.reknit.jdbc.lease.ProcessLease}
 */
record OutboxRows(Database database, String self) {
    private static final String OF_OUTBOX = " where id = ? and outbox = ?";

    private record Found(long id, Claim claim, String claimedBy) {}

    /** Returns the condition for a row {@code x} that this process may deliver now. */
    String isDue() {
        return "x.due <= " + database.now() + " and " + isUnclaimed();
    }

    private String isUnclaimed() {
        return "(x.claim = '" + self
                + "' or coalesce((select l.expires from reknit_lease l where l.name = x.claim), 0) <= " + database.now()
                + ")";
    }

    /** As {@link VersionedStore#claim}. */
    Optional<Claim> claim(ObjectName name, String outbox, int awaitedFailures) throws IOException {
        return database.execute((connection, again) -> {
            Found found = Sql.first(
                    connection,
                    "select x.id, x.token, x.failures, x.claim from reknit_object o join reknit_outbox x on x.id = o.id"
                            + " where o.name = ? and o.owner = ? and x.outbox = ? and (x.due <= " + database.now()
                            + " or x.failures = ?) and " + isUnclaimed(),
                    row -> new Found(
                            row.getLong(1), new Claim(outbox, row.getLong(2), row.getInt(3)), row.getString(4)),
                    name.bytes(),
                    ObjectRows.EVERYBODY,
                    outbox,
                    awaitedFailures);
            return found != null && (found.claimedBy.equals(self) || take(connection, found))
                    ? Optional.of(found.claim)
                    : Optional.empty();
        });
    }

    private boolean take(Connection connection, Found found) throws SQLException {
        return Sql.update(
                        connection,
                        "update reknit_outbox set claim = ?" + OF_OUTBOX + " and token = ? and claim = ?",
                        self,
                        found.id,
                        found.claim.outbox(),
                        found.claim.token(),
                        found.claimedBy)
                == 1;
    }

    /** Returns the listed outboxes of an object. */
    static Set<String> of(Connection connection, long id) throws SQLException {
        return Set.copyOf(Sql.run(connection, "select outbox from reknit_outbox where id = ?", id));
    }

    /**
     * Returns whether no attempt has been recorded since a claim. A true result remains valid while the object is
     * locked.
     */
    static boolean isCurrent(Connection connection, long id, Claim claim) throws SQLException {
        String sql = "select count(*) from reknit_outbox" + OF_OUTBOX + " and token = ?";
        return Sql.number(connection, sql, id, claim.outbox(), claim.token()) > 0;
    }

    /** Inserts the row of an outbox. This process claims the outbox, since it is about to deliver the messages. */
    void insert(Updates to, long id, String outbox) throws SQLException {
        delete(to, id, outbox); // An owner may have emptied the outbox without deleting its row.
        to.add(
                "insert into reknit_outbox (id, outbox, token, failures, due, claim) values (?, ?, ?, 0, 0, ?)",
                id,
                outbox,
                ThreadLocalRandom.current().nextLong(),
                self);
    }

    void delete(Updates to, long id, String outbox) throws SQLException {
        to.add("delete from reknit_outbox" + OF_OUTBOX, id, outbox);
    }

    void deleteAll(Updates to, long id) throws SQLException {
        to.add("delete from reknit_outbox where id = ?", id);
    }

    /** Schedules the next delivery attempt. If the attempt is delayed, any process may claim the outbox. */
    void attempted(Updates to, long id, String outbox, int failures, long delayMillis) throws SQLException {
        to.add(
                "update reknit_outbox set token = ?, failures = ?, due = "
                        + (delayMillis == 0 ? "0" : database.now() + " + " + delayMillis + ", claim = ''") + OF_OUTBOX,
                ThreadLocalRandom.current().nextLong(),
                failures,
                id,
                outbox);
    }
}
