package org.library;

import dev.reknit.runtime.internal.UndoPoint;
import dev.reknit.runtime.state.UndoLog;

/** Sets one savepoint for each thread, as the JDBC module does. */
public final class Savepoint {
    private static final ThreadLocal<UndoPoint> POINT = new ThreadLocal<>();
    private static final ThreadLocal<RuntimeException> FAILURE = new ThreadLocal<>();

    public static void set() {
        POINT.set(UndoLog.current().transaction().setUndoPoint());
        POINT.get().copyPartsInUse();
    }

    public static void rollBack(RuntimeException failure) {
        FAILURE.set(failure);
        if (!POINT.get().rollBack()) {
            throw new AssertionError("The rollback to the savepoint is incomplete");
        }
    }

    public static void rethrow() {
        throw FAILURE.get();
    }
}
