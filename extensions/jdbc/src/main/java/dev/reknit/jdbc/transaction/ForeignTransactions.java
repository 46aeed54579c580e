package dev.reknit.jdbc.transaction;

import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.connection.DirectConnections;
import dev.reknit.jdbc.connection.HikariOverflow;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.store.StoreException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Rejects an atomic call inside a transaction that Reknit cannot join, whose rollback would leave the objects changed.
 *
 * <p>Jakarta has no way to find a manager that the application has not passed in, so Narayana and Spring are queried
 * directly. Any other manager is detected through the pool: the application closes a connection without a commit, and
 * the next connection is enlisted. Thread-safe.
 */
final class ForeignTransactions {
    private final DataSource pool;
    private final @Nullable SpringConnections spring;
    private final BooleanSupplier isInNarayana = narayana();

    /** Set while the last connection that a thread has closed had statements that it did not commit. */
    private final ThreadLocal<@Nullable Boolean> leftUncommitted = new ThreadLocal<>();

    ForeignTransactions(DataSource pool, @Nullable SpringConnections spring) {
        this.pool = pool;
        this.spring = spring;
    }

    /** Reads Narayana's thread association, which neither starts the manager nor loads its configuration. */
    private static BooleanSupplier narayana() {
        for (ClassLoader loader : new ClassLoader[] {
            ForeignTransactions.class.getClassLoader(), Thread.currentThread().getContextClassLoader()
        }) {
            try {
                Method current = Class.forName("com.arjuna.ats.internal.arjuna.thread.ThreadActionData", false, loader)
                        .getMethod("currentAction");
                Method status = current.getReturnType().getMethod("status");
                Object committed = Class.forName("com.arjuna.ats.arjuna.coordinator.ActionStatus", true, loader)
                        .getField("COMMITTED")
                        .get(null);
                return () -> isOpen(current, status, committed);
            } catch (ReflectiveOperationException | LinkageError absent) {
                // Try the next loader.
            }
        }
        return () -> false;
    }

    private static boolean isOpen(Method current, Method status, Object committed) {
        try {
            Object action = current.invoke(null);
            return action != null && !status.invoke(action).equals(committed);
        } catch (ReflectiveOperationException | LinkageError unusable) {
            return false; // The check of the pool still runs.
        }
    }

    /**
     * Records that the application has closed a connection without ending its transaction, and that the pool had
     * supplied this connection with auto-commit off.
     */
    void closedUncommitted() {
        if (!HikariOverflow.supports(pool)) { // HikariCP never enlists connections in a managed transaction.
            leftUncommitted.set(true);
        }
    }

    /**
     * Throws if this thread is in a transaction, although no data source has reported one.
     *
     * @param knowsManager whether the application has passed its Jakarta manager in, which has then been asked
     */
    void reject(Site method, boolean knowsManager) {
        if (!knowsManager && (isInNarayana.getAsBoolean() || isPoolEnlisted(method))) {
            throw new RefusedCallException(method + " cannot join the surrounding Jakarta transaction, because Reknit"
                    + " does not know its manager. Begin the transaction with JakartaTransactions.of(manager, dataSource),"
                    + " or call the method outside of it" + HeldLocks.JOIN_ADVICE);
        }
        if (spring != null && spring.isInWritingTransaction()) {
            throw new RefusedCallException(method + " cannot join the surrounding Spring transaction, which uses no"
                    + " AtomicDataSource. Wrap its data source with AtomicDataSource.of, or its Jakarta manager with"
                    + " JakartaTransactions.of. To commit the objects separately, call the method with the propagation"
                    + " NOT_SUPPORTED" + HeldLocks.JOIN_ADVICE);
        }
    }

    private boolean isPoolEnlisted(Site method) {
        if (leftUncommitted.get() == null) {
            return false;
        }
        try (Connection connection = DirectConnections.open(pool::getConnection)) {
            if (Enlistment.isEnlisted(connection)) {
                return true;
            }
            leftUncommitted.remove();
            return false;
        } catch (SQLException unknown) {
            throw new StoreException(
                    method + " was not called, because the data source cannot report whether this thread is in a"
                            + " transaction: " + unknown.getMessage() + ". End the transaction, and try again.",
                    unknown);
        }
    }
}
