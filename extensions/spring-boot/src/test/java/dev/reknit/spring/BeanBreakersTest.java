package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.BreakerState;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import dev.reknit.runtime.event.Event;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** The breakers, fallbacks and settings of an application that comes from Resilience4j. */
class BeanBreakersTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withUserConfiguration(ReknitAutoConfiguration.class);

    static class Inventory {
        @CircuitBreaker(name = "inventory")
        String count() {
            return "3";
        }

        @CircuitBreaker(scope = BreakerScope.KEY)
        String countIn(@Key String warehouse) {
            return "3";
        }
    }

    static class Slow {
        @CircuitBreaker
        @Timeout(1)
        CompletableFuture<String> fetch() {
            return new CompletableFuture<>();
        }
    }

    static class Retried {
        @Retry
        @Timeout
        @RateLimit
        void fetch() {}
    }

    static class RequestNotPermitted extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static class Prices {
        @Fallback(fallbackMethod = "none")
        String price(Callable<String> server, int amount) throws Exception {
            return server.call();
        }

        @Fallback(fallbackMethod = "none")
        String name(Callable<String> server) throws Exception {
            return server.call();
        }

        @Fallback(fallbackMethod = "later")
        CompletableFuture<String> staged(String article) {
            return CompletableFuture.failedFuture(new IOException(article));
        }

        private String none(Exception failure) {
            return "any";
        }

        private String none(IOException failure) {
            return "io";
        }

        private String none(Callable<String> server, IllegalStateException failure) {
            return "own";
        }

        private static CompletableFuture<String> later(Throwable failure) {
            return CompletableFuture.completedFuture(failure.getMessage());
        }
    }

    static class Limited {
        @CircuitBreaker(name = "limited")
        @RateLimit(value = 1, window = 1, windowUnit = ChronoUnit.DAYS)
        void call() {}
    }

    @ContextConfiguration(classes = {ReknitAutoConfiguration.class, Limited.class})
    static class One {
        @Autowired
        Limited limited;
    }

    @TestPropertySource(properties = "other=true")
    static class Other extends One {}

    @Test
    void beforeTheFirstCall_areListedMeteredAndForced() {
        runner.withBean(Inventory.class).run(context -> {
            assertThat(Reknit.view().breakers()).extracting("name").contains("inventory");
            assertThat(Reknit.metrics().meters())
                    .anyMatch(each -> each.toString().contains("circuitbreaker.state")
                            && each.toString().contains("Inventory.count"));

            Reknit.circuitBreakers().named("inventory").forEach(Control::forceOpen);
            Reknit.circuitBreakers().overAllKeys().stream()
                    .filter(each -> each.name().contains("countIn"))
                    .forEach(Control::forceOpen);

            Inventory inventory = context.getBean(Inventory.class);
            assertThatThrownBy(inventory::count).isInstanceOf(CircuitBreakerOpenException.class);
            assertThatThrownBy(() -> inventory.countIn("north")).isInstanceOf(CircuitBreakerOpenException.class);
        });
    }

    @Test
    void testContexts_haveTheirOwnBreakersAndLimits() throws Exception {
        List<One> tests = List.of(new One(), new Other());
        try {
            for (One each : tests) {
                new TestContextManager(each.getClass()).prepareTestInstance(each);
                each.limited.call();
                assertThatThrownBy(each.limited::call).isInstanceOf(RateLimitException.class);
                Reknit.circuitBreakers().named("limited").forEach(Control::forceOpen);
            }
            Reknit.circuitBreakers().named("limited").forEach(Control::reset);

            new TestContextManager(One.class).prepareTestInstance(tests.get(0));
            assertThatThrownBy(tests.get(0).limited::call).isInstanceOf(CircuitBreakerOpenException.class);
        } finally {
            tests.forEach(each ->
                    new TestContextManager(each.getClass()).getTestContext().markApplicationContextDirty(null));
        }
    }

    @Test
    void timeoutOfTheJdkInASetting_coversTimeouts() {
        runner.withBean(Slow.class)
                .withPropertyValues(
                        "reknit.configs.default.circuit-breaker.request-volume-threshold=2",
                        "reknit.configs.default.circuit-breaker.fail-on=java.io.IOException,"
                                + "java.util.concurrent.TimeoutException")
                .run(context -> {
                    for (int i = 0; i < 2; i++) {
                        assertThatThrownBy(context.getBean(Slow.class).fetch()::join)
                                .hasCauseInstanceOf(TimeoutException.class);
                    }
                    assertThat(Reknit.circuitBreakers().of(Slow.class, "fetch"))
                            .extracting(Control::state)
                            .containsExactly(BreakerState.OPEN);
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "java.io.IOException | | does not cover dev.reknit.TimeoutException",
                "java.io.EOFException,java.lang.RuntimeException | java.io.IOException | EOFException has no effect",
                "java.lang.Exception | dev.reknit.spring.BeanBreakersTest$RequestNotPermitted | not what @RateLimit"
            })
    void doubtfulListInASetting_isReportedAtTheStartWithItsKey(String on, String except, String expected) {
        List<String> reasons = new ArrayList<>();
        try (var ignored = Reknit.addListener(event -> {
            if (event instanceof Event.PolicyWithoutEffect idle && idle.site().owner() == Retried.class) {
                reasons.add(idle.reason());
            }
        })) {
            runner.withBean(Retried.class)
                    .withPropertyValues(
                            "reknit.configs.default.retry.retry-on=" + on,
                            "reknit.configs.default.retry.abort-on=" + (except == null ? "" : except))
                    .run(context -> assertThat(reasons)
                            .singleElement()
                            .asString()
                            .contains(expected, "reknit.configs.default.retry.retry-on"));
        }
    }

    @Test
    void exceptionOfARemovedLibrary_failsTheStartAndNamesItsCounterpart() {
        runner.withBean(Retried.class)
                .withPropertyValues("reknit.configs.default.retry.abort-on=io.github.other.CallNotPermittedException")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining("@CircuitBreaker throws dev.reknit.CircuitBreakerOpenException"));
    }

    @Test
    void fallbackTakesOnlyTheFailure_servesManyMethods() throws Exception {
        Prices prices = new Prices();
        assertThat(prices.price(failing(new IOException()), 1)).isEqualTo("io");
        assertThat(prices.price(failing(new IllegalStateException()), 1)).isEqualTo("any");
        assertThat(prices.name(failing(new IOException()))).isEqualTo("io");
        assertThat(prices.name(failing(new IllegalStateException()))).isEqualTo("own");
        assertThat(prices.staged("tea")).isCompletedWithValue("tea");
    }

    private static Callable<String> failing(Exception failure) {
        return () -> {
            throw failure;
        };
    }
}
