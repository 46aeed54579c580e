package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.Participant;
import java.sql.SQLException;
import java.util.List;

/**
 * The statements of a {@link ManagedTransaction} in a further database. The manager commits or rolls back this branch,
 * so it only tracks statements, and never decides.
 */
final class EnlistedBranch extends DecidingTransaction {
    private final ManagedTransaction transaction;

    EnlistedBranch(TransactionSource source, ManagedTransaction transaction) {
        super(source);
        this.statements = 1; // Only the manager may roll back this branch as a whole.
        this.transaction = transaction;
    }

    @Override
    public <T> T onConnection(Sql.Work<T> work) throws SQLException {
        return ManagedTransaction.onEnlisted(source, work);
    }

    @Override
    boolean mayHaveWritten() {
        return true;
    }

    @Override
    boolean commitsWith(TransactionSource other) {
        return transaction.commitsWith(other);
    }

    @Override
    void dismiss(boolean commits) {}

    @Override
    public void returned() {}

    @Override
    public boolean begin(AtomicUnit of, List<Participant> others) {
        throw new AssertionError("a branch does not decide");
    }

    @Override
    void commit(AtomicUnit of) {
        throw new AssertionError("a branch does not decide");
    }
}
