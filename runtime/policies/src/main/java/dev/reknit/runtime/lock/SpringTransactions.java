package dev.reknit.runtime.lock;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** The transactions of Spring, whose proxies are around all that is woven. Called by reflection, since most programs have no Spring. */
record SpringTransactions(Method isActual, Method isSynchronized, Method register) implements TransactionWatch {
    private static final String SYNCHRONIZATION = "org.springframework.transaction.support.TransactionSynchronization";

    /** Those that the classes of a loader see, which may be none. */
    static TransactionWatch of(@Nullable ClassLoader loader) {
        try {
            Class<?> manager = Class.forName(SYNCHRONIZATION + "Manager", false, loader);
            return new SpringTransactions(
                    manager.getMethod("isActualTransactionActive"),
                    manager.getMethod("isSynchronizationActive"),
                    manager.getMethod("registerSynchronization", Class.forName(SYNCHRONIZATION, false, loader)));
        } catch (ReflectiveOperationException | LinkageError none) {
            return task -> false;
        }
    }

    @Override
    public boolean atEnd(Runnable task) {
        try {
            boolean isInOne = (boolean) isActual.invoke(null) && (boolean) isSynchronized.invoke(null);
            if (isInOne) {
                register.invoke(null, synchronization(task));
            }
            return isInOne;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot register for the completion of Spring's transaction", e);
        }
    }

    private Object synchronization(Runnable task) {
        Class<?>[] types = register.getParameterTypes();
        return Proxy.newProxyInstance(types[0].getClassLoader(), types, (self, method, given) -> {
            if (method.getName().equals("afterCompletion")) {
                task.run();
            } else if (method.getName().equals("beforeCommit")) {
                Lease.checkBeforeCommit();
            }
            if (method.isDefault()) {
                return InvocationHandler.invokeDefault(self, method, given);
            }
            return method.getName().equals("equals") ? self == given[0] : method.invoke(task);
        });
    }
}
