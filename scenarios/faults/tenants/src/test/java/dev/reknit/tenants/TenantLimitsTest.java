package dev.reknit.tenants;

import static dev.reknit.tenants.Request.as;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpStatus;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.HttpServerErrorException;

/** Each tenant has its own limits and breakers, and a call without a tenant has none. */
@Tag("integration")
@ReknitTest
class TenantLimitsTest {
    private final Service service = new Service();

    static final class Service {
        @RateLimit(value = 2, window = 1, windowUnit = ChronoUnit.HOURS, scope = BreakerScope.TENANT)
        String limited() {
            return "done";
        }

        @RateLimit(value = 2, window = 1, windowUnit = ChronoUnit.HOURS, scope = BreakerScope.TENANT)
        CompletableFuture<String> limitedLater() {
            return CompletableFuture.completedFuture("done");
        }

        @Bulkhead(value = 1, waitingTaskQueue = 1, scope = BreakerScope.TENANT, tenantValues = "big = 3,")
        CompletableFuture<String> confined(Queue<CompletableFuture<String>> begun) {
            CompletableFuture<String> result = new CompletableFuture<>();
            begun.add(result);
            return result;
        }

        @CircuitBreaker(requestVolumeThreshold = 2, delay = 60_000, scope = BreakerScope.TENANT)
        @Fallback(fallbackMethod = "substitute")
        String broken(boolean fails) throws IOException {
            if (fails) {
                throw new IOException("busy");
            }
            return "done";
        }

        String substitute(boolean fails) {
            return "substitute";
        }

        @Resilient(scope = BreakerScope.TENANT)
        @Idempotent
        String resilient() {
            return "done";
        }
    }

    private static long admitted(String tenant, Callable<String> call) {
        return IntStream.range(0, 9)
                .filter(_ -> {
                    try {
                        return as(tenant, call::call).equals("done");
                    } catch (Exception rejected) {
                        assertThat(rejected).hasMessageContaining("for this tenant");
                        return false;
                    }
                })
                .count();
    }

    @Test
    void rateLimit_countsEachTenant_andASettingGivesOneAnotherLimit() {
        Reknit.configuration().set("RateLimit/tenantValues", "big=5, small=1");

        assertThat(Stream.of("a", "b", "big", "small").map(each -> admitted(each, service::limited)))
                .containsExactly(2L, 2L, 5L, 1L);
        assertThat(Stream.of("a", "big")
                        .map(each -> admitted(each, () -> service.limitedLater().get())))
                .containsExactly(2L, 5L);
    }

    @Test
    void bulkhead_returnsAPermitToItsTenant_whicheverThreadEndsTheCall(VirtualTime time) {
        Queue<CompletableFuture<String>> ofSmall = new ConcurrentLinkedQueue<>();
        Queue<CompletableFuture<String>> ofBig = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < 5; i++) {
            var _ = as("small", () -> service.confined(ofSmall));
            var _ = as("big", () -> service.confined(ofBig));
        }
        assertThat(List.of(ofSmall.size(), ofBig.size())).containsExactly(1, 3);

        as("big", () -> ofSmall.element().complete("done"));

        time.advance(Duration.ZERO);
        assertThat(ofSmall).hasSize(2);
        assertThat(ofBig).hasSize(3);
        for (int round = 0; round < 2; round++) {
            Stream.concat(ofSmall.stream(), ofBig.stream()).forEach(each -> each.complete("done"));
            time.advance(Duration.ZERO);
        }
    }

    @Test
    void breaker_opensForOneTenant() throws IOException {
        as("a", () -> service.broken(true) + service.broken(true));

        assertThat(as("a", () -> service.broken(false))).isEqualTo("substitute");
        assertThat(as("b", () -> service.broken(false))).isEqualTo("done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rate", "later", "bulkhead", "breaker", "resilient"})
    void callWithoutATenant_isRejected(String kind) throws Exception {
        Queue<CompletableFuture<String>> begun = new ConcurrentLinkedQueue<>();

        assertThatThrownBy(() -> {
                    var _ = switch (kind) {
                        case "rate" -> service.limited();
                        case "later" -> service.limitedLater().get();
                        case "bulkhead" -> service.confined(begun).get();
                        case "breaker" -> service.broken(false);
                        default -> service.resilient();
                    };
                })
                .hasMessageContaining("has no tenant");
        assertThat(begun).isEmpty();
        assertThat(as("a", service::resilient)).isEqualTo("done");
    }

    interface Provider {
        @Idempotent
        @Classify(HttpFailures.class)
        String ask();

        @Idempotent
        @Classify(HttpFailures.class)
        CompletableFuture<String> askLater();
    }

    @Ephemeral
    record Member(String name, RuntimeException forNoisy) implements Provider {
        @Override
        public String ask() {
            if (forNoisy != null && Request.tenant().equals("noisy")) {
                throw forNoisy;
            }
            return name;
        }

        @Override
        public CompletableFuture<String> askLater() {
            String tenant = Request.tenant();
            return CompletableFuture.supplyAsync(() -> as(tenant, this::ask));
        }
    }

    static final class Gateway {
        private final List<Provider> members;

        @Redundant(from = "members")
        private Provider pool;

        Gateway(RuntimeException forNoisy) {
            members = List.of(new Member("first", forNoisy), new Member("second", null));
        }

        Set<String> answers(String tenant, boolean later) {
            return Set.copyOf(IntStream.range(0, 40)
                    .mapToObj(_ -> as(tenant, () -> later ? pool.askLater().join() : pool.ask()))
                    .toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void quotaOfOneTenant_ejectsNoMember_butAnOutageDoes(boolean later) {
        Gateway throttled = new Gateway(new HttpClientErrorException(HttpStatus.TOO_MANY_REQUESTS));
        Gateway down = new Gateway(new HttpServerErrorException(HttpStatus.SERVICE_UNAVAILABLE));

        assertThat(throttled.answers("noisy", later)).containsExactly("second");
        assertThat(down.answers("noisy", later)).containsExactly("second");

        assertThat(throttled.answers("quiet", later)).contains("first");
        assertThat(down.answers("quiet", later)).containsExactly("second");
    }
}
