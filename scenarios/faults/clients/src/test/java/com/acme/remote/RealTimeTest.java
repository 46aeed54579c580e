package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Strategy;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.redundancy.Members;
import dev.reknit.runtime.redundancy.Pool;
import dev.reknit.runtime.view.PoolView;
import java.lang.management.ManagementFactory;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Behavior that differs under a test's virtual time: background threads, and the paths that allocate nothing. */
@Tag("integration")
class RealTimeTest {
    interface Api {
        String get();

        default CompletableFuture<String> later() {
            return CompletableFuture.completedFuture(get());
        }
    }

    static class Service {
        final Iterable<? extends Api> all;

        @Redundant(from = "all", ejectAfter = 1, ejectionTime = 300_000)
        @Idempotent
        Api failover;

        @Redundant(from = "members", ejectAfter = 1, ejectionTime = 300_000, strategy = Strategy.ROUND_ROBIN)
        @Classify(failIf = "isEmpty")
        @Idempotent
        Api roundRobin;

        @Redundant(from = "all", ejectAfter = 1, ejectionTime = 300_000, strategy = Strategy.LEAST_LOADED)
        @Idempotent
        Api leastLoaded;

        Service(Iterable<? extends Api> all) {
            this.all = all;
        }

        Iterable<? extends Api> members() {
            return all;
        }

        boolean isEmpty(String result) {
            return result.isEmpty();
        }

        @Timeout(100)
        String timed() {
            return failover.get();
        }

        @Retry
        @CircuitBreaker
        @Classify(HttpFailures.class)
        HttpResponse<String> classified(HttpResponse<String> response) {
            return response;
        }

        @Resilient
        HttpResponse<String> resilient(HttpRequest request, HttpResponse<String> response) {
            return response;
        }

        @Resilient
        @Idempotent
        Object resilient(Object result) {
            return result;
        }

        @Retry
        String enclosing() {
            return charge();
        }

        @Idempotent(false)
        String charge() {
            return "paid";
        }
    }

    static final class Client implements Api, AutoCloseable {
        volatile boolean closed;

        @Override
        public String get() {
            Thread.yield();
            assertThat(closed).isFalse();
            return "ok";
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private static long bytesPerCall(Runnable call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 4; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 20_000; i++) {
                call.run();
            }
            least = Math.min(least, (threads.getCurrentThreadAllocatedBytes() - before) / 20_000);
        }
        return least;
    }

    @Test
    void thousandMembersWithOneEjected_allocateNothing() {
        Service service = new Service(IntStream.range(0, 1000)
                .<Api>mapToObj(i -> () -> {
                    if (i == 0) {
                        throw new IllegalStateException();
                    }
                    return "ok";
                })
                .toList());
        for (Api each : List.of(service.failover, service.roundRobin, service.leastLoaded)) {
            assertThat(bytesPerCall(each::get)).as("%s", each).isZero();
            assertThat(Pool.of(each).members().get(0).state()).isEqualTo(PoolView.State.EJECTED);
        }
    }

    @Test
    void classifiedSuccess_allocatesNothing() throws Exception {
        try (Backend backend = new Backend()) {
            HttpResponse<String> response = Backend.CLIENT.send(backend.request("GET"), BodyHandlers.ofString());
            Service service = new Service(List.of());
            Guard guard = Guard.of("http", Guard.policy(Retry.class), Guard.classify(HttpFailures.class));
            Guard.Body<Object, RuntimeException> body = () -> response;
            assertThat(bytesPerCall(() -> service.classified(response))).isZero();
            assertThat(bytesPerCall(() -> guard.call(body))).isZero();
            HttpRequest request = backend.request("POST");
            assertThat(bytesPerCall(() -> service.resilient(request, response))).isZero();
            assertThat(bytesPerCall(() -> service.resilient("text"))).isZero();
        }
    }

    @Test
    void marks_allocateNothing() {
        assertThat(bytesPerCall(new Service(List.of())::enclosing)).isZero();
    }

    @Test
    void memberThatUsesUpTheDeadline_isEjected() {
        Service service = new Service(List.<Api>of(
                () -> {
                    Eventually.holds(Thread.currentThread()::isInterrupted);
                    throw new IllegalStateException();
                },
                () -> "standby"));
        assertThatThrownBy(service::timed).isInstanceOf(TimeoutException.class);
        assertThat(service.failover.get()).isEqualTo("standby");
    }

    @Test
    void hangingRegistry_blocksNoCaller() throws Exception {
        Semaphore answers = new Semaphore(0);
        try (Members<Client> members = Members.of(
                "registry",
                () -> {
                    answers.acquire();
                    return List.of("a");
                },
                name -> new Client(),
                Duration.ofMillis(1))) {
            Service service = new Service(members);
            CompletableFuture<String> first = service.failover.later();
            assertThat(first).isNotDone();
            answers.release();
            assertThat(first.get()).isEqualTo("ok");
            Eventually.holds(answers::hasQueuedThreads);
            assertThat(service.failover.get()).isEqualTo("ok");
            assertThat(service.failover.later()).isCompletedWithValue("ok");
        } finally {
            answers.release();
        }
    }

    @Test
    void membersReplacedUnderLoad_noCallMeetsAClosedOne() throws Exception {
        AtomicInteger generation = new AtomicInteger();
        try (Members<Client> members = Members.of(
                "registry",
                () -> List.of(generation.incrementAndGet(), -generation.get()),
                name -> new Client(),
                Duration.ZERO)) {
            Service service = new Service(members);
            List<Future<Object>> callers = Stream.of(
                            service.failover, service.roundRobin, service.roundRobin, service.leastLoaded)
                    .map(pool -> Eventually.call(() -> {
                        while (generation.get() < (Boolean.getBoolean("reknit.slow") ? 5000 : 100)) {
                            assertThat(pool.get()).isEqualTo(pool.later().get());
                        }
                        return null;
                    }))
                    .toList();
            for (Future<Object> each : callers) {
                each.get();
            }
        }
    }
}
