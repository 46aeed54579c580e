package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.folder.PiggybackedTails;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.LogParticipant;
import dev.reknit.runtime.atomic.Participant;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * The row of one object transaction in a {@link DecisionTable}. Confined to the thread of the object transaction at
 * first, and later guarded by the table.
 */
final class Decision {
    private final DecisionTable table;
    private final UUID unit;
    private final String method;
    private final List<Participant> others;
    private final List<Runnable> afterCommit = new ArrayList<>(1);

    /** The server that is known to have the row. */
    private String server = "";

    /** The earlier decision rows that this row's transaction deletes. */
    private List<Decision> obsolete = List.of();

    Decision(DecisionTable table, AtomicUnit unit, List<Participant> others) {
        this.table = table;
        this.unit = unit.id();
        this.method = unit.toString();
        this.others = List.copyOf(others);
    }

    /**
     * Writes the decision row in the application's transaction, together with the log tails of the stores that are in
     * the same database.
     */
    DecisionTable.Inserted write(Connection connection) throws SQLException {
        LogParticipant first = null;
        PiggybackedTails.Insert firstTail = null;
        for (Participant each : others) {
            if (each instanceof LogParticipant log) {
                PiggybackedTails.Insert tail = table.dialect() == Dialect.POSTGRESQL
                        ? PiggybackedTails.insert(connection, table, table.schema(), log)
                        : null;
                if (tail == null) {
                    // Start the store's write now, so that it overlaps with the insert of the row.
                    log.log().hasten(log.position());
                } else if (first == null) {
                    first = log;
                    firstTail = tail;
                } else if (!Sql.run(connection, tail.sql(), tail.parameters().toArray())
                        .isEmpty()) {
                    carry(log, tail);
                }
            }
        }
        DecisionTable.Inserted inserted = table.insert(connection, unit, others.size(), method, firstTail);
        if (inserted.hasTail()) {
            carry(Objects.requireNonNull(first), Objects.requireNonNull(firstTail));
        }
        server = inserted.server();
        table.verify(connection, server);
        obsolete = table.takeObsolete();
        table.delete(connection, obsolete.stream().map(Decision::transaction).toList(), Integer.MAX_VALUE);
        return inserted;
    }

    private void carry(LogParticipant log, PiggybackedTails.Insert tail) {
        log.commitsWithDecision();
        afterCommit.add(tail.committed());
    }

    void committed() {
        afterCommit.forEach(Runnable::run);
        afterCommit.clear();
        obsolete = List.of();
    }

    void rolledBack() {
        obsolete.forEach(table::finished);
        obsolete = List.of();
    }

    boolean isSettled() {
        return others.stream().allMatch(Participant::isSettled);
    }

    /**
     * Returns whether the stores of all participants are still open. If one was closed, its next opening deletes the
     * row.
     */
    boolean isStillOwned() {
        return others.stream().noneMatch(each -> each instanceof LogParticipant log && log.isClosed());
    }

    void seenOn(String other) {
        server = other;
    }

    DecisionTable table() {
        return table;
    }

    UUID transaction() {
        return unit;
    }

    String method() {
        return method;
    }

    String server() {
        return server;
    }
}
