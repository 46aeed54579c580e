package dev.reknit.jdbc.transaction;

import dev.reknit.runtime.store.StoreException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Inspects Spring's transaction of the current thread. Uses reflection, because Spring is optional. Immutable.
 */
final class SpringConnections {
    private static final String TRANSACTIONS =
            "org.springframework.transaction.support.TransactionSynchronizationManager";
    private static final String CONNECTIONS = "org.springframework.jdbc.datasource.DataSourceUtils";

    /** Spring's methods that run the callbacks after a commit, or the code inside a transaction. */
    private static final Set<String> BOUNDARIES = Set.of("triggerAfterCommit", "execute", "invokeWithinTransaction");

    private final MethodHandle getConnection;
    private final MethodHandle releaseConnection;
    private final Class<?> synchronization;
    private final Method isSynchronized;
    private final Method isActual;
    private final Method isReadOnly;
    private final Method register;
    private final Method resources;

    private SpringConnections(Class<?> transactions, Class<?> connections) throws ReflectiveOperationException {
        synchronization = Class.forName(
                transactions.getPackageName() + ".TransactionSynchronization", false, transactions.getClassLoader());
        isSynchronized = transactions.getMethod("isSynchronizationActive");
        isActual = transactions.getMethod("isActualTransactionActive");
        isReadOnly = transactions.getMethod("isCurrentTransactionReadOnly");
        register = transactions.getMethod("registerSynchronization", synchronization);
        resources = transactions.getMethod("getResourceMap");
        MethodHandles.Lookup lookup = MethodHandles.publicLookup();
        getConnection = lookup.findStatic(
                connections, "getConnection", MethodType.methodType(Connection.class, DataSource.class));
        releaseConnection = lookup.findStatic(
                connections,
                "releaseConnection",
                MethodType.methodType(void.class, Connection.class, DataSource.class));
    }

    /** Returns null if Spring is not on the class path. */
    static @Nullable SpringConnections find() {
        ClassLoader own = SpringConnections.class.getClassLoader();
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        SpringConnections found = find(own);
        return found != null || context == null || context == own ? found : find(context);
    }

    private static @Nullable SpringConnections find(@Nullable ClassLoader loader) {
        try {
            return new SpringConnections(
                    Class.forName(TRANSACTIONS, true, loader), Class.forName(CONNECTIONS, true, loader));
        } catch (ReflectiveOperationException | LinkageError none) {
            return null;
        }
    }

    /**
     * Returns the targets of Spring's routing data source, also behind its proxies; otherwise the data source itself.
     */
    static List<DataSource> routes(DataSource source) {
        if (property(source, "getResolvedDataSources") instanceof Map<?, ?> targets && !targets.isEmpty()) {
            return Stream.concat(
                            targets.values().stream(),
                            Stream.ofNullable(property(source, "getResolvedDefaultDataSource")))
                    .distinct()
                    .flatMap(each -> routes((DataSource) each).stream())
                    .toList();
        }
        if (property(source, "getTargetDataSource") instanceof DataSource target
                && !routes(target).contains(target)) {
            return routes(target);
        }
        return List.of(source);
    }

    private static @Nullable Object property(DataSource source, String getter) {
        try {
            return source.getClass().getMethod(getter).invoke(source);
        } catch (ReflectiveOperationException absent) {
            return null;
        }
    }

    /**
     * Returns a condition that holds while the callbacks after the current transaction run; null without a transaction.
     * Spring itself reports the transaction as active until they have returned.
     */
    @Nullable
    BooleanSupplier watchCompletion() {
        List<?> holders = (boolean) call(isSynchronized) ? connectionHolders() : List.of();
        if (holders.isEmpty()) {
            return null;
        }
        AtomicBoolean completed = new AtomicBoolean();
        call(register, WatchedStatement.proxy(synchronization, (self, method, given) -> switch (method.getName()) {
            case "afterCommit", "afterCompletion" -> completed.getAndSet(true);
            case "getOrder" -> Integer.MIN_VALUE;
            case "equals" -> self == given[0];
            case "hashCode", "toString" -> method.invoke(completed);
            default -> null;
        }));
        return () -> completed.get() && connectionHolders().containsAll(holders);
    }

    /** Returns a condition that holds while another transaction has suspended the current one. */
    BooleanSupplier watchSuspension() {
        List<?> holders = connectionHolders();
        return () -> (boolean) call(isActual) && !connectionHolders().containsAll(holders);
    }

    private List<?> connectionHolders() {
        Map<?, ?> bound = (Map<?, ?>) call(resources);
        return bound.keySet().stream()
                .filter(DataSource.class::isInstance)
                .map(bound::get)
                .toList();
    }

    private static Object call(Method method, Object... arguments) {
        try {
            return method.invoke(null, arguments);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("Cannot inspect Spring's transaction", failure);
        }
    }

    /** Returns whether Spring runs the current code without a transaction, as for {@code NOT_SUPPORTED}. */
    boolean isWithoutTransaction() {
        return (boolean) call(isSynchronized) && !(boolean) call(isActual);
    }

    boolean isReadOnly() {
        return (boolean) call(isReadOnly);
    }

    /** Returns whether this thread is in a transaction that is not read-only, and can still roll back. */
    boolean isInWritingTransaction() {
        return (boolean) call(isActual) && (boolean) call(isSynchronized) && !isReadOnly() && !isAfterCommit();
    }

    /**
     * Returns whether an {@code afterCommit} callback is running. Spring reports the transaction as active during these
     * callbacks, so only the stack reveals them.
     */
    private static boolean isAfterCommit() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(
                                each -> each.getClassName().startsWith("org.springframework.transaction."))
                        .map(StackWalker.StackFrame::getMethodName)
                        .filter(BOUNDARIES::contains)
                        .findFirst())
                .equals(Optional.of("triggerAfterCommit"));
    }

    /**
     * Makes this thread's transaction take its connection now, if the transaction uses the given data source.
     * Object-relational mappers and lazy proxies would otherwise wait for the first statement, which may come after the
     * atomic method.
     */
    void take(DataSource source) {
        try {
            for (Object key : ((Map<?, ?>) call(resources)).keySet().toArray()) {
                if (key instanceof DataSource bound && leadsTo(bound, source)) {
                    Connection connection = (Connection) getConnection.invoke(bound);
                    try {
                        if (bound != source) {
                            var _ = connection.getMetaData();
                        }
                    } finally {
                        releaseConnection.invoke(connection, bound);
                    }
                }
            }
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable unavailable) {
            throw new StoreException(
                    "An atomic method was not called, because the surrounding transaction got no connection: "
                            + unavailable.getMessage() + ". Roll it back, and begin again.",
                    unavailable);
        }
    }

    private static boolean leadsTo(DataSource bound, DataSource source) {
        try {
            return bound == source
                    || (bound.isWrapperFor(source.getClass()) && bound.unwrap(source.getClass()) == source);
        } catch (SQLException | RuntimeException noTarget) {
            return false;
        }
    }
}
