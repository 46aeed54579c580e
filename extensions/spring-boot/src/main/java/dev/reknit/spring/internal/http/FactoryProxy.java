package dev.reknit.spring.internal.http;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.AbstractClientHttpRequestFactoryWrapper;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the guard of a {@code RestTemplate} the class of the application's request factory, since applications cast
 * that to set timeouts. Requests come from the guard, and all other calls go to the application's factory.
 */
record FactoryProxy(GuardedRequestFactory guard) implements MethodInterceptor {
    /** Returns a proxy, or the guard itself if no subclass can intercept all methods of the factory. */
    static ClientHttpRequestFactory of(GuardedRequestFactory guard) {
        Class<?> type = guard.getDelegate().getClass();
        try {
            Method create = ClassUtils.getMethod(type, "createRequest", URI.class, HttpMethod.class);
            if (hasFinalMethod(type) || create.getReturnType() != ClientHttpRequest.class) {
                return guard;
            }
            Enhancer enhancer = new Enhancer();
            enhancer.setSuperclass(type);
            enhancer.setCallbackType(MethodInterceptor.class);
            Class<?> subclass = enhancer.createClass();
            Factory proxy = (Factory) new SpringObjenesis().newInstance(subclass);
            FactoryProxy handler = new FactoryProxy(guard);
            proxy.setCallback(0, handler);
            handler.copyFieldsTo(proxy);
            return (ClientHttpRequestFactory) proxy;
        } catch (RuntimeException | LinkageError refused) {
            return guard; // The class is final or inaccessible, or this is a native image.
        }
    }

    /** The final {@code createRequest} of Spring's wrappers does not count, because it only calls an overload. */
    private static boolean hasFinalMethod(Class<?> type) {
        return Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS))
                .anyMatch(each -> Modifier.isFinal(each.getModifiers())
                        && each.getDeclaringClass() != AbstractClientHttpRequestFactoryWrapper.class);
    }

    /** Returns the guard that a factory is, or stands for; otherwise null. */
    static @Nullable GuardedRequestFactory guardOf(@Nullable Object factory) {
        if (factory instanceof Factory proxy && proxy.getCallback(0) instanceof FactoryProxy handler) {
            return handler.guard;
        }
        return factory instanceof GuardedRequestFactory guarded ? guarded : null;
    }

    @Override
    public @Nullable Object intercept(Object proxy, Method method, Object[] arguments, MethodProxy unused)
            throws Throwable {
        int parameters = proxy instanceof AbstractClientHttpRequestFactoryWrapper ? 3 : 2;
        if (method.getName().equals("createRequest")
                && arguments.length == parameters
                && arguments[0] instanceof URI uri
                && arguments[1] instanceof HttpMethod verb) {
            return guard.createRequest(uri, verb);
        }
        if (ReflectionUtils.isEqualsMethod(method) && arguments[0] == proxy) {
            return true;
        }
        try {
            ReflectionUtils.makeAccessible(method);
            return method.invoke(guard.getDelegate(), arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        } finally {
            guard.readTimeoutAgain();
            copyFieldsTo(proxy);
        }
    }

    /** Spring's factories have no getters for their settings, so applications and their tests read the fields. */
    private void copyFieldsTo(Object proxy) {
        ReflectionUtils.doWithFields(
                guard.getDelegate().getClass(),
                field -> field.set(proxy, field.get(guard.getDelegate())),
                field -> !Modifier.isStatic(field.getModifiers()) && ClientInternals.isWritable(field));
    }
}
