package dev.reknit.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.util.ClassUtils;

/**
 * Presents the {@link HealthReport} to Spring Boot 3, whose health types are in a different package from those of
 * Spring Boot 4.
 */
final class Boot3HealthIndicator implements FactoryBean<Object> {
    static final String TYPE = "org.springframework.boot.actuate.health.HealthIndicator";

    private final Class<?> type = ClassUtils.resolveClassName(TYPE, getClass().getClassLoader());
    private final Supplier<List<String>> breakers;

    Boot3HealthIndicator(Supplier<List<String>> breakers) {
        this.breakers = breakers;
    }

    @Override
    public Class<?> getObjectType() {
        return type;
    }

    @Override
    public Object getObject() {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "health" -> health(method.getReturnType());
                    case "equals" -> proxy == arguments[0];
                    default ->
                        method.isDefault()
                                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                                : method.invoke(this, arguments);
                });
    }

    private Object health(Class<?> health) throws ReflectiveOperationException {
        HealthReport report = HealthReport.of(breakers.get());
        Object builder = health.getMethod(report.down() ? "down" : "up").invoke(null);
        builder.getClass().getMethod("withDetails", Map.class).invoke(builder, report.details());
        return builder.getClass().getMethod("build").invoke(builder);
    }
}
