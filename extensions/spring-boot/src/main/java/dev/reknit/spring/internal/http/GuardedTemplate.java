package dev.reknit.spring.internal.http;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInitializer;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.web.client.RestTemplate;

/**
 * Guards a {@code RestTemplate}. Applications and load balancers change its interceptors after it is built, so the
 * guard takes its place among them when a request is created.
 */
@SuppressWarnings("removal")
public final class GuardedTemplate implements ClientHttpRequestInitializer {
    /** Spring Boot 3 and 4 give these to a {@code TestRestTemplate}, which must see the application as it is. */
    private static final Set<String> OF_TESTS = Set.of(
            "org.springframework.boot.test.web.client.LocalHostUriTemplateHandler",
            "org.springframework.boot.test.http.server.LazyUriBuilderFactory");

    private final RestTemplate template;

    /** A view of the interceptors when the guard was last the first of them, which a change of their number ends. */
    @GuardedBy("this")
    private List<ClientHttpRequestInterceptor> view = List.of();

    @GuardedBy("this")
    private @Nullable Head head;

    /**
     * The guard's entry among the interceptors. The application takes it for its own first one, and may wrap it or put
     * it back later. Once it is overwritten, it therefore stands for the interceptor that was removed with it.
     */
    static final class Head implements ClientHttpRequestInterceptor {
        private volatile ClientHttpRequestInterceptor target;

        private Head(GuardedRequestFactory guard) {
            target = guard;
        }

        @Override
        public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
                throws IOException {
            return target.intercept(request, body, execution);
        }
    }

    private GuardedTemplate(RestTemplate template) {
        this.template = template;
    }

    public static void guard(Object client) {
        RestTemplate template = (RestTemplate) client;
        template.setRequestFactory(GuardedRequestFactory.of(factory(template)));
        if (!wasGuarded(template)) {
            template.getClientHttpRequestInitializers().add(new GuardedTemplate(template));
            ClientReport.built(
                    "RestTemplate",
                    () -> factory(template) instanceof GuardedRequestFactory guarded
                            ? guarded.clientNanos
                            : Long.MAX_VALUE);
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

    /** Every request takes this lock before it reads the interceptors, so none sees them change. */
    @Override
    public synchronized void initialize(ClientHttpRequest request) {
        GuardedRequest.link(request);
        List<ClientHttpRequestInterceptor> interceptors = template.getInterceptors();
        if (!(factory(template) instanceof GuardedRequestFactory guarded)
                || OF_TESTS.contains(template.getUriTemplateHandler().getClass().getName())) {
            request.getAttributes().put(HttpCall.ATTEMPT, false);
        } else if (!interceptors.isEmpty()) {
            if (head != null && hasOverwrittenGuard()) {
                // The application does not know of the guard, and means the first of its own interceptors.
                ClientHttpRequestInterceptor set = interceptors.remove(0);
                head.target = interceptors.set(0, set instanceof Head earlier ? earlier.target : set);
            }
            if (head == null || !head.equals(interceptors.get(0)) || !guarded.equals(head.target)) {
                guarded.precede(interceptors);
                head = new Head(guarded);
                interceptors.set(0, head);
            }
            view = interceptors.subList(0, interceptors.size());
        }
    }

    /** Returns whether the application has called {@code set(0, ...)}, rather than added or removed interceptors. */
    @GuardedBy("this")
    private boolean hasOverwrittenGuard() {
        try {
            return view.size() > 1 && !view.contains(head);
        } catch (ConcurrentModificationException restructured) {
            return false;
        }
    }
}
