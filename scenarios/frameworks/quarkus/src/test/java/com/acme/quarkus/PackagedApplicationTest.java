package com.acme.quarkus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.reknit.launcher.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the packaged application against a service that fails each customer's first request, and ignores the second. */
class PackagedApplicationTest {
    private static final Pattern LISTENING = Pattern.compile("Listening on: (http://127\\.0\\.0\\.1:\\d+)");
    private static final Map<String, Integer> REQUESTS = new ConcurrentHashMap<>();

    private static HttpServer service;
    private static Process application;
    private static String address;

    @BeforeAll
    static void start() throws IOException {
        service = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        service.createContext("/price", PackagedApplicationTest::answer);
        service.start();
        application = ChildJvm.java()
                .options("-Dprices.url=http://127.0.0.1:" + service.getAddress().getPort())
                .command(List.of("-jar", "target/quarkus-app/quarkus-run.jar"))
                .redirectErrorStream(true)
                .start();
        BufferedReader log = application.inputReader(UTF_8);
        while (address == null) {
            String line = log.readLine();
            assertThat(line).as("the log of a running application").isNotNull();
            System.out.println(line);
            Matcher listening = LISTENING.matcher(line);
            address = listening.find() ? listening.group(1) : null;
        }
        new Thread(() -> log.lines().forEach(System.out::println)).start();
    }

    @AfterAll
    static void stop() {
        application.toHandle().destroy();
        application.onExit().join();
        service.stop(0);
    }

    private static void answer(HttpExchange exchange) throws IOException {
        String customer = exchange.getRequestURI().getQuery().substring("customer=".length());
        int request = REQUESTS.merge(customer, 1, Integer::sum);
        if (request != 2) {
            byte[] body = ("995 for " + customer).getBytes(UTF_8);
            exchange.sendResponseHeaders(request == 1 ? 503 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"uni, ann, event loop", "multi, bob, event loop", "blocking, eve, other thread"})
    void clientFailsAndHangs_theLastAttemptReadsTheRequestScope(String endpoint, String customer, String thread)
            throws IOException {
        try (InputStream body =
                URI.create(address + "/" + customer + "/" + endpoint).toURL().openStream()) {
            assertThat(body).hasContent("995 for " + customer + ", " + thread);
        }
        assertThat(REQUESTS.get(customer)).isGreaterThanOrEqualTo(3);
        assertThat(REQUESTS).doesNotContainKey("nobody");
    }
}
