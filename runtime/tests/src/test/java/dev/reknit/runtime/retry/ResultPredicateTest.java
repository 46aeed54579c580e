package dev.reknit.runtime.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The predicate of {@code Retry.on} sees each result once, whether or not the call stays on the fast path. */
class ResultPredicateTest {
    private static final IllegalStateException BROKEN = new IllegalStateException("broken predicate");

    static class Poller {
        final List<Integer> tested = new ArrayList<>();
        Iterator<Integer> results = List.<Integer>of().iterator();

        @Retry(jitter = 0, on = "isPending")
        int alone() {
            return results.next();
        }

        @Retry(jitter = 0, on = "isPending", exposeAttempt = true, callTimeout = 100_000)
        @CircuitBreaker
        @Bulkhead(1)
        Integer stacked() {
            return results.next();
        }

        @Retry(jitter = 0, on = "isPending")
        CompletableFuture<Integer> staged() {
            return CompletableFuture.completedFuture(results.next());
        }

        int guarded() {
            Guard guard = Guard.of(
                    "poll",
                    Guard.policy(Retry.class).with(Retry::jitter, 0L).test(Retry::on, each -> isPending((int) each)));
            return guard.call(() -> results.next());
        }

        boolean isPending(int result) {
            tested.add(result);
            if (result < 0) {
                throw BROKEN;
            }
            return result == 0;
        }
    }

    static Stream<Named<Function<Poller, Integer>>> methods() {
        return Stream.of(
                Named.of("alone", Poller::alone),
                Named.of("stacked", Poller::stacked),
                Named.of("staged", poller -> poller.staged().join()),
                Named.of("guarded", Poller::guarded));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void eachResult_isTestedOnce(Function<Poller, Integer> call) {
        Poller poller = new Poller();
        poller.results = List.of(1, 0, 0, 2, -1, 3).iterator();

        assertThat(call.apply(poller)).isEqualTo(1);
        assertThat(call.apply(poller)).isEqualTo(2);
        assertThatThrownBy(() -> call.apply(poller))
                .satisfiesAnyOf(
                        thrown -> assertThat(thrown).isSameAs(BROKEN),
                        thrown -> assertThat(thrown).cause().isSameAs(BROKEN));
        assertThat(call.apply(poller)).isEqualTo(3);
        assertThat(poller.tested).containsExactly(1, 0, 0, 2, -1, 3);
    }
}
