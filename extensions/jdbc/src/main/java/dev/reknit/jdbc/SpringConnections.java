package dev.reknit.jdbc;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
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

    private SpringConnections(Class<?> transactions, Class<?> connections) throws ReflectiveOperationException {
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
