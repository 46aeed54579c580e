package dev.reknit.cli.process;

import dev.reknit.workflow.internal.WorkflowsMXBean;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.UndeclaredThrowableException;
import javax.management.ReflectionException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the workflow bean of an application. If the application's version of Reknit lacks an operation, the wrapper
 * calls the interface's default method instead.
 */
record OlderRunsBean(WorkflowsMXBean remote) implements InvocationHandler {
    static WorkflowsMXBean tolerating(WorkflowsMXBean remote) {
        return (WorkflowsMXBean) Proxy.newProxyInstance(
                WorkflowsMXBean.class.getClassLoader(),
                new Class<?>[] {WorkflowsMXBean.class},
                new OlderRunsBean(remote));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(remote, arguments);
        } catch (InvocationTargetException failure) {
            if (method.isDefault()
                    && failure.getCause() instanceof UndeclaredThrowableException undeclared
                    && undeclared.getCause() instanceof ReflectionException) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            throw failure.getTargetException();
        }
    }
}
