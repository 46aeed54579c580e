package dev.reknit.scenarios.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.json.Json;

/** Pages through a million objects with a heap of 512 MB. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Timeout(3600)
class LargeStoreTest {
    private static final int FIRST = 1_000_000;
    private static final int END = 2_000_000;

    private final HttpClient client = HttpClient.newBuilder()
            .cookieHandler(new CookieManager())
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();
    private URI root;

    @Checkpointed(name = "Counter")
    static class Counter {
        @Key
        private final String key;

        private int count;

        Counter(String key) {
            this.key = key;
        }

        @Journaled(durability = Durability.ASYNC)
        void add(int amount) {
            count += amount;
        }

        /** Creates the objects in a range of keys, and runs until it is killed. */
        public static void main(String[] range) throws IOException {
            for (int i = Integer.parseInt(range[0]); i < Integer.parseInt(range[1]); i++) {
                Checkpoints.get(Counter.class, "" + i, Counter::new).add(i);
            }
            Checkpoints.checkpoint(Checkpoints.get(Counter.class, range[0], Counter::new));
            System.out.println("durable");
            System.in.read();
        }
    }

    @Test
    void everyObject_isListedOnceAndCanBeFound(@TempDir Path folder) throws Exception {
        try (Jvm writer = Jvm.start(folder, Counter.class.getName(), "" + FIRST, "" + END)) {
            writer.readLine();
        }
        try (Jvm console = Jvm.console(folder, "reknit-store")) {
            root = send(URI.create(console.readLine())).uri();
            int expected = FIRST;
            for (Map<?, ?> next = Map.of("key", ""); next != null; ) {
                Map<?, ?> page = get("objects?fromName=Counter&fromKey=" + next.get("key"));
                for (Object each : (List<?>) page.get("objects")) {
                    assertThat(((Map<?, ?>) each).get("key")).isEqualTo("" + expected++);
                }
                next = (Map<?, ?>) page.get("next");
            }
            assertThat(expected).isEqualTo(END);
            assertThat((List<?>) get("objects?prefix=100012").get("objects")).hasSize(10);
            for (int key : List.of(FIRST + 1, END - 1)) {
                String object = "?name=Counter&key=" + key;
                assertThat(get("state" + object).toString()).contains("label=count, value=" + key);
                assertThat(get("history" + object).get("older")).isNull();
                assertThat(get("difference" + object).toString()).containsAnyOf("after=" + key, "No earlier state");
            }
            Browser.eventually(
                    () -> assertThat(get("status").get("verification")).isNotNull());
            assertThat((List<?>) get("status").get("problems")).isEmpty();
        }
    }

    private Map<?, ?> get(String endpoint) throws Exception {
        return new Json().toType(send(root.resolve("api/" + endpoint)).body(), Json.MAP_TYPE);
    }

    private HttpResponse<String> send(URI address) throws Exception {
        var response = client.send(HttpRequest.newBuilder(address).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response;
    }
}
