package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.runtime.Reknit;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

/** An operator changes a running application through the endpoint {@code reknit}, whose access is unrestricted. */
@Tag("integration")
@SpringBootTest(
        classes = ActuatorOperationsTest.Application.class,
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "spring.config.name=shop",
            "management.endpoint.reknit.access=unrestricted",
            "management.prometheus.metrics.export.enabled=true"
        })
@DirtiesContext
class ActuatorOperationsTest {
    private static final String JSON = "application/json";

    private final HttpClient client = HttpClient.newHttpClient();

    @LocalServerPort
    int port;

    @EnableAutoConfiguration
    @Import({Prices.class, Visits.class})
    static class Application {}

    static class Prices {
        @CircuitBreaker(name = "supplier")
        @Fallback(fallbackMethod = "listPrice")
        int price() {
            return 450;
        }

        int listPrice() {
            return 500;
        }
    }

    @Checkpointed
    static class Visits {
        private int count;

        @Journaled
        int next() {
            return ++count;
        }
    }

    @Test
    void breakerIsForcedOpen_fallbackAnswers_andTheApplicationIsUp(@Autowired Prices prices) throws Exception {
        String breaker = "reknit/breakers/supplier";
        String open = "{\"state\":\"FORCED_OPEN\"}";
        assertThat(post(breaker, "text/plain", open).statusCode())
                .as("what a form of another site can send")
                .isEqualTo(415);
        HttpResponse<String> unknown = post(breaker, JSON, "{\"state\":\"AJAR\"}");
        assertThat(unknown.statusCode()).isEqualTo(400);
        assertThat(unknown.body()).contains("allowed are FORCED_OPEN");
        assertThat(prices.price()).isEqualTo(450);

        post(breaker, JSON, open);

        assertThat(prices.price()).isEqualTo(500);
        assertThat(get("health")).contains("\"openBreakers\":[\"supplier\"]").doesNotContain("DOWN");
    }

    @Test
    void checkpointIsRequested_itIsWritten(@Autowired Visits visits) throws Exception {
        visits.next();
        assertThat(Reknit.view().stores().get(0).unsaved()).isOne();

        assertThat(post("reknit/stores/default", JSON, "{\"action\":\"checkpoint\"}")
                        .body())
                .isEqualTo("{\"objects\":1}");

        assertThat(Reknit.view().stores().get(0).unsaved()).isZero();
        assertThat(get("prometheus")).contains("ft_store_objects{store=\"default\",team=\"shop\"}");
    }

    private String get(String path) throws Exception {
        return client.send(request(path).build(), BodyHandlers.ofString()).body();
    }

    private HttpResponse<String> post(String path, String type, String body) throws Exception {
        return client.send(
                request(path)
                        .header("Content-Type", type)
                        .POST(BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/" + path));
    }
}
