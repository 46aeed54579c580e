package dev.reknit.spring.internal.advice;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/**
 * Runs a part of a proxy's advice. Spring orders advice per bean, and leaves the order of transactions, caching and
 * validation undefined; policies need a place between them, per method. So the chain is split for each call, and the
 * proxy's configuration stays as it is.
 */
public final class AdviceChain extends ReflectiveMethodInvocation {
    /**
     * The field that holds an invocation's advice. It is read by reflection, because Java lets a subclass read a
     * protected field only from its own instances.
     */
    private static final Field ADVICE = Objects.requireNonNull(
            ReflectionUtils.findField(ReflectiveMethodInvocation.class, "interceptorsAndDynamicMethodMatchers"));

    private static final String VALIDATION =
            "org.springframework.validation.beanvalidation.MethodValidationInterceptor";

    /**
     * The order of Spring Security's JSR-250 advice. Security advice with a higher order examines results instead of
     * arguments.
     */
    private static final int LAST_CHECK_OF_ARGUMENTS = 400;

    static {
        ReflectionUtils.makeAccessible(ADVICE);
    }

    private AdviceChain(ProxyMethodInvocation call, List<Object> advice) {
        super(
                call.getProxy(),
                call.getThis(),
                call.getMethod(),
                call.getArguments().clone(),
                targetClass(call),
                advice);
    }

    private AdviceChain(Object target, Method method, @Nullable Object[] arguments, MethodInterceptor advice) {
        super(target, target, method, arguments, target.getClass(), List.of(advice));
    }

    /** Runs advice and then the method, for a call that has not come through a proxy. */
    static @Nullable Object call(Object target, Method method, @Nullable Object[] arguments, MethodInterceptor advice)
            throws Throwable {
        return new AdviceChain(target, method, arguments, advice).proceed();
    }

    /** Returns all advice of a call. */
    static List<?> of(MethodInvocation call) {
        return (List<?>) Objects.requireNonNull(ReflectionUtils.getField(ADVICE, call));
    }

    /** Returns the advice of a call that follows the given one. */
    static List<?> after(MethodInterceptor advice, MethodInvocation call) {
        List<?> all = of(call);
        return all.subList(all.indexOf(advice) + 1, all.size());
    }

    /** Runs advice and then the target, on any thread. */
    static @Nullable Object run(MethodInvocation call, List<?> advice) throws Throwable {
        List<Object> exposed = new ArrayList<>(advice.size() + 1);
        exposed.add(ExposeInvocationInterceptor.INSTANCE); // Aspects find their join point through this interceptor.
        exposed.addAll(advice);
        return new AdviceChain((ProxyMethodInvocation) call, exposed).proceed();
    }

    /**
     * Runs advice with the policies inserted at an index. Validation, security and caching move outside the policies,
     * so that they also apply when a fallback answers without an attempt.
     *
     * @param policies creates the policies' advice, given the advice that each attempt runs through, and the action
     *     that must precede a fallback
     */
    static @Nullable Object split(
            MethodInvocation call,
            List<?> advice,
            int index,
            BiFunction<List<Object>, Runnable, MethodInterceptor> policies)
            throws Throwable {
        List<Object> perCall = new ArrayList<>(advice.subList(0, index));
        List<Object> perAttempt = new ArrayList<>();
        int unknown = 0;
        for (Object each : advice.subList(index, advice.size())) {
            boolean validates = is(each, VALIDATION);
            if (validates || each.getClass().getName().startsWith("org.springframework.security.")) {
                perCall.add(each);
                // A rejected result must still roll the transaction back.
                if (validates ? constrainsResult(call) : authorizesResult(each)) {
                    perAttempt.add(each);
                }
            } else if (each instanceof CacheInterceptor && unknown <= 1) {
                // Move caching outside the policies only if that takes it past no advice but the transaction's, because
                // a cache hit must not skip an aspect.
                perCall.add(each);
            } else {
                perAttempt.add(each);
                unknown++;
            }
        }
        UncachedFallback fallback = new UncachedFallback();
        perCall.add(policies.apply(perAttempt, fallback));
        return run(call, fallback.around(perCall, call));
    }

    /** Returns whether advice has a type. Compares by name, because the type's library is optional. */
    public static boolean is(Object advice, String typeName) {
        for (Class<?> type = advice.getClass(); type != null; type = type.getSuperclass()) {
            if (type.getName().equals(typeName)) {
                return true;
            }
        }
        return false;
    }

    static @Nullable Class<?> targetClass(MethodInvocation call) {
        Object target = call.getThis();
        return target == null ? null : AopUtils.getTargetClass(target);
    }

    private static boolean constrainsResult(MethodInvocation call) {
        Method method = AopUtils.getMostSpecificMethod(call.getMethod(), targetClass(call));
        MergedAnnotations annotations = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent("jakarta.validation.Constraint")
                || annotations.isPresent("jakarta.validation.Valid");
    }

    private static boolean authorizesResult(Object advice) {
        return !(advice instanceof Ordered ordered) || ordered.getOrder() > LAST_CHECK_OF_ARGUMENTS;
    }
}
