package com.acme.http;

import static com.acme.http.ScriptedServer.reply;
import static com.acme.http.ScriptedServer.work;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** What the lenient mode does when servers fail, with its default settings. */
@Tag("integration")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LenientIncidentsTest {
    private static final boolean SLOW = Boolean.getBoolean("reknit.slow");
    private static ConfigurableApplicationContext context;

    private final Client client = Client.all(context).get(0);

    @BeforeAll
    static void start() {
        context = Application.start(Application.class, "jdk", "reknit.http.mode=lenient");
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @Test
    void aThirdOfTheRequestsFails_nearlyAllCallsAreAnswered() {
        List<Client> clients = Client.all(context);
        AtomicInteger answered = new AtomicInteger();
        try (StubServer server = new StubServer()) {
            Client.together(
                    Stream.of(clients, clients, clients, clients)
                            .flatMap(List::stream)
                            .toList(),
                    each -> {
                        for (int i = 0; i < 20; i++) {
                            answered.addAndGet(catchThrowable(() -> each.get(server.url("/lossy"))) == null ? 1 : 0);
                        }
                    });
        }
        System.out.println("answered of 320: " + answered);
        assertThat(answered).hasValueGreaterThanOrEqualTo(304);
    }

    @Test
    void serverIsDead_getsFewRetries_whichResumeWithItsAnswers() throws Exception {
        try (ScriptedServer server = new ScriptedServer(
                (exchange, number) -> reply(exchange, number == 125 || number == 127 ? 200 : 503, "ok"))) {
            assertThat(load(100, SLOW ? 600 : 1, () -> client.get(server.url())))
                    .isZero();
            assertThat(server.requests()).isEqualTo(124);

            assertThat(client.get(server.url())).isEqualTo("ok");
            assertThat(client.get(server.url())).isEqualTo("ok");
        }
    }

    /** Each retry hangs, so the callers that retry hold their threads until the end. */
    @Test
    void serverIsDead_tomcatKeepsThreadsForItsHealthCheck(@TempDir Path folder) throws Exception {
        int calls = SLOW ? 6_000 : 100;
        Set<String> seen = ConcurrentHashMap.newKeySet();
        CountDownLatch firstAttempts = new CountDownLatch(calls);
        CountDownLatch checked = new CountDownLatch(1);
        Tomcat tomcat = new Tomcat();
        try (ScriptedServer dead = new ScriptedServer((exchange, number) -> {
            if (seen.add(exchange.getRequestURI().getQuery())) {
                firstAttempts.countDown();
            } else {
                checked.await();
            }
            reply(exchange, 503, "down");
        })) {
            String url = serve(tomcat, folder, query -> {
                var unused = catchThrowable(() -> client.get(dead.url() + "?" + query));
            });
            Client user = Client.of(
                    "user",
                    RestClient.builder()
                            .requestFactory(new JdkClientHttpRequestFactory())
                            .build());
            AtomicInteger ids = new AtomicInteger();
            FutureTask<Integer> load =
                    new FutureTask<>(() -> load(calls, 10, () -> user.get(url + "?" + ids.incrementAndGet())));
            new Thread(load).start();

            do {
                assertThat(user.get(url)).isEqualTo("up");
            } while (!firstAttempts.await(200, TimeUnit.MILLISECONDS));
            checked.countDown();

            assertThat(load.get()).isEqualTo(calls);
            assertThat(dead.requests()).isEqualTo(calls + 24);
        } finally {
            tomcat.stop();
            tomcat.destroy();
        }
    }

    /** Starts a Tomcat of 30 threads, for which a request without a query is a health check. */
    @SuppressWarnings("serial")
    private static String serve(Tomcat tomcat, Path folder, Consumer<String> handler) throws Exception {
        tomcat.setBaseDir(folder.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.getConnector().setProperty("maxThreads", "30");
        Tomcat.addServlet(tomcat.addContext("", null), "shop", new HttpServlet() {
                    @Override
                    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
                        Optional.ofNullable(request.getQueryString()).ifPresent(handler);
                        response.getWriter().write("up");
                    }
                })
                .addMapping("/");
        tomcat.start();
        return "http://127.0.0.1:" + tomcat.getConnector().getLocalPort() + "/";
    }

    @Test
    void allRequestsTimeOut_oneIsRetried() throws Exception {
        AtomicInteger attempts = new AtomicInteger();
        Client impatient = impatient(
                context.getBean(RestClient.Builder.class).requestInterceptor((request, body, next) -> {
                    attempts.incrementAndGet();
                    return next.execute(request, body);
                }),
                100);
        try (StubServer server = new StubServer()) {
            assertThat(load(20, 1, () -> impatient.get(server.url("/hang")))).isZero();
        }
        assertThat(attempts).hasValue(21);
    }

    /** The server can answer 40 requests a second. It gets 29, then 100 for two seconds, and then 29 again. */
    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void overload_answersNearlyAsManyAsWithoutTheGuard() throws Exception {
        List<Integer> answered = new ArrayList<>();
        for (RestClient.Builder each : List.of(RestClient.builder(), context.getBean(RestClient.Builder.class))) {
            Client impatient = impatient(each, 1_000);
            Semaphore workers = new Semaphore(8, true);
            try (ScriptedServer server = new ScriptedServer((exchange, number) -> {
                workers.acquire();
                work(200);
                workers.release();
                reply(exchange, 200, "ok");
            })) {
                Callable<String> call = () -> impatient.get(server.url());
                answered.add(load(200, 35, call) + load(200, 10, call) + load(600, 35, call));
            }
        }
        System.out.println("answered of 1,000, without and with the guard: " + answered);
        assertThat(answered.get(0)).isLessThan(900);
        assertThat(answered.get(1)).isGreaterThan(answered.get(0) - 50);
    }

    private static Client impatient(RestClient.Builder builder, int millis) {
        JdkClientHttpRequestFactory factory = new JdkClientHttpRequestFactory();
        factory.setReadTimeout(millis);
        return Client.of("rest", builder.requestFactory(factory).build());
    }

    /** Starts calls at a fixed rate, and returns how many are answered. */
    private static int load(int calls, long gapMillis, Callable<String> call) {
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            return Flux.interval(Duration.ofMillis(gapMillis))
                    .take(calls, false)
                    .flatMap(
                            any -> Mono.fromCallable(call)
                                    .subscribeOn(Schedulers.fromExecutor(threads))
                                    .onErrorComplete(),
                            Integer.MAX_VALUE)
                    .count()
                    .block()
                    .intValue();
        } finally {
            threads.shutdown();
        }
    }
}
