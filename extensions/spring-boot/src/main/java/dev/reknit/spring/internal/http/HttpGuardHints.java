package dev.reknit.spring.internal.http;

import dev.reknit.spring.ReknitHttp;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Registers the proxies and the reflection of the HTTP guard for a native image. Only AOT processing loads it. */
final class HttpGuardHints implements RuntimeHintsRegistrar {
    private static final String BOOT = "org.springframework.boot.";
    private static final String HTTP = "org.springframework.http.client.";
    private static final String REST = "org.springframework.web.client.";
    private static final String REACTIVE = "org.springframework.web.reactive.function.";
    private static final String APACHE = "org.apache.hc.";

    /** The classes whose fields are read, besides those that {@link ClientInternals} expects in every version. */
    private static final List<String> READ = List.of(
            REST + "DefaultRestClient",
            REACTIVE + "client.DefaultWebClient$DefaultRequestBodyUriSpec",
            HTTP + "InterceptingClientHttpRequest$InterceptingRequestExecution",
            HTTP + "JettyClientHttpRequestFactory",
            HTTP + "ReactorClientHttpRequest");

    /** The types whose public methods are called by name. Feign calls those of a capability. */
    private static final List<String> INVOKED = List.of(
            BOOT + "web.client.RestTemplateBuilder",
            BOOT + "restclient.RestTemplateBuilder",
            BOOT + "http.client.HttpComponentsClientHttpRequestFactoryBuilder",
            BOOT + "http.client.reactive.HttpComponentsClientHttpConnectorBuilder",
            APACHE + "client5.http.impl.classic.HttpClientBuilder",
            APACHE + "client5.http.impl.async.HttpAsyncClientBuilder",
            APACHE + "client5.http.classic.methods.HttpUriRequestBase",
            APACHE + "core5.function.Resolver",
            APACHE + "core5.util.Timeout",
            "feign.Capability",
            HttpGuardHints.class.getPackageName() + ".GuardedFeignClient$Guarding",
            ReknitHttp.class.getName());

    /** The interfaces that get a proxy, and the classes for whose interfaces one is created. */
    private static final List<String> PROXIED = List.of(
            BOOT + "web.client.RestTemplateCustomizer",
            BOOT + "restclient.RestTemplateCustomizer",
            REST + "DefaultRestClientBuilder",
            REACTIVE + "client.DefaultWebClientBuilder",
            REACTIVE + "BodyInserters$DefaultFormInserter",
            REACTIVE + "BodyInserters$DefaultMultipartInserter");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        Consumer<Class<?>> fields = type -> ReflectionUtils.doWithFields(
                type, hints.reflection()::registerField, each -> !Modifier.isStatic(each.getModifiers()));
        Consumer<Class<?>> methods =
                type -> hints.reflection().registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
        forEachPresent(ClientInternals.EXPECTED.keySet(), loader, fields);
        forEachPresent(READ, loader, fields);
        forEachPresent(INVOKED, loader, methods);
        forEachPresent(PROXIED, loader, type -> {
            Class<?>[] interfaces = type.isInterface() ? new Class<?>[] {type} : type.getInterfaces();
            hints.proxies().registerJdkProxy(interfaces);
            List.of(interfaces).forEach(methods);
        });
    }

    private static void forEachPresent(
            Collection<String> names, @Nullable ClassLoader loader, Consumer<Class<?>> action) {
        for (String each : names) {
            Class<?> type;
            try {
                type = ClassUtils.forName(each, loader);
                var _ = type.getDeclaredFields(); // Spring has adapters for clients that may be absent.
            } catch (ClassNotFoundException | LinkageError absent) {
                continue;
            }
            action.accept(type);
        }
    }
}
