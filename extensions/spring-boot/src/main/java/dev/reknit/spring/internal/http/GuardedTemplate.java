package dev.reknit.spring.internal.http;

import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestTemplate;

/**
 * Guards a {@code RestTemplate}. Applications and load balancers change its interceptors after it is built, so the
 * guard precedes them in a view of the template's list, which only its request factory has.
 */
@SuppressWarnings("removal")
public final class GuardedTemplate implements ClientHttpRequestInitializer {
    /** Spring Boot 3 and 4 give these to a {@code TestRestTemplate}, which must see the application as it is. */
    private static final Set<String> OF_TESTS = Set.of(
            "org.springframework.boot.test.web.client.LocalHostUriTemplateHandler",
            "org.springframework.boot.test.http.server.LazyUriBuilderFactory");

    private static final boolean CAN_BUFFER = ClassUtils.hasMethod(RestTemplate.class, "getBufferingPredicate");

    private final RestTemplate template;

    /** Whether the interceptors have run. A {@code RestClient} that copies them then is guarded with any factory. */
    private final boolean hasIntercepted;

    private GuardedTemplate(RestTemplate template, boolean hasIntercepted) {
        this.template = template;
        this.hasIntercepted = hasIntercepted;
    }

    public static void guard(Object client) {
        RestTemplate template = (RestTemplate) client;
        GuardedRequestFactory guarded = GuardedRequestFactory.of(factory(template));
        template.setRequestFactory(guarded);
        installView(template, guarded);
        if (!wasGuarded(template)) {
            template.getClientHttpRequestInitializers().add(new GuardedTemplate(template, false));
            ClientReport.built(
                    "RestTemplate",
                    () -> factory(template) instanceof GuardedRequestFactory guard
                            ? guard.clientNanos
                            : Long.MAX_VALUE);
        }
    }

    /** Fills the template's cache of its intercepting factory, and returns the interceptors of that factory. */
    private static List<?> installView(RestTemplate template, GuardedRequestFactory guarded) {
        List<ClientHttpRequestInterceptor> view = new AbstractList<>() {
            @Override
            public ClientHttpRequestInterceptor get(int index) {
                return index == 0 ? guarded : template.getInterceptors().get(index - 1);
            }

            @Override
            public int size() {
                return template.getInterceptors().size() + 1;
            }
        };
        ClientHttpRequestFactory intercepting = CAN_BUFFER
                ? new InterceptingClientHttpRequestFactory(guarded, view, (uri, method) -> {
                    var buffers = template.getBufferingPredicate();
                    return buffers != null && buffers.test(uri, method);
                })
                : new InterceptingClientHttpRequestFactory(guarded, view);
        ClientInternals.write(template, "interceptingRequestFactory", intercepting);
        return view;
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
        if (!(factory(template) instanceof GuardedRequestFactory guarded)
                || OF_TESTS.contains(template.getUriTemplateHandler().getClass().getName())) {
            request.getAttributes().put(HttpCall.ATTEMPT, false);
            return;
        }
        if (ClientInternals.read(request, "interceptors") == template.getInterceptors()) {
            // Setting the guarded factory once more has emptied the cache. This request already has the template's own
            // list, in a final field. Java 26 warns of the write, but a change of that list would reach other requests.
            ClientInternals.write(request, "interceptors", installView(template, guarded));
        } else if (hasIntercepted || ClientInternals.read(request, "requestFactory") instanceof GuardedRequestFactory) {
            GuardedRequestFactory.precede(request); // A RestClient inherits the initializers of its template.
        }
        if (!hasIntercepted && !template.getInterceptors().isEmpty()) {
            Collections.replaceAll(
                    template.getClientHttpRequestInitializers(), this, new GuardedTemplate(template, true));
        }
    }
}
