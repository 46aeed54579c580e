package dev.reknit.spring.internal.stores;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.atomic.Decider;
import dev.reknit.runtime.atomic.Deciders;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.HeldLocks;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects a durable call in a transaction that Hibernate has begun without a connection, as it does with
 * {@value #SETTING}. Only Hibernate's interceptor learns of such a transaction. Uses reflection, because Hibernate is
 * optional.
 */
final class HibernateTransactions implements Deciders.Source {
    private static final String SETTING = "hibernate.connection.provider_disables_autocommit";
    private static final String INTERCEPTOR = "hibernate.session_factory.interceptor";

    /** The transactions that this thread has begun. */
    private final ThreadLocal<List<Object>> begun = ThreadLocal.withInitial(ArrayList::new);

    /** Adds the interceptor to the factory bean of a persistence unit with that setting. Returns whether it has. */
    boolean watch(Object bean, @Nullable ClassLoader loader) {
        Map<String, Object> settings = settingsOf(bean);
        if (!String.valueOf(settings.get(SETTING)).equalsIgnoreCase("true")) {
            return false;
        }
        Class<?> type = ClassUtils.resolveClassName("org.hibernate.Interceptor", loader);
        Object own = switch (settings.get(INTERCEPTOR)) {
            case String name -> BeanUtils.instantiateClass(ClassUtils.resolveClassName(name, loader));
            case Class<?> named -> BeanUtils.instantiateClass(named);
            case null, default -> settings.get(INTERCEPTOR);
        };
        settings.put(INTERCEPTOR, Proxy.newProxyInstance(loader, new Class<?>[] {type}, (self, method, arguments) -> {
            if (method.getName().equals("afterTransactionBegin")) {
                active().add(arguments[0]);
            }
            return own == null && method.isDefault()
                    ? InvocationHandler.invokeDefault(self, method, arguments)
                    : AopUtils.invokeJoinpointUsingReflection(own == null ? this : own, method, arguments);
        }));
        return true;
    }

    @SuppressWarnings("unchecked") // The type of that method's result.
    private static Map<String, Object> settingsOf(Object bean) {
        Method getter = bean instanceof FactoryBean<?>
                ? ClassUtils.getMethodIfAvailable(bean.getClass(), "getJpaPropertyMap")
                : null;
        return getter != null && ReflectionUtils.invokeMethod(getter, bean) instanceof Map<?, ?> settings
                ? (Map<String, Object>) settings
                : Map.of();
    }

    private List<Object> active() {
        List<Object> all = begun.get();
        all.removeIf(each -> !Objects.equals(
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(each.getClass(), "isActive"), each), true));
        return all;
    }

    @Override
    public void rejectForeignTransaction(Site method) {
        // In Spring's scope, one is Spring's own. It is suspended, or else it would have been found.
        if (active().size() > (LazyConnections.isInSpringsScope() ? 1 : 0)) {
            throw new RefusedCallException(method + " cannot join the surrounding transaction of Hibernate, which has"
                    + " no connection yet, so a rollback would keep its changes. Begin it with @Transactional, or"
                    + " replace " + SETTING + " by spring.datasource.connection-fetch=lazy" + HeldLocks.JOIN_ADVICE);
        }
    }

    @Override
    public @Nullable OuterTransaction current() {
        return null;
    }

    @Override
    public @Nullable Decider find(String name) {
        return null;
    }
}
