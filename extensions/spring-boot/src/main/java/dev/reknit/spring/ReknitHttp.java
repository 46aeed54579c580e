package dev.reknit.spring;

import dev.reknit.spring.internal.advice.AdviceChain;
import dev.reknit.spring.internal.http.ClientInternals;
import dev.reknit.spring.internal.http.GuardedBuilder;
import dev.reknit.spring.internal.http.GuardedTemplate;

/**
 * Guards the requests of an HTTP client that the application builds itself, as {@code reknit.http.mode} does for
 * those that Spring Boot builds.
 *
 * <pre>{@code
 * RestClient stock = ReknitHttp.guard(RestClient.builder()).baseUrl("http://stock:8080").build();
 *
 * stock.post().uri("/search").attribute(ReknitHttp.IDEMPOTENT, true).body(query).retrieve().body(Hits.class);
 * }</pre>
 *
 * <p>Each server has a {@link dev.reknit.preset.Resilient} guard, which belongs to this class and is named after the
 * server. Events and meters show it as {@code ReknitHttp.stock:8080}.
 */
public final class ReknitHttp {
    /**
     * The request attribute that declares whether executing a request twice is safe. Its value is a {@code Boolean},
     * and takes precedence over the HTTP method and the settings. A PUT or DELETE needs it to be retried after a
     * timeout, since the server may then execute the first attempt after a later request.
     */
    public static final String IDEMPOTENT = "dev.reknit.spring.ReknitHttp.idempotent";

    private ReknitHttp() {}

    /**
     * Guards a client with the settings under {@code reknit.http}, whatever {@code reknit.http.enabled} is. A client
     * that is already guarded stays guarded once.
     *
     * @param client a {@code RestClient.Builder}, a {@code WebClient.Builder} or a {@code RestTemplate}
     * @return the builder to continue with, or the same {@code RestTemplate}
     * @throws IllegalArgumentException if the argument has another type
     */
    @SuppressWarnings("unchecked") // The result has the interface of a builder, or is the argument.
    public static <C> C guard(C client) {
        Object guarded = GuardedBuilder.of(client);
        if (guarded == null && AdviceChain.is(client, ClientInternals.REST_TEMPLATE)) {
            GuardedTemplate.guard(client);
            return client;
        }
        if (guarded == null) {
            throw new IllegalArgumentException(
                    "ReknitHttp.guard cannot guard a " + client.getClass().getName()
                            + "; allowed: RestClient.builder(), WebClient.builder(), a RestTemplate");
        }
        return (C) guarded;
    }
}
