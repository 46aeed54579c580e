package dev.reknit.spring.internal.advice;

import dev.reknit.runtime.internal.ContainerProxies;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.autoproxy.AbstractAdvisorAutoProxyCreator;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the proxy of a bean, so that its fallback methods get the advice that any other call gets. Where the bean's own
 * proxy cannot take the call, a class-based proxy with the same advisors does: during the bean's initialization, for a
 * method that an interface-based proxy lacks, and after a prototype's proxy has been collected. Thread-safe.
 */
final class BeanProxies implements ContainerProxies {
    private final ConfigurableListableBeanFactory beans;
    private final Map<Identity, Bean> byTarget = new ConcurrentHashMap<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    /**
     * What is known of a target. The proxy is referenced weakly, because it refers to the target.
     *
     * @param advisors those of all its proxies, outermost first; null until it is initialized
     */
    private record Bean(
            String name, Reference<Object> proxy, @Nullable List<Advisor> advisors) {}

    BeanProxies(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Registers a bean as the post-processors have passed it on so far. */
    void add(Object bean, String name, boolean initialized) {
        Object target = target(bean);
        if (!ApplicationClasses.isOfApplication(target.getClass())) {
            return;
        }
        for (Object each = collected.poll(); each != null; each = collected.poll()) {
            byTarget.remove(each);
        }
        byTarget.put(
                new Identity(target, collected),
                new Bean(name, new WeakReference<>(bean), initialized ? advisors(bean) : null));
    }

    /** Returns the object behind a bean's proxies. */
    static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    @Override
    public @Nullable Advised advised(Object target, Method method, Method failed) {
        Bean bean = byTarget.get(new Identity(target, null));
        if (bean == null) {
            return null;
        }
        // Post-processors do not see the proxy of a singleton in a dependency cycle, so ask the factory.
        Object singleton = beans.containsSingleton(bean.name) ? beans.getSingleton(bean.name) : null;
        Object proxy = singleton != null && target(singleton) == target ? singleton : bean.proxy.get();
        List<Advisor> all = proxy != null && proxy != target
                ? advisors(proxy)
                : bean.advisors != null ? bean.advisors : eligibleAdvisors(target, bean.name);
        // An executor's thread blocks until the fallback has ended. If the fallback queued for such a thread too, a few
        // simultaneous failures would deadlock the executor.
        List<Advisor> advisors = all.stream()
                .filter(each -> !(isAsync(each, failed, target) && isAsync(each, method, target)))
                .toList();
        Advised own = proxy == null || proxy == target || advisors.size() < all.size()
                ? null
                : through(proxy, target, method);
        if (own != null) {
            return own;
        }
        if (advisors.isEmpty() || Modifier.isFinal(target.getClass().getModifiers())) {
            return null;
        }
        ProxyFactory factory = new ProxyFactory();
        factory.setTarget(target);
        factory.setProxyTargetClass(true);
        factory.addAdvisors(advisors);
        return through(factory.getProxy(target.getClass().getClassLoader()), target, method);
    }

    private static boolean isAsync(Advisor advisor, Method method, Object target) {
        return advisor.getAdvice() instanceof AsyncExecutionInterceptor
                && advisor instanceof PointcutAdvisor selecting
                && selecting.getPointcut().getClassFilter().matches(target.getClass())
                && selecting.getPointcut().getMethodMatcher().matches(method, target.getClass());
    }

    /** Returns the call through a proxy; null if the method would run on the proxy's own fields, which are empty. */
    private static @Nullable Advised through(Object proxy, Object target, Method method) {
        if (Proxy.isProxyClass(proxy.getClass())) {
            Method ofInterface = ClassUtils.getInterfaceMethodIfPossible(method, target.getClass());
            return ofInterface.getDeclaringClass().isInstance(proxy) ? new Advised(proxy, ofInterface) : null;
        }
        Method found = ReflectionUtils.findMethod(proxy.getClass(), method.getName(), method.getParameterTypes());
        // Only a class of the same run-time package overrides a package-private method.
        boolean overrides = found != null
                && found.getDeclaringClass() == proxy.getClass()
                && ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                        || method.getDeclaringClass()
                                .getPackage()
                                .equals(proxy.getClass().getPackage()));
        return overrides ? new Advised(proxy, method) : null;
    }

    private static List<Advisor> advisors(Object bean) {
        List<Advisor> advisors = new ArrayList<>();
        for (Object each = bean;
                each instanceof org.springframework.aop.framework.Advised proxy;
                each = AopProxyUtils.getSingletonTarget(each)) {
            advisors.addAll(List.of(proxy.getAdvisors()));
        }
        return List.copyOf(advisors);
    }

    /** Returns the advisors that the auto-proxy creator will give a bean. Spring has no public way to ask for them. */
    private List<Advisor> eligibleAdvisors(Object target, String name) {
        List<Advisor> advisors = new ArrayList<>();
        if (beans instanceof AbstractBeanFactory factory) {
            Method find = Objects.requireNonNull(ReflectionUtils.findMethod(
                    AbstractAdvisorAutoProxyCreator.class, "findEligibleAdvisors", Class.class, String.class));
            ReflectionUtils.makeAccessible(find);
            for (BeanPostProcessor each : factory.getBeanPostProcessors()) {
                if (each instanceof AbstractAdvisorAutoProxyCreator
                        && ReflectionUtils.invokeMethod(find, each, target.getClass(), name) instanceof List<?> found) {
                    found.forEach(advisor -> advisors.add((Advisor) advisor));
                }
            }
        }
        return advisors;
    }

    /** A weak key that compares by identity. */
    private static final class Identity extends WeakReference<Object> {
        private final int hash;

        Identity(Object target, @Nullable ReferenceQueue<Object> queue) {
            super(target, queue);
            hash = System.identityHashCode(target);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object target = get();
            return other == this || (target != null && other instanceof Identity that && that.refersTo(target));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
