package dev.reknit.runtime.lock;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/** Watches Spring's transactions, which end after the woven method has returned. Uses reflection, as Spring is optional. */
record SpringTransactions(Method isActual, Method isSynchronized, Method register) implements TransactionWatch {
    private static final String SYNCHRONIZATION = "org.springframework.transaction.support.TransactionSynchronization";

    /** Returns a watch for the Spring of a class loader; without Spring, one that finds no transaction. */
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
            boolean isInTransaction = (boolean) isActual.invoke(null) && (boolean) isSynchronized.invoke(null);
            if (isInTransaction) {
                register.invoke(null, synchronization(task));
            }
            return isInTransaction;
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
