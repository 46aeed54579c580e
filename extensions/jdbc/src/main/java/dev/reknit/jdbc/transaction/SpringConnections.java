package dev.reknit.jdbc.transaction;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The connection of Spring's transaction. Object-relational mappers may take it only when they need it, so a transaction may have none yet when an atomic method
 * is called in it. Called by reflection, since most programs have no Spring. Immutable.
 */
final class SpringConnections {
    private static final String TRANSACTIONS =
            "org.springframework.transaction.support.TransactionSynchronizationManager";
    private static final String CONNECTIONS = "org.springframework.jdbc.datasource.DataSourceUtils";

    private final MethodHandle hasResource;
    private final MethodHandle getConnection;
    private final MethodHandle releaseConnection;
    private final Class<?> synchronization;
    private final Method isSynchronized;
    private final Method register;
    private final Method resources;

    private SpringConnections(Class<?> transactions, Class<?> connections) throws ReflectiveOperationException {
        synchronization = Class.forName(
                transactions.getPackageName() + ".TransactionSynchronization", false, transactions.getClassLoader());
        isSynchronized = transactions.getMethod("isSynchronizationActive");
        register = transactions.getMethod("registerSynchronization", synchronization);
        resources = transactions.getMethod("getResourceMap");
        MethodHandles.Lookup lookup = MethodHandles.publicLookup();
        hasResource =
                lookup.findStatic(transactions, "hasResource", MethodType.methodType(boolean.class, Object.class));
        getConnection = lookup.findStatic(
                connections, "getConnection", MethodType.methodType(Connection.class, DataSource.class));
        releaseConnection = lookup.findStatic(
                connections,
                "releaseConnection",
                MethodType.methodType(void.class, Connection.class, DataSource.class));
    }

    /** Null if there is no Spring. */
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

    /** Returns the targets of Spring's routing data source, also behind its proxies; otherwise the data source itself. */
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

    /** Has the transaction of this thread take its connection, if there is one that uses a data source. */
    void take(DataSource source) {
        try {
            if ((boolean) hasResource.invoke((Object) source)) {
                Connection connection = (Connection) getConnection.invoke(source);
                releaseConnection.invoke(connection, source);
            }
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
