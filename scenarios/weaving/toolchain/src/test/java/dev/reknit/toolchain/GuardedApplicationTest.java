package dev.reknit.toolchain;

import static dev.reknit.runtime.Guard.policy;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.classify.HttpFailures;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.Context;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms of {@code @Resilient} for a request handler and for a batch, in real time and over HTTP. */
@Tag("integration")
@Timeout(300)
class GuardedApplicationTest {
    private static final int TOMCAT_THREADS = 64;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 1_024);

    GuardedApplicationTest() throws IOException {}

    @AfterEach
    void stop() {
        timer.shutdownNow();
        server.stop(0);
    }

    /** Without a {@code callTimeout}, each hung call would take 11.5 seconds, and together all threads. */
    @Test
    void hungRoute_leavesTomcatThreadsForHealthChecks(@TempDir Path folder) throws Exception {
        server.createContext("/hung", exchange -> {});
        server.createContext("/fine", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        Shop shop = new Shop(guard(
                "handler",
                policy(Resilient.class).with(Resilient::timeout, 2_000).with(Resilient::callTimeout, 4_000)));
        Tomcat tomcat = new Tomcat();
        tomcat.setBaseDir(folder.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.getConnector().setProperty("maxThreads", String.valueOf(TOMCAT_THREADS));
        Context context = tomcat.addContext("", null);
        Tomcat.addServlet(context, "shop", shop).addMapping("/");
        tomcat.start();
        try {
            int port = tomcat.getConnector().getLocalPort();
            List<Future<HttpResponse<Void>>> hung = new ArrayList<>();
            // Each round waits for the last, so that a slow machine lowers the rate instead of causing bursts.
            for (int round = 0; round < 100; round++) {
                hung.add(get(port, "/hung"));
                assertThat(get(port, "/health").get().statusCode()).isEqualTo(200);
                if (round % 4 == 0) {
                    get(port, "/fine").get();
                }
                timer.schedule(() -> {}, 80, MILLISECONDS).get();
            }
            for (Future<HttpResponse<Void>> each : hung) {
                assertThat(each.get().statusCode()).isEqualTo(502);
            }
            assertThat(shop.mostBusy.get()).as("threads in use").isLessThan(TOMCAT_THREADS);
        } finally {
            tomcat.stop();
            tomcat.destroy();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 200})
    void outageOfTwoSeconds_costsABatchNoItem(int workers) throws Exception {
        int items = 1_500;
        Set<String> stored = ConcurrentHashMap.newKeySet();
        AtomicBoolean down = new AtomicBoolean();
        AtomicInteger requests = new AtomicInteger();
        server.createContext("/", exchange -> {
            if (requests.incrementAndGet() == 300) {
                down.set(true);
                var unused = timer.schedule(() -> down.set(false), 2_000, MILLISECONDS);
            }
            boolean up = !down.get();
            if (up) {
                stored.add(exchange.getRequestURI().getPath());
            }
            exchange.sendResponseHeaders(up ? 200 : 503, -1);
            exchange.close();
        });
        server.start();
        Guard guard = guard(
                "batch" + workers,
                policy(Resilient.class).with(Resilient::callTimeout, 120_000).with(Resilient::awaitRecovery, true));
        AtomicInteger next = new AtomicInteger();
        Callable<Integer> worker = () -> {
            int lost = 0;
            for (int item = next.getAndIncrement(); item < items; item = next.getAndIncrement()) {
                lost += status(guard, "/" + item) == 200 ? 0 : 1;
            }
            return lost;
        };
        ExecutorService pool = Executors.newFixedThreadPool(workers);
        try {
            for (Future<Integer> each : pool.invokeAll(Collections.nCopies(workers, worker))) {
                assertThat(each.get()).as("lost items").isZero();
            }
        } finally {
            pool.shutdownNow();
        }
        assertThat(stored).hasSize(items);
        assertThat(requests).hasValueGreaterThan(items);
    }

    private static Guard guard(String name, PolicySettings<Resilient> form) {
        return Guard.of(
                name, form, policy(Classify.class).with(Classify::value, HttpFailures.class), policy(Idempotent.class));
    }

    /** Calls the server, and returns 502 if the call fails. */
    private int status(Guard guard, String path) {
        HttpRequest request = request(server.getAddress().getPort(), path);
        try {
            return guard.call(() -> http.send(request, BodyHandlers.discarding()))
                    .statusCode();
        } catch (Exception failure) {
            return 502;
        }
    }

    private Future<HttpResponse<Void>> get(int port, String path) {
        return http.sendAsync(request(port, path), BodyHandlers.discarding());
    }

    private static HttpRequest request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .build();
    }

    @SuppressWarnings("serial") // It is never serialized.
    private final class Shop extends HttpServlet {
        private final Guard guard;
        private final AtomicInteger busy = new AtomicInteger();
        private final AtomicInteger mostBusy = new AtomicInteger();

        Shop(Guard guard) {
            this.guard = guard;
        }

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) {
            mostBusy.accumulateAndGet(busy.incrementAndGet(), Math::max);
            String path = request.getRequestURI();
            response.setStatus(path.equals("/health") ? 200 : status(guard, path));
            busy.decrementAndGet();
        }
    }
}
