package dev.reknit.spring.internal.advice;

import dev.reknit.Fallback;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.SuspendFunction;
import dev.reknit.runtime.internal.ContainerProxies;
import dev.reknit.spring.ReknitProperties.Transactions;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.spring.internal.stores.ContextLifecycle;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;

/**
 * Applies the policies of a woven method in Spring's proxy instead of in the method, if they must surround the method's
 * transaction, treat an {@code @Async} method as blocking, or keep a fallback's result out of a cache. Because this is an ordinary advisor, it is part of a proxy
 * from the start, including the early reference in a dependency cycle. It never causes a bean to be proxied.
 */
public final class PolicyAdvisor implements PointcutAdvisor, PriorityOrdered, DisposableBean {
    private static final String TRANSACTION = "org.springframework.transaction.interceptor.TransactionInterceptor";

    /** Cached, because Spring asks about every method of every bean. */
    private static final ClassValue<Boolean> BY_ASPECTJ = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return ApplicationClasses.isByAspectJ(type);
            } catch (LinkageError missingOptionalType) {
                return false;
            }
        }
    };

    private final ConfigurableListableBeanFactory beans;
    private final Transactions transactions;
    private final MethodInterceptor advice = this::invoke;
    private final Map<MethodClassKey, ProxiedMethod> methods = new ConcurrentHashMap<>();
    private final Set<Method> steps = ConcurrentHashMap.newKeySet();
    private final Pointcut pointcut = new Guarded(null);

    /**
     * Null without {@code spring-tx}. Transient because it refers to all beans, so a rollback that copies a proxy must
     * not follow it.
     */
    private final transient @Nullable TransactionalCalls calls;

    /** Transient for the same reason. */
    private final transient BeanProxies proxies;

    private final transient AdvisorBeans advisors;

    /** Fails for a woven method that cannot leave its policies to a proxy. */
    private final transient Consumer<Method> bodyCheck;

    public PolicyAdvisor(ConfigurableListableBeanFactory beans, Transactions transactions, Consumer<Method> bodyCheck) {
        this.bodyCheck = bodyCheck;
        this.beans = beans;
        this.transactions = transactions;
        advisors = new AdvisorBeans(beans);
        proxies = new BeanProxies(beans);
        ContainerProxies.OPEN.add(proxies);
        calls = ClassUtils.isPresent(TRANSACTION, PolicyAdvisor.class.getClassLoader())
                ? new TransactionalCalls(advisors::stream, transactions == Transactions.PER_ATTEMPT)
                : null;
        if (calls != null) {
            calls.open();
        }
    }

    @Override
    public void destroy() {
        ContainerProxies.OPEN.remove(proxies);
        if (calls != null) {
            calls.close();
        }
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return advice;
    }

    /**
     * Places this advisor before the transaction advice, whatever the order of that advice; {@link AdviceChain}
     * determines the effective position.
     */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Returns a post-processor for advice that the auto-proxy creator does not apply, such as that of {@code @Async}.
     */
    public BeanPostProcessor forOtherProxies() {
        return new BeanPostProcessor() {
            /**
             * Registers the bean before its initialization, because a {@code @PostConstruct} method may already call
             * transactional methods on {@code this}.
             */
            @Override
            public Object postProcessBeforeInitialization(Object bean, String name) {
                register(bean, name, false);
                return bean;
            }

            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof Advised proxy && !proxy.isFrozen()) {
                    Advisor own = new DefaultPointcutAdvisor(new Guarded(List.of(proxy.getAdvisors())), advice);
                    if (AopUtils.canApply(own, AopUtils.getTargetClass(bean))) {
                        proxy.addAdvisor(0, own);
                    }
                }
                register(bean, name, true);
                return bean;
            }
        };
    }

    private void register(Object bean, String name, boolean initialized) {
        proxies.add(bean, name, initialized);
        if (calls != null) {
            boolean singleton = beans.containsBeanDefinition(name)
                    && beans.getMergedBeanDefinition(name).isSingleton();
            calls.add(BeanProxies.target(bean), singleton, initialized);
        }
        advisors.created(bean);
    }

    /** Returns whether a call on {@code this} would have no transaction if its attempts ran on other threads. */
    public boolean needsCallersThread(Method method, Class<?> bean) {
        return calls != null && calls.needsCallersThread(method, bean);
    }

    private @Nullable Object invoke(MethodInvocation call) throws Throwable {
        List<?> rest = AdviceChain.after(advice, call).stream()
                .filter(each -> each != advice)
                .toList();
        if (!steps.isEmpty() && isStepOfRun(call)) {
            return AdviceChain.run(
                    call,
                    rest.stream()
                            .filter(each -> !AdviceChain.is(each, TRANSACTION))
                            .toList());
        }
        int index = 0;
        while (index < rest.size() && !beginsTransaction(rest.get(index))) {
            index++;
        }
        boolean async = AdviceChain.of(call).stream().anyMatch(AsyncExecutionInterceptor.class::isInstance);
        Class<?> target = Objects.requireNonNull(AdviceChain.targetClass(call));
        if (index == rest.size() && !async && !isCached(rest, call.getMethod(), target)) {
            return AdviceChain.run(call, rest);
        }
        ProxiedMethod method = methods.computeIfAbsent(
                new MethodClassKey(call.getMethod(), target),
                key -> new ProxiedMethod(AopUtils.getMostSpecificMethod(call.getMethod(), target), async));
        return AdviceChain.split(call, rest, index, method::around);
    }

    private static boolean isCached(List<?> advice, Method method, Class<?> target) {
        return advice.stream().anyMatch(each -> UncachedFallback.storesResults(each, method, target));
    }

    private boolean isStepOfRun(MethodInvocation call) {
        Method method = AopUtils.getMostSpecificMethod(call.getMethod(), AdviceChain.targetClass(call));
        return steps.contains(method) && StepTransactions.appliesTo(method);
    }

    /** Returns whether a transactional method is a step, and remembers it if so. */
    private boolean registerStep(Method method, AnnotationLookup annotationLookup) {
        if (annotationLookup.annotation(Step.class) != null && ContextLifecycle.HAS_WORKFLOWS) {
            steps.add(method);
            return true;
        }
        if (annotationLookup.annotation(Workflow.class) != null && annotationLookup.annotation(Step.class) == null) {
            throw new IllegalStateException(method.getDeclaringClass().getName() + "." + method.getName()
                    + " is a @Workflow with @Transactional, but a transaction cannot span a restart;"
                    + " move @Transactional to its steps");
        }
        return false;
    }

    private boolean beginsTransaction(Object other) {
        return transactions == Transactions.PER_ATTEMPT && AdviceChain.is(other, TRANSACTION);
    }

    /** The woven methods that have transactional or asynchronous advice, or a cache around a fallback. */
    private final class Guarded extends StaticMethodMatcherPointcut {
        /** The advisors of one proxy; null for the advisor beans. */
        private final @Nullable List<Advisor> ofProxy;

        Guarded(@Nullable List<Advisor> ofProxy) {
            this.ofProxy = ofProxy;
            setClassFilter(ApplicationClasses::isOfApplication);
        }

        @Override
        public boolean matches(Method called, Class<?> target) {
            if (Modifier.isStatic(called.getModifiers()) || called.getDeclaringClass() == Object.class) {
                return false;
            }
            Method method = AopUtils.getMostSpecificMethod(called, target);
            AnnotationLookup annotationLookup = AnnotationLookup.of(method);
            if (!(annotationLookup.isWoven() || BY_ASPECTJ.get(method.getDeclaringClass()))
                    || !annotationLookup.isGuarded()
                    || (ofProxy != null
                            && ofProxy.contains(PolicyAdvisor.this)
                            && pointcut.getMethodMatcher().matches(called, target))) {
                return false;
            }
            List<Advice> others = (ofProxy == null ? advisors.known() : ofProxy.stream())
                    .filter(each -> each instanceof PointcutAdvisor advisor
                            && !(advisor.getPointcut() instanceof Guarded)
                            && advisor.getPointcut().getClassFilter().matches(target)
                            && advisor.getPointcut().getMethodMatcher().matches(called, target))
                    .map(Advisor::getAdvice)
                    .toList();
            if (others.stream().anyMatch(each -> AdviceChain.is(each, TRANSACTION))
                    && registerStep(method, annotationLookup)) {
                return true;
            }
            boolean transactional = others.stream().anyMatch(PolicyAdvisor.this::beginsTransaction);
            boolean async = (Future.class.isAssignableFrom(method.getReturnType())
                            || method.getReturnType() == CompletionStage.class)
                    && others.stream().anyMatch(AsyncExecutionInterceptor.class::isInstance);
            if (transactional && annotationLookup.isWoven() && SuspendFunction.isSuspend(method)) {
                throw new IllegalStateException(target.getName() + "." + method.getName()
                        + " is a suspend function with policies and @Transactional, so all attempts"
                        + " would share one transaction; use a TransactionalOperator in its body, or move"
                        + " the policies to its caller");
            }
            if ((transactional || async) && !annotationLookup.isWoven()) {
                throw new IllegalStateException(target.getName() + "." + method.getName() + " is woven by AspectJ, so "
                        + (transactional
                                ? "all its attempts would share one transaction; put the policies on the caller, or"
                                        + " set reknit.transactions = around"
                                : "its body would be guarded as if it did not block; put the policies on a blocking"
                                        + " method that it calls, or weave with Reknit's plugin or agent"));
            }
            boolean cached = annotationLookup.annotation(Fallback.class) != null && isCached(others, called, target);
            if (cached && (!annotationLookup.isWoven() || SuspendFunction.isSuspend(method))) {
                throw new IllegalStateException(target.getName() + "." + method.getName()
                        + " has a cache, which would keep the result of its fallback; move @Fallback to a caller");
            }
            if (transactional || async || cached) {
                bodyCheck.accept(method);
                return true;
            }
            return false;
        }
    }
}
