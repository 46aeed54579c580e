package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.remote.CountingServer.Behavior;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each client against servers that count executions, and compares the attempts with the table in {@code
 * docs/reference/http-client.md}. Closing a server checks that no connection
 * has leaked.
 */
@ReknitTest
@Tag("integration")
class ClientMatrixTest {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int ALL_ATTEMPTS = 3;

    /** The column of the tables that has the attempts for each behavior of a server. */
    private static final Map<Behavior, Integer> COLUMNS = Map.of(
            Behavior.NOT_FOUND, 2,
            Behavior.THROTTLED, 3,
            Behavior.UNAVAILABLE, 4,
            Behavior.GATEWAY_TIMEOUT, 4,
            Behavior.REFUSES, 5,
            Behavior.HANGS, 6,
            Behavior.DIES, 7);

    /** One case. A call without {@code connectsOnce} names no classifier either, and relies on the default. */
    record Cell(
            Library library,
            Behavior behavior,
            boolean post,
            boolean asynchronous,
            boolean pooled,
            boolean connectsOnce) {}

    @Resilient
    @Retry(maxRetries = ALL_ATTEMPTS - 1, jitter = 0)
    @Timeout(value = TIMEOUT_MILLIS, mode = TimeoutMode.ABANDON)
    static class Methods {
        @Idempotent
        Object get(Client client) throws Exception {
            return client.get();
        }

        @Idempotent(false)
        Object post(Client client) throws Exception {
            return client.post();
        }

        @Idempotent
        @Timeout(TIMEOUT_MILLIS)
        CompletionStage<?> getLater(Client client) {
            return client.getLater();
        }

        @Idempotent(false)
        @Timeout(TIMEOUT_MILLIS)
        CompletionStage<?> postLater(Client client) {
            return client.postLater();
        }
    }

    static class Pools {
        final List<Client> members;

        @Redundant(from = "members", timeout = TIMEOUT_MILLIS)
        @Idempotent
        Client timedGets;

        @Redundant(from = "members", timeout = TIMEOUT_MILLIS)
        @Idempotent(false)
        Client timedPosts;

        /** Calls the first member directly. */
        @Redundant(from = "members")
        @Idempotent
        Client gets;

        @Redundant(from = "members")
        @Idempotent(false)
        Client posts;

        Pools(Client... members) {
            this.members = List.of(members);
        }
    }

    @Classify(value = HttpFailures.class, connectsOnce = true)
    @Retry(maxRetries = ALL_ATTEMPTS - 1, jitter = 0)
    @Timeout(value = TIMEOUT_MILLIS, mode = TimeoutMode.ABANDON)
    static class DeclaredMethods {
        @Idempotent
        Object get(Client client) throws Exception {
            return client.get();
        }

        @Idempotent(false)
        Object post(Client client) throws Exception {
            return client.post();
        }

        @Idempotent
        @Timeout(TIMEOUT_MILLIS)
        CompletionStage<?> getLater(Client client) {
            return client.getLater();
        }

        @Idempotent(false)
        @Timeout(TIMEOUT_MILLIS)
        CompletionStage<?> postLater(Client client) {
            return client.postLater();
        }
    }

    @Classify(value = HttpFailures.class, connectsOnce = true)
    static class DeclaredPools {
        final List<Client> members;

        @Redundant(from = "members", timeout = TIMEOUT_MILLIS)
        @Idempotent
        Client gets;

        @Redundant(from = "members", timeout = TIMEOUT_MILLIS)
        @Idempotent(false)
        Client posts;

        DeclaredPools(Client... members) {
            this.members = List.of(members);
        }
    }

    /**
     * Returns the cases. A call is blocking or asynchronous, and has a retry or a pool, which makes four kinds. By
     * default, each client meets each behavior and method in one kind, and a third of the behaviors with {@code
     * connectsOnce} too.
     */
    static List<Cell> cells() {
        List<Cell> cells = new ArrayList<>();
        for (Library library : Library.values()) {
            for (Behavior behavior : Behavior.values()) {
                for (int kind = 0; kind < 4 && COLUMNS.containsKey(behavior); kind++) {
                    int kinds = library.hasAsynchronousCalls ? 4 : 2;
                    boolean sampled = kind == (library.ordinal() + behavior.ordinal()) % kinds;
                    if (kind < kinds && (sampled || Boolean.getBoolean("reknit.slow"))) {
                        cells.add(new Cell(library, behavior, false, kind >= 2, kind % 2 == 1, false));
                        cells.add(new Cell(library, behavior, true, kind >= 2, kind % 2 == 1, false));
                        if ((library.ordinal() + behavior.ordinal()) % 3 == 0 || Boolean.getBoolean("reknit.slow")) {
                            cells.add(new Cell(library, behavior, false, kind >= 2, kind % 2 == 1, true));
                            cells.add(new Cell(library, behavior, true, kind >= 2, kind % 2 == 1, true));
                        }
                    }
                }
            }
        }
        return cells;
    }

    @ParameterizedTest
    @MethodSource("cells")
    @SlowExcept({1, 12, 23, 34, 45, 56, 67, 78, 89, 100, 111, 122, 133, 144, 155, 166})
    void attempts_areThoseOfTheManual(Cell cell, VirtualTime time, RecordedEvents events) throws Exception {
        CountingServer faulty = new CountingServer(cell.behavior);
        CountingServer healthy = new CountingServer(Behavior.HEALTHY);
        try (faulty;
                healthy) {
            finish(Eventually.call(call(cell, faulty, healthy)), cell, faulty, time);
        }
        Eventually.idle();

        int expected = documented(cell);
        List<Event.AttemptFailed> retries = events.of(Event.AttemptFailed.class);
        assertThat(retries).hasSize(cell.pooled ? 0 : expected - 1);
        assertThat(healthy.executions).hasValue(cell.pooled && expected > 1 ? 1 : 0);
        assertThat(faulty.executions)
                .hasValue(
                        switch (cell.behavior) {
                            case REFUSES -> 0;
                            case DIES -> 1;
                            default -> cell.pooled ? 1 : expected;
                        });
        if (cell.behavior == Behavior.THROTTLED) {
            assertThat(retries)
                    .allMatch(each -> each.delayNanos() == CountingServer.RETRY_AFTER_SECONDS * 1_000_000_000L);
        } else if (cell.post) {
            assertThat(faulty.executions.get() + healthy.executions.get()).isLessThanOrEqualTo(1);
        } else {
            assertThat(expected).isEqualTo(cell.behavior == Behavior.NOT_FOUND ? 1 : ALL_ATTEMPTS);
        }
        assertThat(events.codes().contains("REPEAT_WITHHELD"))
                .isEqualTo(expected == 1 && cell.behavior != Behavior.NOT_FOUND);
        assertThat(events.codes()).doesNotContain("CLASSIFIER_FAILED", "RESULT_NOT_READABLE", "RESULT_CLOSE_FAILED");
    }

    private static Callable<Object> call(Cell cell, CountingServer faulty, CountingServer healthy) {
        Client client = cell.library.clients.apply(faulty.uri);
        if (cell.pooled) {
            Client pool = pool(cell, client, cell.library.clients.apply(healthy.uri));
            return cell.asynchronous
                    ? () -> await(cell.post ? pool.postLater() : pool.getLater())
                    : cell.post ? pool::post : pool::get;
        }
        if (cell.connectsOnce) {
            DeclaredMethods methods = new DeclaredMethods();
            return cell.asynchronous
                    ? () -> await(cell.post ? methods.postLater(client) : methods.getLater(client))
                    : () -> cell.post ? methods.post(client) : methods.get(client);
        }
        Methods methods = new Methods();
        return cell.asynchronous
                ? () -> await(cell.post ? methods.postLater(client) : methods.getLater(client))
                : () -> cell.post ? methods.post(client) : methods.get(client);
    }

    private static Client pool(Cell cell, Client... members) {
        if (cell.connectsOnce) {
            return cell.post ? new DeclaredPools(members).posts : new DeclaredPools(members).gets;
        }
        Pools pools = new Pools(members);
        if (cell.behavior == Behavior.HANGS) {
            return cell.post ? pools.timedPosts : pools.timedGets;
        }
        return cell.post ? pools.posts : pools.gets;
    }

    private static Object await(CompletionStage<?> stage) throws Exception {
        return stage.toCompletableFuture().get();
    }

    /** Lets each hanging request time out and each delay pass, and closes the result as its caller would. */
    private static void finish(Future<Object> call, Cell cell, CountingServer faulty, VirtualTime time)
            throws Exception {
        AtomicInteger timeouts = new AtomicInteger();
        Eventually.holds(() -> {
            boolean hangs = cell.behavior == Behavior.HANGS && faulty.executions.get() > timeouts.get();
            timeouts.addAndGet(hangs ? 1 : 0);
            time.advance(Duration.ofMillis(hangs ? TIMEOUT_MILLIS : 0));
            if (cell.asynchronous && time.pending().contains(Duration.ofSeconds(CountingServer.RETRY_AFTER_SECONDS))) {
                time.advanceToNext();
            }
            return call.isDone();
        });
        try {
            close(call.get());
        } catch (ExecutionException failed) {
            assertThat(cell.pooled && documented(cell) > 1)
                    .as("failure in spite of a healthy member: %s", failed)
                    .isFalse();
        }
    }

    static void close(Object result) throws Exception {
        AutoCloseable resource = new HttpFailures().resource(result);
        if (resource != null) {
            resource.close();
        }
    }

    private static int documented(Cell cell) throws IOException {
        String subject = !cell.post ? "a GET" : cell.connectsOnce ? "the same, with `connectsOnce`" : "a POST";
        String row = Files.readAllLines(Path.of("../../../docs/reference/http-client.md")).stream()
                .dropWhile(each -> !each.contains("| 404 | 429 |"))
                .filter(each -> each.startsWith("| " + subject))
                .findFirst()
                .orElseThrow();
        return Integer.parseInt(row.split("\\|")[COLUMNS.get(cell.behavior)].strip());
    }

    @ParameterizedTest
    @EnumSource(names = {"FEIGN", "APACHE", "AWS"})
    void refusedPost_isRetriedIfTheClientIsDeclaredToConnectOnce(Library library, RecordedEvents events)
            throws Exception {
        try (CountingServer server = new CountingServer(Behavior.REFUSES)) {
            assertThatThrownBy(() -> new DeclaredMethods().post(library.clients.apply(server.uri)))
                    .hasStackTraceContaining("refused");
        }
        assertThat(events.of(Event.AttemptFailed.class)).hasSize(ALL_ATTEMPTS - 1);
    }
}
