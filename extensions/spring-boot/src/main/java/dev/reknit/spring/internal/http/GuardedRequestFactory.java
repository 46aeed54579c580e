package dev.reknit.spring.internal.http;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.internal.http.ServerGuard.Payload;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.AbstractClientHttpRequestFactoryWrapper;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.observation.ClientRequestObservationContext;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;

/**
 * Guards a blocking client. Spring buffers all request bodies of a client that has an interceptor, so the factory
 * guards a client without one. If there are interceptors, this object also precedes them in each request, and makes
 * the attempts from there; as the factory, it then only ends hangs and records the outcomes.
 */
public final class GuardedRequestFactory extends AbstractClientHttpRequestFactoryWrapper
        implements ClientHttpRequestInterceptor {
    private static final String OF_MOCK_SERVER =
            "org.springframework.test.web.client.MockRestServiceServer$MockClientHttpRequestFactory";

    private static final String URI_TEMPLATE = RestClient.class.getName() + ".uriTemplate";

    final long clientNanos;
    private final boolean mocked;

    private GuardedRequestFactory(ClientHttpRequestFactory factory) {
        super(factory);
        ClientHttpRequestFactory client = factory;
        while (client instanceof AbstractClientHttpRequestFactoryWrapper wrapper) {
            client = wrapper.getDelegate();
        }
        clientNanos = ClientInternals.inspect(client);
        mocked = client.getClass().getName().equals(OF_MOCK_SERVER);
    }

    static GuardedRequestFactory of(ClientHttpRequestFactory factory) {
        return factory instanceof GuardedRequestFactory guarded ? guarded : new GuardedRequestFactory(factory);
    }

    /** Guards a builder that is otherwise complete. */
    public static RestClient.Builder guard(RestClient.Builder builder) {
        Object factory = ClientInternals.read(builder, "requestFactory");
        GuardedRequestFactory guarded = of((ClientHttpRequestFactory) Objects.requireNonNull(
                factory != null ? factory : ClientInternals.read(builder.build(), "clientRequestFactory"),
                "this version of RestClient cannot be guarded; upgrade Reknit, or set reknit.http.enabled=false"));
        boolean intercepts = ClientInternals.read(builder, "interceptors") != null;
        ClientReport.built("RestClient", () -> guarded.clientNanos);
        return builder.requestFactory(guarded)
                .requestInitializer(intercepts ? GuardedRequestFactory::precede : GuardedRequest::link);
    }

    /**
     * Puts a guard first among the interceptors of a {@code RestClient}, whose {@code mutate()} shows an older copy of
     * them. Every request takes the lock before it reads the list, so none sees it change.
     */
    @SuppressWarnings("unchecked") // The list holds interceptors.
    static void precede(ClientHttpRequest request) {
        if (ClientInternals.read(request, "interceptors") instanceof ArrayList<?> interceptors) {
            synchronized (interceptors) {
                if ((interceptors.isEmpty() || !(interceptors.get(0) instanceof GuardedRequestFactory))
                        && ClientInternals.read(request, "requestFactory")
                                instanceof ClientHttpRequestFactory factory) {
                    ((List<Object>) interceptors).add(0, of(factory));
                }
            }
        }
    }

    @Override
    protected ClientHttpRequest createRequest(URI uri, HttpMethod method, ClientHttpRequestFactory factory) {
        return new GuardedRequest(this, uri, method);
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        Payload payload = body.length > ServerGuard.MAX_SMALL_BYTES ? Payload.LARGE : Payload.SMALL;
        HttpCall call = request.getAttributes().containsKey(HttpCall.ATTEMPT) ? null : call(request, payload);
        if (call == null) {
            request.getAttributes().putIfAbsent(HttpCall.ATTEMPT, false);
            return execution.execute(request, body);
        }
        ClientHttpRequestExecution rest = repeatable(execution);
        Map<String, List<String>> headers = copy(request.getHeaders());
        return make(call, request, attempt -> {
            if (request.getAttributes().put(HttpCall.ATTEMPT, attempt) != null) {
                // The interceptors would otherwise add their headers once more.
                request.getHeaders().clear();
                headers.forEach(request.getHeaders()::addAll);
            }
            return rest.execute(request, body);
        });
    }

    /** Returns an execution that passes all later interceptors each time. That of Spring 6 does so only once. */
    private static ClientHttpRequestExecution repeatable(ClientHttpRequestExecution execution) {
        List<ClientHttpRequestInterceptor> later = new ArrayList<>();
        if (ClientInternals.read(execution, "iterator") instanceof Iterator<?> remaining) {
            remaining.forEachRemaining(each -> later.add(0, (ClientHttpRequestInterceptor) each));
        }
        ClientHttpRequestExecution chain = execution;
        for (ClientHttpRequestInterceptor each : later) {
            ClientHttpRequestExecution inner = chain;
            chain = (request, body) -> each.intercept(request, body, inner);
        }
        return chain;
    }

    /** Copies headers by methods that Spring 6 and 7 have in common. */
    static Map<String, List<String>> copy(HttpHeaders headers) {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        headers.forEach((name, values) -> copy.put(name, new ArrayList<>(values)));
        return copy;
    }

    @Nullable
    HttpCall call(HttpRequest request, Payload payload) {
        if (mocked && Environment.current().equals(Environment.system())) {
            return null; // The test was not written for Reknit, and a retry would be an unexpected request.
        }
        Object declared = request.getAttributes().get(ReknitHttp.IDEMPOTENT);
        return HttpServers.call(
                request.getMethod().name(), request.getURI().toString(), declared, payload, clientNanos);
    }

    /** A {@code RestTemplate} passes the template only to its observation, which is current in every registry. */
    private static String uriTemplate(HttpRequest request) {
        Observation current = ObservationRegistry.create().getCurrentObservation();
        return HttpCall.templatePath(
                current != null
                                && current.getContext() instanceof ClientRequestObservationContext context
                                && context.getCarrier() != null
                                && context.getCarrier().getURI().equals(request.getURI())
                        ? context.getUriTemplate()
                        : request.getAttributes().get(URI_TEMPLATE));
    }

    static ClientHttpResponse make(HttpCall call, HttpRequest request, HttpCall.Sender<ClientHttpResponse> sender)
            throws IOException {
        return call.make(
                sender,
                SavedResponse::of,
                () -> uriTemplate(request),
                cause -> (ResourceAccessException) new ResourceAccessException("I/O error on " + call.method
                                + " request for \"" + call.server + "\": " + cause.getMessage())
                        .initCause(cause));
    }
}
