package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Classify;
import dev.reknit.Retry;
import dev.reknit.Verdict;
import dev.reknit.runtime.classify.HttpFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClientResponseException;

/** The classifier reads Spring's exceptions by reflection and by message, so each supported version is tested. */
class ClientFailuresTest {
    static class Client {
        private int attempts;

        @Classify(HttpFailures.class)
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
