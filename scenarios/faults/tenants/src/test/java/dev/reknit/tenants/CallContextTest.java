package dev.reknit.tenants;

import static dev.reknit.tenants.Request.as;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.preset.Resilient;
import dev.reknit.testkit.AsTenant;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Attempts, fallbacks and members of pools see the values of their caller, on whichever thread they run. */
@Tag("integration")
class CallContextTest {
    private static final ScopedValue<String> USER = ScopedValue.newInstance();

    @Ephemeral
    private static final ScopedValue<String> CONNECTION = ScopedValue.newInstance();

    private static final int KINDS = 10;

    /** The attempts of one call, which fail a number of times. */
    @Ephemeral
    record Call(AtomicInteger failures, Queue<String> seen) {
        String see() {
            seen.add(Request.tenant() + " " + USER.orElse("none"));
            return "done";
        }

        String attempt() throws IOException {
            see();
            if (failures.getAndDecrement() > 0) {
                throw new IOException("busy");
            }
            return "done";
        }

        CompletableFuture<String> later() {
            see();
            boolean fails = failures.getAndDecrement() > 0;
            return CompletableFuture.supplyAsync(() -> {
                if (fails) {
                    throw new IllegalStateException("busy");
                }
                return "done";
            });
        }
    }

    interface Provider {
        @Idempotent
        String ask(Call call) throws IOException;

        @Idempotent
        CompletableFuture<String> askLater(Call call);

        @Idempotent
        Flux<String> stream(Call call);
    }

    @Ephemeral
    static final class Member implements Provider {
        @Override
        public String ask(Call call) throws IOException {
            return call.attempt();
        }

        @Override
        public CompletableFuture<String> askLater(Call call) {
            return call.later();
        }

        @Override
        public Flux<String> stream(Call call) {
            return Mono.fromFuture(call.later()).flux();
        }
    }

    static final class Service {
        private final List<Provider> members = List.of(new Member(), new Member(), new Member());

        @Redundant(from = "members", timeout = 60_000)
        private Provider pool;

        @Retry(delay = 1, jitter = 0)
        CompletableFuture<String> retried(Call call) {
            return call.later();
        }

        @Fallback(fallbackMethod = "substitute")
        CompletableFuture<String> replaced(Call call) {
            return call.later();
        }

        CompletableFuture<String> substitute(Call call) {
            return CompletableFuture.completedFuture(call.see());
        }

        @Retry(delay = 1, jitter = 0)
        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        String abandoned(Call call) throws IOException {
            return call.attempt();
        }

        @Timeout(1)
        @Fallback(fallbackMethod = "substitute")
        CompletableFuture<String> timedOut(Call call) {
            call.see();
            return new CompletableFuture<>();
        }

        @Hedge(delay = 1)
        @Idempotent
        CompletableFuture<String> hedged(Call call) {
            call.see();
            return call.seen.size() == 1 ? new CompletableFuture<>() : CompletableFuture.completedFuture("done");
        }

        @Retry(delay = 1, jitter = 0)
        Mono<String> reactive(Call call) {
            return Mono.fromFuture(call.later());
        }

        @Retry(delay = 1, jitter = 0)
        @RateLimit(value = 2, window = 1, windowUnit = ChronoUnit.MILLIS, maxWait = 60_000)
        @Bulkhead(value = 1, waitingTaskQueue = 100, scope = BreakerScope.METHOD)
        CompletableFuture<String> queued(Call call) {
            return call.later();
        }

        @Resilient
        @Idempotent
        String resilient(Call call) {
            return call.see();
        }

        @Timeout(value = 60_000, mode = TimeoutMode.ABANDON)
        boolean hasConnection() {
            return CONNECTION.isBound();
        }

        String call(int kind, Call call) throws Exception {
            return switch (kind) {
                case 0 -> retried(call).get();
                case 1 -> replaced(call).get();
                case 2 -> abandoned(call);
                case 3 -> timedOut(call).get();
                case 4 -> hedged(call).get();
                case 5 -> reactive(call).block();
                case 6 -> queued(call).get();
                case 7 -> pool.ask(call);
                case 8 -> pool.askLater(call).get();
                default -> resilient(call);
            };
        }
    }

    @Test
    void randomCallers_areNeverConfused() throws Exception {
        Random random = new Random(Long.getLong("reknit.seed", 1));
        Service service = new Service();
        List<Future<Call>> calls = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
            for (int i = 0; i < 1_000; i++) {
                int kind = i % KINDS;
                String tenant = random.nextInt(5) == 0 ? "none" : "t" + random.nextInt(20);
                String user = "u" + i;
                Call call = new Call(new AtomicInteger(random.nextInt(2)), new ConcurrentLinkedQueue<>());
                calls.add(threads.submit(() -> {
                    ScopedValue.where(USER, user).call(() -> as(tenant, () -> service.call(kind, call)));
                    assertThat(call.seen).as("kind %d", kind).containsOnly(tenant + " " + user);
                    return call;
                }));
            }
        }
        int attempts = 0;
        for (Future<Call> each : calls) {
            attempts += each.get().seen.size();
        }
        assertThat(attempts).isGreaterThan(1_400);
    }

    @Test
    void publisher_hasTheTenantOfItsCaller_orElseThatOfItsSubscriber() {
        Service service = new Service();
        List<Function<Call, Flux<String>>> methods =
                List.of(each -> service.reactive(each).flux(), each -> service.pool.stream(each));
        for (Function<Call, Flux<String>> method : methods) {
            for (String caller : List.of("acme", "none")) {
                Call call = new Call(new AtomicInteger(1), new ConcurrentLinkedQueue<>());
                Flux<String> publisher = as(caller, () -> method.apply(call));

                as("globex", publisher::blockLast);

                assertThat(call.seen).hasSize(2).containsOnly(caller.equals("none") ? "globex none" : "acme none");
            }
        }
    }

    @Test
    void ephemeralValue_staysOnItsThread() {
        assertThat(ScopedValue.where(CONNECTION, "open").call(new Service()::hasConnection))
                .isFalse();
    }

    @Test
    @AsTenant(value = "acme", declaredIn = Request.class)
    void testkit_bindsTheTenant() {
        assertThat(Request.tenant()).isEqualTo("acme");
    }
}
