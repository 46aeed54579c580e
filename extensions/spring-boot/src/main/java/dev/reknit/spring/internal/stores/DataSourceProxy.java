package dev.reknit.spring.internal.stores;

import dev.reknit.jdbc.AtomicDataSource;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;

/**
 * Gives a pool the connections of its {@link AtomicDataSource}. The proxy has the pool's class, so that a bean can
 * still ask for a {@code HikariDataSource}.
 */
final class DataSourceProxy implements MethodInterceptor {
    private final AtomicDataSource wrapper;

    private DataSourceProxy(AtomicDataSource wrapper) {
        this.wrapper = wrapper;
    }

    /** Returns a proxy, or the wrapper itself if none can be generated. */
    static DataSource of(DataSource pool, AtomicDataSource wrapper, @Nullable ClassLoader loader) {
        if (NativeDetector.inNativeImage()) {
            return wrapper;
        }
        ProxyFactory proxies = new ProxyFactory(pool);
        proxies.setProxyTargetClass(isExtensible(pool.getClass()));
        proxies.addAdvice(new DataSourceProxy(wrapper));
        try {
            return (DataSource) proxies.getProxy(loader);
        } catch (AopConfigException | IllegalArgumentException inaccessible) {
            return wrapper;
        }
    }

    /** A final method would run on the proxy, whose fields are empty. */
    private static boolean isExtensible(Class<?> type) {
        Class<?> declared = ClassUtils.getUserClass(type);
        return Modifier.isPublic(declared.getModifiers())
                && !Modifier.isFinal(declared.getModifiers())
                && Stream.of(declared.getMethods())
                        .filter(each -> each.getDeclaringClass() != Object.class)
                        .map(Method::getModifiers)
                        .noneMatch(each -> Modifier.isFinal(each) && !Modifier.isStatic(each));
    }

    static boolean isInstance(DataSource source) {
        return source instanceof Advised proxy
                && Stream.of(proxy.getAdvisors()).anyMatch(each -> each.getAdvice() instanceof DataSourceProxy);
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Method called = call.getMethod();
        Method own = switch (called.getName()) {
            case "getConnection", "unwrap", "isWrapperFor" ->
                ClassUtils.getMethodIfAvailable(DataSource.class, called.getName(), called.getParameterTypes());
            default -> null;
        };
        return own == null
                ? call.proceed()
                : AopUtils.invokeJoinpointUsingReflection(wrapper, own, call.getArguments());
    }
}
