package dev.reknit.spring.internal.advice;

import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Guards generated implementations of interfaces, such as HTTP clients and repositories, which have no code to be
 * woven. All methods count as methods of the application's interface, including inherited ones such as {@code save}.
 */
public final class ClientGuards implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!Proxy.isProxyClass(bean.getClass())) {
            return bean;
        }
        Map<Method, MethodGuard> guards = guards(bean);
        if (guards.isEmpty()) {
            return bean;
        }
        MethodInterceptor defaults = ClientGuards::callDefault;
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            ProxyFactory factory = new ProxyFactory(bean);
            factory.addAdvice(new GuardedInvocation(guards, /* isInnermost= */ false));
            factory.addAdvice(defaults);
            return factory.getProxy(bean.getClass().getClassLoader());
        }
        Class<?> target = proxy.getTargetClass();
        proxy.addAdvice(0, new GuardedInvocation(guards, target != null && Proxy.isProxyClass(target)));
        if (target == null) {
            proxy.addAdvice(1, defaults);
        }
        return bean;
    }

    /**
     * Runs default methods on the guarded proxy, as a repository does by itself. With Feign, the calls made by a
     * default method would bypass the guards. The proxies of {@code @HttpExchange} cannot run the default methods of an
     * interface that is not public.
     */
    private static @Nullable Object callDefault(MethodInvocation call) throws Throwable {
        Method method = call.getMethod();
        Class<?> owner = method.getDeclaringClass();
        if (!method.isDefault() || !owner.getModule().isOpen(owner.getPackageName(), ClientGuards.class.getModule())) {
            return call.proceed();
        }
        return GuardedInvocation.lookup(owner)
                .unreflectSpecial(method, owner)
                .asFixedArity()
                .bindTo(((ProxyMethodInvocation) call).getProxy())
                .invokeWithArguments(call.getArguments());
    }

    private static Map<Method, MethodGuard> guards(Object bean) {
        Map<Method, MethodGuard> guards = new HashMap<>();
        Class<?> target = AopProxyUtils.ultimateTargetClass(bean);
        for (Class<?> client : bean.getClass().getInterfaces()) {
            boolean hasCode = client.isAssignableFrom(target) && !target.isInterface() && !Proxy.isProxyClass(target);
            if (hasCode || !ApplicationClasses.isOfApplication(client)) {
                continue;
            }
            for (Method each : client.getMethods()) {
                if (Modifier.isAbstract(each.getModifiers())
                        && AnnotationLookup.of(each, client).hasPolicies()) {
                    guards.putIfAbsent(each, GuardedInvocation.guard(client, each));
                }
            }
        }
        return guards;
    }
}
