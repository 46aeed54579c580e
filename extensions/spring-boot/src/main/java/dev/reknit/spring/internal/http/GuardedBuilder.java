package dev.reknit.spring.internal.http;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/**
 * A proxy of the builder of a {@code RestClient} or {@code WebClient} that adds the guard in {@code build()}. A
 * customizer would run before the application has chosen its interceptors, timeouts and underlying client.
 */
public record GuardedBuilder(Object builder) implements InvocationHandler {
    private static final String REST = "org.springframework.web.client.DefaultRestClientBuilder";
    private static final String WEB = "org.springframework.web.reactive.function.client.DefaultWebClientBuilder";

    /** Returns a guarded builder; null if the object is not one of Spring's builders. */
    public static @Nullable Object of(Object builder) {
        Class<?> type = builder.getClass();
        if (type.getName().equals(REST) || type.getName().equals(WEB)) {
            return Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), new GuardedBuilder(builder));
        }
        return Proxy.isProxyClass(type) && Proxy.getInvocationHandler(builder) instanceof GuardedBuilder
                ? builder
                : null;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (method.getName().equals("build")) {
            return builder.getClass().getName().equals(REST)
                    ? GuardedRequestFactory.guard(((RestClient.Builder) builder).clone())
                            .build()
                    : GuardedFilter.guard(((WebClient.Builder) builder).clone()).build();
        }
        if (method.getName().equals("equals") && arguments != null && arguments[0] == proxy) {
            return true;
        }
        try {
            Object result = method.invoke(builder, arguments);
            return result == builder ? proxy : method.getName().equals("clone") ? of(result) : result;
        } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
        }
    }
}
