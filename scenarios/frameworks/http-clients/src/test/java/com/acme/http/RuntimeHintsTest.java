package com.acme.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.proxies;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;

import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.internal.http.GuardedFeignClient;
import java.util.List;
import java.util.Objects;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.core5.function.Resolver;
import org.apache.hc.core5.util.Timeout;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.http.client.HttpComponentsClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.BodyInserters;
import org.springframework.web.reactive.function.client.WebClient;

/** The hints for native images, compared with the classes of real clients. */
class RuntimeHintsTest {
    private final RuntimeHints hints = hintsFor(getClass().getClassLoader());

    private static RuntimeHints hintsFor(ClassLoader loader) {
        RuntimeHints hints = new RuntimeHints();
        AotServices.factories().load(RuntimeHintsRegistrar.class).stream()
                .filter(each -> each.getClass().getName().startsWith("dev.reknit."))
                .forEach(each -> each.registerHints(hints, loader));
        return hints;
    }

    @Test
    void buildersAndForms_haveProxies() {
        for (Object each : List.of(
                ReknitHttp.guard(RestClient.builder()),
                ReknitHttp.guard(WebClient.builder()),
                BodyInserters.fromFormData("a", "b"),
                BodyInserters.fromMultipartData("a", "b"))) {
            assertThat(proxies().forInterfaces(each.getClass().getInterfaces())).accepts(hints);
            assertInvocable(each.getClass().getInterfaces());
        }
    }

    @Test
    void templateBuilder_canBeCustomized() throws Exception {
        String boot4 = "org.springframework.boot.restclient.RestTemplate";
        String prefix = ClassUtils.isPresent(boot4 + "Builder", null)
                ? boot4
                : "org.springframework.boot.web.client.RestTemplate";

        assertThat(proxies().forInterfaces(Class.forName(prefix + "Customizer")))
                .accepts(hints);
        assertInvocable(Class.forName(prefix + "Builder"));
    }

    @Test
    void methodsCalledByName_areInvocable() {
        assertInvocable(
                ReknitHttp.class,
                GuardedFeignClient.capability().getClass(),
                HttpClientBuilder.class,
                HttpUriRequestBase.class,
                Resolver.class,
                Timeout.class);
    }

    @Test
    void internalFields_areAccessible() throws Exception {
        assertAccessible(RestClient.builder(), "requestFactory");
        assertAccessible(
                RestClient.builder()
                        .requestFactory(new SimpleClientHttpRequestFactory())
                        .build(),
                "clientRequestFactory");
        assertAccessible(WebClient.builder(), "connector");
        assertAccessible(WebClient.create(), "filterFunctions");
        assertAccessible(WebClient.create().get(), "this$0");
        HttpComponentsClientHttpRequestFactory apache = new HttpComponentsClientHttpRequestFactory();
        assertAccessible(apache, "readTimeout");
        assertAccessible(apache.getHttpClient(), "execChain");
        apache.destroy();
    }

    @Test
    void absentLibraries_areSkipped() throws Exception {
        try (FilteredClassLoader loader =
                new FilteredClassLoader("org.springframework.web.reactive", "org.apache.hc")) {
            RuntimeHints fewer = hintsFor(loader);

            assertThat(proxies().forInterfaces(RestClient.Builder.class)).accepts(fewer);
            assertThat(proxies().forInterfaces(WebClient.Builder.class)).rejects(fewer);
        }
    }

    private void assertInvocable(Class<?>... types) {
        for (Class<?> each : types) {
            assertThat(reflection().onType(each).withMemberCategory(MemberCategory.INVOKE_PUBLIC_METHODS))
                    .as(each.getName())
                    .accepts(hints);
        }
    }

    @SuppressWarnings({"deprecation", "removal"}) // Spring 6 lacks the successor of onField.
    private void assertAccessible(Object owner, String name) {
        assertThat(reflection().onField(Objects.requireNonNull(ReflectionUtils.findField(owner.getClass(), name))))
                .as(name)
                .accepts(hints);
    }
}
