package dev.reknit.spring.internal.http;

import java.util.Set;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/**
 * Guards a {@code RestTemplate}. Applications and load balancers change its interceptors after it is built, so the
 * guard precedes them in each request, and leaves the template's list alone.
 */
@SuppressWarnings("removal")
public final class GuardedTemplate implements ClientHttpRequestInitializer {
    /** Spring Boot 3 and 4 give these to a {@code TestRestTemplate}, which must see the application as it is. */
    private static final Set<String> OF_TESTS = Set.of(
            "org.springframework.boot.test.web.client.LocalHostUriTemplateHandler",
            "org.springframework.boot.test.http.server.LazyUriBuilderFactory");

    private final RestTemplate template;

    private GuardedTemplate(RestTemplate template) {
        this.template = template;
    }

    public static void guard(Object client) {
        RestTemplate template = (RestTemplate) client;
        ClientHttpRequestFactory factory = factory(template);
        template.setRequestFactory(
                FactoryProxy.guardOf(factory) != null ? factory : FactoryProxy.of(GuardedRequestFactory.of(factory)));
        if (!wasGuarded(template)) {
            template.getClientHttpRequestInitializers().add(new GuardedTemplate(template));
            ClientReport.built("RestTemplate", () -> {
                GuardedRequestFactory guard = FactoryProxy.guardOf(factory(template));
                return guard != null ? guard.clientNanos : Long.MAX_VALUE;
            });
        }
    }

    /** Returns whether a template has been guarded, even if its request factory has been replaced since. */
    public static boolean wasGuarded(Object template) {
        return ((RestTemplate) template)
                .getClientHttpRequestInitializers().stream().anyMatch(GuardedTemplate.class::isInstance);
    }

    private static ClientHttpRequestFactory factory(RestTemplate template) {
        ClientHttpRequestFactory factory = template.getRequestFactory();
        return factory instanceof InterceptingClientHttpRequestFactory intercepting
                        && !template.getInterceptors().isEmpty()
                ? intercepting.getDelegate()
                : factory;
    }

    @Override
    public void initialize(ClientHttpRequest request) {
        GuardedRequest.link(request);
        // A RestClient that is made from the template has this initializer too, but may have another factory.
        GuardedRequestFactory guard = FactoryProxy.guardOf(ClientInternals.read(request, "requestFactory"));
        if (FactoryProxy.guardOf(factory(template)) == null
                || OF_TESTS.contains(template.getUriTemplateHandler().getClass().getName())) {
            request.getAttributes().put(HttpCall.ATTEMPT, false);
        } else if (guard != null) {
            guard.precede(request);
        }
    }
}
