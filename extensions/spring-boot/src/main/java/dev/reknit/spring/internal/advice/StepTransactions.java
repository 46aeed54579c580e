package dev.reknit.spring.internal.advice;

import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.store.Hooks;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the transaction of a step inside the step, so that no success is recorded before the commit. A proxy would
 * commit after the record, and would miss a call on {@code this}. Needs {@code reknit-workflow} and {@code spring-tx}.
 */
public final class StepTransactions implements Hooks.Around, BeanPostProcessor, DisposableBean {
    private final ConfigurableListableBeanFactory beans;
    private final OpenTransactions inTransaction = new OpenTransactions();

    /**
     * The singleton beans of this context. The hook is global, so it has to distinguish them from the beans of other
     * contexts.
     */
    private final Set<Object> singletons =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    private final Set<Class<?>> scoped = ConcurrentHashMap.newKeySet();
    private final Map<Method, TransactionalAttempt> attempts = new ConcurrentHashMap<>();

    public StepTransactions(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        Hooks.AROUND.add(this);
        Hooks.IN_TRANSACTION.add(inTransaction);
    }

    /** Returns whether this call of a step is part of a run, so that its proxy must not begin a transaction. */
    static boolean appliesTo(Method step) {
        return Engines.inBody() || AnnotationLookup.of(step).annotation(Workflow.class) != null;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name).isSingleton()) {
            singletons.add(bean);
        } else {
            scoped.add(bean.getClass());
        }
        return bean;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof AbstractPlatformTransactionManager manager) {
            manager.setTransactionExecutionListeners(
                    Stream.concat(manager.getTransactionExecutionListeners().stream(), Stream.of(inTransaction))
                            .collect(Collectors.toCollection(ArrayList::new)));
        }
        return bean;
    }

    @Override
    public @Nullable Object around(@Nullable Object self, Method method, Callable<@Nullable Object> attempt)
            throws Exception {
        if (self == null || !(singletons.contains(self) || scoped.contains(self.getClass()))) {
            return attempt.call();
        }
        List<Object> transactions = beans.getBeansOfType(PointcutAdvisor.class).values().stream()
                .filter(each -> each.getAdvice() instanceof TransactionInterceptor
                        && each.getPointcut().getClassFilter().matches(self.getClass())
                        && each.getPointcut().getMethodMatcher().matches(method, self.getClass()))
                .<Object>map(PointcutAdvisor::getAdvice)
                .toList();
        if (transactions.isEmpty()) {
            return attempt.call();
        }
        try {
            return new Attempt(self, method, withRollbackRules(method, transactions), attempt).proceed();
        } catch (Throwable failure) {
            ReflectionUtils.rethrowException(failure);
            throw new AssertionError(failure);
        }
    }

    /**
     * Adds the rollback rules, so that an attempt that is retried or has timed out rolls back, as it does outside of a
     * run.
     */
    private List<Object> withRollbackRules(Method method, List<Object> transactions) {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        Object first = transactions.get(0);
        if (!annotationLookup.isWoven() || !annotationLookup.isGuarded()) {
            return List.of(first);
        }
        return List.of(first, attempts.computeIfAbsent(method, _ -> {
            GuardedMethod step = GuardedInvocation.find(method.getDeclaringClass(), method);
            return new TransactionalAttempt(step, MethodGuard.forPlanning(step), first, () -> {}, () -> {});
        }));
    }

    @Override
    public void destroy() {
        Hooks.AROUND.remove(this);
        Hooks.IN_TRANSACTION.remove(inTransaction);
    }

    private static final class Attempt extends ReflectiveMethodInvocation {
        private final Callable<@Nullable Object> body;

        Attempt(Object self, Method method, List<Object> advice, Callable<@Nullable Object> body) {
            super(self, self, method, new Object[method.getParameterCount()], self.getClass(), advice);
            this.body = body;
        }

        @Override
        protected @Nullable Object invokeJoinpoint() throws Exception {
            return body.call();
        }
    }
}
