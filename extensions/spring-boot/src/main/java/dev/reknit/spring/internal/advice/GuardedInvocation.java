package dev.reknit.spring.internal.advice;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Applies the policies of an interface's methods; each attempt runs through the advice that implements the interface.
 */
public final class GuardedInvocation implements MethodInterceptor {
    private final Map<Method, MethodGuard> guards;

    /** Whether the other advice wraps a client, as security advice does, and so stays outside the policies. */
    private final boolean isInnermost;

    GuardedInvocation(Map<Method, MethodGuard> guards, boolean isInnermost) {
        this.isInnermost = isInnermost;
        this.guards = guards;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        MethodGuard guard = guards.get(call.getMethod());
        if (guard == null) {
            return call.proceed();
        }
        List<?> rest = AdviceChain.after(this, call);
        return AdviceChain.split(
                call,
                rest,
                isInnermost ? rest.size() : 0,
                (advice, beforeFallback) -> checked -> guard.call(new Call(checked, advice, beforeFallback)));
    }

    static MethodGuard guard(Class<?> owner, Method method) {
        return MethodGuard.of(lookup(owner), method.getName(), type(method));
    }

    public static GuardedMethod find(Class<?> owner, Method method) {
        return GuardedMethod.find(lookup(owner), method.getName(), type(method).toMethodDescriptorString());
    }

    private static MethodType type(Method method) {
        return MethodType.methodType(method.getReturnType(), method.getParameterTypes());
    }

    static MethodHandles.Lookup lookup(Class<?> type) {
        try {
            return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
        } catch (IllegalAccessException notOpen) {
            throw new IllegalStateException(
                    type + " cannot be guarded: open its package to dev.reknit.springboot", notOpen);
        }
    }

    record Call(MethodInvocation invocation, List<Object> advice, Runnable beforeFallback) implements MethodGuard.Call {
        @Override
        public void fallsBack() {
            beforeFallback.run();
        }

        @Override
        public Object self() {
            return ((ProxyMethodInvocation) invocation).getProxy();
        }

        @Override
        public @Nullable Object make() throws Throwable {
            return AdviceChain.run(invocation, advice);
        }

        @Override
        public @Nullable Object[] arguments() {
            return invocation.getArguments();
        }
    }
}
