package dev.reknit.spring;

import java.util.List;
import java.util.Set;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/**
 * Guards a {@code RestTemplate}. Applications and load balancers change its interceptors after it is built, so the
 * guard takes its place among them when a request is created.
 */
@SuppressWarnings("removal")
final class GuardedTemplate implements ClientHttpRequestInitializer {
    /** Spring Boot 3 and 4 give these to a {@code TestRestTemplate}, which must see the application as it is. */
    private static final Set<String> OF_TESTS = Set.of(
            "org.springframework.boot.test.web.client.LocalHostUriTemplateHandler",
            "org.springframework.boot.test.http.server.LazyUriBuilderFactory");

    private final RestTemplate template;

    private GuardedTemplate(RestTemplate template) {
        this.template = template;
    }

    static void guard(Object client) {
        RestTemplate template = (RestTemplate) client;
        template.setRequestFactory(GuardedRequestFactory.of(factory(template)));
        if (!wasGuarded(template)) {
            template.getClientHttpRequestInitializers().add(new GuardedTemplate(template));
        }
    }

    /** Returns whether a template has been guarded, even if its request factory has been replaced since. */
    static boolean wasGuarded(Object template) {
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

    /** Every request takes this lock before it reads the interceptors, so none sees them change. */
    @Override
    public synchronized void initialize(ClientHttpRequest request) {
        List<ClientHttpRequestInterceptor> interceptors = template.getInterceptors();
        if (!(factory(template) instanceof GuardedRequestFactory guarded)
                || OF_TESTS.contains(template.getUriTemplateHandler().getClass().getName())) {
            request.getAttributes().put(HttpCall.ATTEMPT, false);
        } else if (!interceptors.isEmpty() && !guarded.equals(interceptors.get(0))) {
            guarded.precede(interceptors);
        }
    }
}
