package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.runtime.store.StoreException;
import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.core.NativeDetector;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Watches the connections of a lazy proxy, which keeps the start of a transaction to itself until the first statement.
 * A durable call makes such a connection fetch its target, so that the call finds the transaction.
 */
final class LazyConnections implements MethodInterceptor {
    private final ThreadLocal<List<Opened>> opened = ThreadLocal.withInitial(ArrayList::new);

    /** @param isWithinSpring whether a transaction of Spring was running already, and so has not opened it */
    private record Opened(WeakReference<Connection> connection, boolean isWithinSpring) {}

    private LazyConnections() {}

    /** Returns a proxy of the same class that watches the connections of a lazy one. */
    static DataSource watch(
            DataSource lazy, AtomicDataSource wrapper, DataSources registry, @Nullable ClassLoader loader) {
        LazyConnections connections = new LazyConnections();
        registry.beforeJoining(wrapper, connections::fetchThoseInTransactions);
        ProxyFactory proxies = new ProxyFactory(lazy);
        proxies.setProxyTargetClass(!NativeDetector.inNativeImage());
        proxies.addAdvice(connections);
        return (DataSource) proxies.getProxy(loader);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        if (result instanceof Connection connection) {
            open().add(new Opened(new WeakReference<>(connection), isInSpringsScope()));
        }
        return result;
    }

    private List<Opened> open() throws SQLException {
        List<Opened> all = opened.get();
        for (int i = all.size() - 1; i >= 0; i--) {
            if (!(all.get(i).connection.get() instanceof Connection connection) || connection.isClosed()) {
                all.remove(i);
            }
        }
        return all;
    }

    /** Leaves out the connections of Spring's own transactions, which may be suspended or complete. */
    private void fetchThoseInTransactions() {
        try {
            for (Opened each : open()) {
                if (each.connection.get() instanceof Connection connection
                        && (each.isWithinSpring || !isInSpringsScope())
                        && !connection.getAutoCommit()) {
                    var _ = connection.getMetaData();
                }
            }
        } catch (SQLException unavailable) {
            throw new StoreException(
                    "A durable object was not called, because the surrounding transaction got no connection: "
                            + unavailable.getMessage() + ". Roll it back, and begin again.",
                    unavailable);
        }
    }

    static boolean isInSpringsScope() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.isActualTransactionActive();
    }
}
