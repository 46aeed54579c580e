package dev.reknit.samples.booking;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Thirty customers compete for ten seats, and send each request twice at once. Meanwhile, the service is killed with
 * unanswered charges, and the first provider fails. With {@code -Pslow}, it is also killed with unanswered refunds.
 *
 * <p>The providers hold each fault open until the test ends it, so no step depends on the machine's speed. The buyer of
 * a seat does, and the assertions hold for any of its three customers.
 */
@Tag("integration")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class DoubledRequestsTest {
    private static final int SEATS = 10;
    private static final int CUSTOMERS = 3 * SEATS;
    private static final Duration LONG = Duration.ofMinutes(5);

    private final FakeProvider first = new FakeProvider(0);
    private final FakeProvider second = new FakeProvider(0);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ExecutorService clients = Executors.newCachedThreadPool();

    /** The answers to the two copies of each customer's last request. */
    private final List<List<Future<String>>> answers = new ArrayList<>();

    private final List<Instance> launched = new ArrayList<>();
    private final Map<Integer, Instance> running = new ConcurrentHashMap<>();
    private final Map<Integer, String> urls = new ConcurrentHashMap<>();

    @TempDir
    Path folder;

    private PostgresDatabase database;
    private int instances;
    private Map<String, String> variables = Map.of();

    DoubledRequestsTest() throws IOException {}

    @Test
    void oneInstanceWithAFolder_sellsAndChargesOnce() throws Exception {
        instances = 1;
        bookBesideFaults();
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void twoInstancesWithASharedStore_sellAndChargeOnce() throws Exception {
        database = new PostgresDatabase();
        instances = 2;
        variables = Map.of("SPRING_PROFILES_ACTIVE", "shared", "DB", database.url());
        bookBesideFaults();
    }

    private void bookBesideFaults() throws Exception {
        start(IntStream.range(0, instances).toArray());
        sendCustomersUpTo(10);
        awaitAnswers(0, 10);

        // The cards are charged, and the service does not know it. A failover would charge them again.
        loseAnswers(path -> path.startsWith("/charges/"));
        sendCustomersUpTo(20);
        await(() -> IntStream.range(10, 20).allMatch(each -> ledgers().contains("charged " + card(each))));
        kill(0);
        first.setDown(true);
        loseAnswers(path -> false);
        start(0);

        if (Boolean.getBoolean("reknit.slow")) {
            loseAnswers(path -> path.startsWith("/refunds/"));
            sendCustomersUpTo(CUSTOMERS);
            await(() -> second.ledger().stream().anyMatch(each -> each.startsWith("refunded 402")));
            kill(instances - 1);
            loseAnswers(path -> false);
            start(instances - 1);
        } else {
            sendCustomersUpTo(CUSTOMERS);
        }
        awaitAnswers(20, CUSTOMERS);
        first.setDown(false);
        awaitAnswers(10, 20);

        assertEachSeatHasOneBuyerWhoAlonePays();
    }

    private void assertEachSeatHasOneBuyerWhoAlonePays() throws Exception {
        List<String> expected = new ArrayList<>();
        List<String> sold = new ArrayList<>();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            String answer = answers.get(customer).get(0).get();
            assertThat(answer).isIn("booked", seat(customer) + " is taken");
            assertThat(answers.get(customer).get(1).get()).as("the other copy").isEqualTo(answer);
            assertThat(book(customer, 0)).as("a late repetition").isEqualTo(answer);
            if (hasABadCard(customer)) {
                expected.add("declined 5" + card(customer));
            }
            expected.add("charged " + card(customer));
            if (answer.equals("booked")) {
                sold.add(seat(customer));
                for (int instance = 0; instance < instances; instance++) {
                    assertThat(request(instance, "GET", "/seats/" + seat(customer)))
                            .isEqualTo("sold to c" + customer);
                }
            } else {
                expected.add("refunded " + card(customer));
            }
        }
        assertThat(sold).hasSize(SEATS).doesNotHaveDuplicates();
        assertThat(ledgers()).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(second.ledger())
                .as("the payments during the outage")
                .containsAll(IntStream.range(20, CUSTOMERS)
                        .mapToObj(each -> "charged " + card(each))
                        .toList());
    }

    private void sendCustomersUpTo(int end) {
        while (answers.size() < end) {
            int customer = answers.size();
            answers.add(List.of(clients.submit(() -> book(customer, 0)), clients.submit(() -> book(customer, 1))));
        }
    }

    /** Sends one copy of a customer's requests. Customers alternate in the instance that gets their first copy. */
    private String book(int customer, int copy) {
        int instance = (customer + copy) % instances;
        String booking = "/bookings/c" + customer + "?seat=" + seat(customer);
        if (hasABadCard(customer)) {
            assertThat(request(instance, "POST", booking + "&request=1&card=5" + card(customer)))
                    .isEqualTo("declined");
        }
        return request(instance, "POST", booking + "&request=2&card=" + card(customer));
    }

    /** Repeats a request while its instance is down or has no answer yet. */
    private String request(int instance, String method, String path) {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(LONG.multipliedBy(2))
                .until(() -> attempt(instance, method, path), Optional::isPresent)
                .orElseThrow();
    }

    private Optional<String> attempt(int instance, String method, String path) throws InterruptedException {
        String url = urls.get(instance);
        if (url == null) {
            return Optional.empty();
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 503
                    ? Optional.empty()
                    : Optional.of(response.body().strip());
        } catch (IOException killed) {
            return Optional.empty();
        }
    }

    private void awaitAnswers(int from, int to) throws Exception {
        for (List<Future<String>> copies : answers.subList(from, to)) {
            for (Future<String> copy : copies) {
                copy.get();
            }
        }
    }

    /** Neighbours share a seat, so that they compete at the same time, and across each fault. */
    private static String seat(int customer) {
        return "A" + customer / 3;
    }

    private static String card(int customer) {
        return String.valueOf(4000 + customer);
    }

    /** The customers whose answers are lost begin with their good cards, so that these are the ones in doubt. */
    private static boolean hasABadCard(int customer) {
        return customer % 2 == 0 && (customer < 10 || customer >= 20);
    }

    private List<String> ledgers() {
        return Stream.concat(first.ledger().stream(), second.ledger().stream()).toList();
    }

    private void loseAnswers(Predicate<String> paths) {
        first.loseAnswers(paths);
        second.loseAnswers(paths);
    }

    private void start(int... numbers) throws IOException {
        List<String> arguments = List.of("--booking.providers=" + first.url() + "," + second.url());
        for (int number : numbers) {
            Instance instance = new Instance(Instance.BUILT, folder, variables, arguments);
            launched.add(instance);
            running.put(number, instance);
        }
        for (int number : numbers) {
            urls.put(number, running.get(number).url());
        }
    }

    private void kill(int number) {
        urls.remove(number);
        running.remove(number).kill();
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(LONG).until(condition);
    }

    @AfterEach
    void stop() throws IOException {
        urls.clear();
        clients.shutdownNow();
        launched.forEach(Instance::kill);
        first.close();
        second.close();
        if (database != null) {
            database.close();
        }
        for (Instance each : launched) {
            System.out.println(each.log());
        }
    }
}
