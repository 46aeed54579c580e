package dev.reknit.spring.internal.http;

import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.internal.http.ServerGuard.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.client.reactive.ClientHttpConnector;
import org.springframework.util.ClassUtils;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientRequestException;
import reactor.core.publisher.Mono;

/**
 * Guards a {@code WebClient}. This filter is the first, and makes the attempts. It absorbs the filters that are
 * appended to it, and so sees each request after all of them.
 *
 * <p>It is not in the builder's list, which {@code mutate()} shows. A default request, which every derived client
 * inherits, installs it in the client on first use. Only where that is impossible does it join the list; if the
 * application then puts another filter first, {@link #LAST} sees the requests in its place.
 *
 * @param clientNanos the connector's own read timeout; 0 for none
 * @param later the absorbed filters; null for none
 */
public record GuardedFilter(long clientNanos, @Nullable ExchangeFilterFunction later)
        implements ExchangeFilterFunction {
    private static final ExchangeFilterFunction LAST =
            (request, next) -> observe(request, same -> send(same, same, next));

    private static final String REACTOR = "org.springframework.http.client.reactive.ReactorClientHttpConnector";

    private static final Set<String> LOAD_BALANCERS = Set.of(
            "org.springframework.cloud.client.loadbalancer.reactive.DeferringLoadBalancerExchangeFilterFunction",
            "org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction");

    /** Shows whether this version of Spring allows the installation. A default connector would start threads. */
    private static final WebClient PROBE = WebClient.builder()
            .clientConnector((method, url, callback) -> Mono.empty())
            .exchangeFunction(request -> Mono.empty())
            .build();

    /** Guards a builder that is otherwise complete. */
    public static WebClient.Builder guard(WebClient.Builder builder) {
        Object connector = ClientInternals.read(builder, "connector");
        long clientNanos =
                ClientInternals.inspect(connector instanceof ReleasingConnector own ? own.connector() : connector);
        if (connector instanceof ClientHttpConnector netty
                && netty.getClass().getName().equals(REACTOR)) {
            builder.clientConnector(new ReleasingConnector(netty));
        }
        ClientReport.built("WebClient", () -> clientNanos);
        return ClientInternals.writesFinalFields && install(PROBE.get(), 0)
                ? builder.defaultRequest(request -> install(request, clientNanos))
                : builder.filters(filters -> surround(filters, clientNanos));
    }

    /** Guards the client of a request, and returns whether that was possible. A race only repeats the work. */
    private static boolean install(Object request, long clientNanos) {
        Object client = ClientInternals.read(request, "this$0");
        if (ClientInternals.read(client, "filterFunctions") instanceof GuardedFilter present
                && present.clientNanos >= clientNanos) {
            return true;
        }
        if (!(client instanceof WebClient web)) {
            return false;
        }
        List<ExchangeFilterFunction> filters = new ArrayList<>();
        web.mutate().filters(filters::addAll);
        surround(filters, clientNanos);
        return ClientInternals.write(
                web,
                "filterFunctions",
                filters.stream().reduce(ExchangeFilterFunction::andThen).orElseThrow());
    }

    private static void surround(List<ExchangeFilterFunction> filters, long clientNanos) {
        filters.removeIf(each -> each instanceof GuardedFilter || each == LAST);
        filters.add(0, new GuardedFilter(clientNanos, null));
        filters.add(LAST);
    }

    @Override
    public ExchangeFilterFunction andThen(ExchangeFilterFunction after) {
        ExchangeFilterFunction added = after;
        if (after == LAST) {
            added = GuardedFilter::observe;
        } else if (isLoadBalancer(after)) {
            added = (request, next) -> after.filter(FirstRequest.withService(request), selected -> {
                if (request.attributes().get(HttpCall.ATTEMPT) instanceof GuardedExchange.Pass pass) {
                    pass.hasUsedTurn = true;
                }
                return next.exchange(selected);
            });
        }
        return new GuardedFilter(clientNanos, later == null ? added : later.andThen(added));
    }

    private static boolean isLoadBalancer(ExchangeFilterFunction filter) {
        return LOAD_BALANCERS.contains(filter.getClass().getName())
                || Stream.of(ClassUtils.getAllInterfaces(filter))
                        .anyMatch(each -> LOAD_BALANCERS.contains(each.getName()));
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        ExchangeFilterFunction filters = later;
        ExchangeFunction rest = filters == null
                ? next
                : original -> filters.filter(original, filtered -> send(original, filtered, next));
        return Mono.deferContextual(context -> {
            Object declared = request.attributes().get(ReknitHttp.IDEMPOTENT);
            HttpCall call = HttpServers.call(
                    request.method().name(), request.url().toString(), declared, Payload.SMALL, clientNanos);
            return call == null ? rest.exchange(request) : new GuardedExchange(call, request, rest, context).start();
        });
    }

    private static Mono<ClientResponse> send(ClientRequest original, ClientRequest filtered, ExchangeFunction next) {
        return original.attributes().get(HttpCall.ATTEMPT) instanceof GuardedExchange.Pass pass
                ? pass.send(filtered, next)
                : next.exchange(filtered);
    }

    /**
     * Records the outcome of the caller's request, and ends its body if that falls silent. A request that a filter has
     * created lacks the attribute: its failure does not show whether the caller's request was executed.
     */
    private static Mono<ClientResponse> observe(ClientRequest request, ExchangeFunction next) {
        if (!(request.attributes().get(HttpCall.ATTEMPT) instanceof GuardedExchange.Pass pass)) {
            return next.exchange(request);
        }
        HttpCall.Attempt attempt = pass.attempt;
        return next.exchange(request)
                .map(response -> watched(response, attempt.call()))
                .doOnNext(attempt::observed)
                .doOnError(WebClientRequestException.class, failure -> {
                    // An invalid header or URL is not the server's fault, and the message quotes it.
                    if (!(failure.getCause() instanceof IllegalArgumentException)) {
                        attempt.observed(failure);
                    }
                });
    }

    private static ClientResponse watched(ClientResponse response, HttpCall call) {
        long nanos = call.silenceNanos(response.headers().asHttpHeaders().getFirst(HttpHeaders.CONTENT_TYPE));
        return nanos == 0
                ? response
                : response.mutate()
                        .body(body -> PublisherWatch.download(body, call, nanos))
                        .build();
    }
}
