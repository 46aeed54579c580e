package dev.reknit.microprofile;

import dev.reknit.runtime.GeneratedClasses;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.InterceptorBinding;
import jakarta.interceptor.InvocationContext;
import java.io.Serializable;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Passes the calls of one object to their {@link Operation}. Serializable for beans of passivating scopes. */
class FaultToleranceInterceptor implements Serializable {
    private static final long serialVersionUID = 1;

    @SuppressWarnings("serial") // CDI requires this field's value to be serializable.
    private final BeanManager beans;

    private transient volatile @Nullable Map<Method, Operation> operations;

    /** The binding that the extension adds to each of MicroProfile's annotations. */
    @Inherited
    @InterceptorBinding
    @Retention(RetentionPolicy.RUNTIME)
    @interface Binding {}

    @Inject
    FaultToleranceInterceptor(BeanManager beans) {
        this.beans = beans;
    }

    @AroundInvoke
    @Nullable
    Object intercept(InvocationContext invocation) {
        Map<Method, Operation> known = operations;
        Operation operation = known == null ? null : known.get(invocation.getMethod());
        return (operation != null ? operation : find(invocation)).call(invocation);
    }

    private Operation find(InvocationContext invocation) {
        FaultToleranceExtension extension = beans.getExtension(FaultToleranceExtension.class);
        Class<?> bean = GeneratedClasses.bean(invocation.getTarget().getClass());
        Map<Method, Operation> known = extension.operationsOf(bean);
        operations = known;
        return known.computeIfAbsent(invocation.getMethod(), method -> extension.discover(bean, method, beans));
    }
}
