package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.Classify;
import dev.reknit.Retry;
import dev.reknit.Verdict;
import dev.reknit.runtime.classify.HttpFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;
import reactor.core.publisher.Mono;

/** The classifier reads Spring's exceptions by reflection and by message, so each supported version is tested. */
class ClientFailuresTest {
    static class Client {
        private int attempts;

        @Classify(value = HttpFailures.class, connectsOnce = true)
        @Retry(maxRetries = 2, jitter = 0)
        void send(HttpMethod method, IOException failure) {
            attempts++;
            RestClient.builder()
                    .requestFactory((uri, ignored) -> {
                        throw failure;
                    })
                    .build()
                    .method(method)
                    .uri("/stock")
                    .retrieve()
                    .toBodilessEntity();
        }
    }

    static class ReactiveClient {
        @Retry(maxRetries = 1, jitter = 0)
        @Classify(retryIf = "isServerError")
        Mono<String> fetch(Mono<String> request) {
            return request;
        }

        boolean isServerError(WebClientResponseException failure) {
            return failure.getStatusCode().is5xxServerError();
        }

        @Bulkhead(value = 1, waitingTaskQueue = 300)
        Mono<String> queued(Mono<String> request) {
            return request;
        }
    }

    @ParameterizedTest
    @CsvSource({"507, 2", "404, 1"})
    void predicate_selectsAnyServerError(int status, int expected) {
        AtomicInteger requests = new AtomicInteger();
        WebClient web = WebClient.builder()
                .exchangeFunction(request -> Mono.just(ClientResponse.create(HttpStatus.valueOf(status))
                                .build())
                        .doOnNext(response -> requests.incrementAndGet()))
                .build();

        assertThatThrownBy(new ReactiveClient().fetch(web.get().retrieve().bodyToMono(String.class))::block)
                .isInstanceOf(WebClientResponseException.class);

        assertThat(requests).hasValue(expected);
    }

    @Test
    void bulkheadOnAMono_queuesWithoutMaxWait() {
        ReactiveClient client = new ReactiveClient();
        CompletableFuture<String> first = new CompletableFuture<>();
        client.queued(Mono.fromFuture(first)).subscribe();

        CompletableFuture<String> second = client.queued(Mono.just("second")).toFuture();

        assertThat(second).isNotDone();
        first.complete("first");
        assertThat(second).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("second");
    }

    @Test
    void statusExceptions_giveTheirVerdictAndDelay() {
        HttpHeaders headers = new HttpHeaders();
        headers.set("Retry-After", "3");
        HttpFailures failures = new HttpFailures();

        assertThat(failures.classify(
                        HttpClientErrorException.create(HttpStatus.TOO_MANY_REQUESTS, "", headers, new byte[0], null)))
                .isEqualTo(Verdict.NOT_EXECUTED.after(Duration.ofSeconds(3)));
        assertThat(failures.classify(WebClientResponseException.create(507, "", headers, new byte[0], null)))
                .isEqualTo(Verdict.TRANSIENT.after(Duration.ofSeconds(3)));
    }

    @Test
    void wrappedFailure_isRetriedUnlessAPostMayHaveRun() {
        assertThat(attempts(HttpMethod.GET, new SocketException("Connection reset")))
                .isEqualTo(3);
        assertThat(attempts(HttpMethod.POST, new SocketException("Connection reset")))
                .isEqualTo(1);
        assertThat(attempts(HttpMethod.POST, new ConnectException("Connection refused")))
                .isEqualTo(3);
    }

    private static int attempts(HttpMethod method, IOException failure) {
        Client client = new Client();
        assertThatThrownBy(() -> client.send(method, failure)).hasCause(failure);
        return client.attempts;
    }
}
