package dev.reknit.spring;

import dev.reknit.spring.internal.http.ClientInternals;
import dev.reknit.spring.internal.http.ClientReport;
import dev.reknit.spring.internal.http.GuardedBuilder;
import dev.reknit.spring.internal.http.GuardedFeignClient;
import dev.reknit.spring.internal.http.GuardedFilter;
import dev.reknit.spring.internal.http.GuardedRequestFactory;
import dev.reknit.spring.internal.http.GuardedTemplate;
import dev.reknit.spring.internal.http.HttpServers;
import dev.reknit.spring.internal.settings.HttpSettings;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;

/**
 * Guards the beans from which HTTP clients are built. Spring Boot's types are known by name, because they are in
 * different packages in Spring Boot 3 and 4.
 */
@Import({HttpClientBeans.RestGroups.class, HttpClientBeans.WebGroups.class, HttpClientBeans.Feign.class})
final class HttpClientBeans implements BeanPostProcessor {

    private static final String GROUPS = "org.springframework.web.service.registry.HttpServiceGroupConfigurer";
    private static final Set<String> TEMPLATE_BUILDERS = Set.of(
            "org.springframework.boot.web.client.RestTemplateBuilder",
            "org.springframework.boot.restclient.RestTemplateBuilder");
    private static final Set<String> APACHE_BUILDERS = Set.of(
            "org.springframework.boot.http.client.HttpComponentsClientHttpRequestFactoryBuilder",
            "org.springframework.boot.http.client.reactive.HttpComponentsClientHttpConnectorBuilder");

    @Bean
    static ClientReport reknitClientReport(ConfigurableListableBeanFactory beans) {
        return new ClientReport(beans);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Class<?> type = bean.getClass();
        Object guarded;
        if (TEMPLATE_BUILDERS.contains(type.getName())) {
            guarded = ClientInternals.invoke(bean, "additionalCustomizers", List.of(templateCustomizer(type)));
        } else if (APACHE_BUILDERS.contains(type.getName())
                && !HttpSettings.isLenient(HttpServers.inForce(), HttpSettings.ALL)) {
            // The lenient mode keeps Apache's retries: they get some requests answered that the guard would not repeat.
            Consumer<Object> customizer = HttpClientBeans::disableRetries;
            guarded = ClientInternals.invoke(bean, "withHttpClientCustomizer", customizer);
        } else if (type.getName().equals(ClientInternals.REST_TEMPLATE) && GuardedTemplate.wasGuarded(bean)) {
            guarded = ReknitHttp.guard(bean); // Its bean method may have set another request factory.
        } else {
            guarded = GuardedBuilder.of(bean);
        }
        return Objects.requireNonNullElse(guarded, bean);
    }

    private static Object templateCustomizer(Class<?> builder) {
        ClassLoader loader = builder.getClassLoader();
        Class<?> type = ClassUtils.resolveClassName(builder.getPackageName() + ".RestTemplateCustomizer", loader);
        Object identity = new Object();
        return Proxy.newProxyInstance(
                loader, new Class<?>[] {type}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "customize" -> ReknitHttp.guard(arguments[0]);
                    case "equals" -> proxy == arguments[0];
                    default -> method.invoke(identity, arguments);
                });
    }

    /** Turns off the retries of Apache's client, unless the application has chosen a strategy for them. */
    private static void disableRetries(Object builder) {
        if (ClientInternals.read(builder, "retryStrategy") == null) {
            Object _ = ClientInternals.invoke(builder, "disableAutomaticRetries");
        }
    }

    /** The groups of HTTP interfaces have builders that are not beans. These configurers run last. */
    @ConditionalOnClass(name = GROUPS)
    static class RestGroups {
        @Bean
        RestClientHttpServiceGroupConfigurer reknitRestClientGroups() {
            return groups -> groups.forEachClient((group, builder) -> GuardedRequestFactory.guard(builder));
        }
    }

    @ConditionalOnClass(name = {GROUPS, "org.springframework.web.reactive.function.client.WebClient"})
    static class WebGroups {
        @Bean
        WebClientHttpServiceGroupConfigurer reknitWebClientGroups() {
            return groups -> groups.forEachClient((group, builder) -> GuardedFilter.guard(builder));
        }
    }

    @ConditionalOnClass(name = "feign.Capability")
    static class Feign {
        @Bean
        feign.Capability reknitFeignCapability() {
            return GuardedFeignClient.capability();
        }
    }
}
