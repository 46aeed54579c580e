package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.sql.SqlAdvice;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.store.StoreException;
import java.sql.SQLException;

/** A database has not committed the database transaction of an atomic call, which is therefore rolled back. */
public final class NotCommittedException extends StoreException {
    private static final long serialVersionUID = 1;

    private final SQLException reason;

    NotCommittedException(AtomicUnit unit, SQLException reason) {
        this(unit + " was rolled back, because the database did not commit it: " + SqlAdvice.on(reason) + ".", reason);
    }

    /** Also used by workflows, to rebuild a recorded failure. */
    private NotCommittedException(String message, SQLException reason) {
        super(message, reason);
        this.reason = reason;
    }

    SQLException reason() {
        return reason;
    }
}
