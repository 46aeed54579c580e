package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BulkheadException;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What Spring Cloud's factories give an id under the compatibility with Resilience4j. */
@ExtendWith(OutputCaptureExtension.class)
@ReknitTest
class CloudCompatibilityTest {
    private static final String MIGRATED = "reknit.compatibility=resilience4j";
    private static final String FACTORY = "spring.cloud.circuitbreaker.resilience4j.";

    private static void run(Consumer<ApplicationContext> test, String... settings) {
        Environment environment = Environment.current();
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ReknitAutoConfiguration.class, ReknitCloudAutoConfiguration.class))
                .withPropertyValues(MIGRATED)
                .withPropertyValues(settings)
                .run(context -> {
                    Environment.Binding binding =
                            context.getBean(ReknitApplication.class).configure(environment);
                    try {
                        test.accept(context);
                    } finally {
                        binding.close();
                    }
                });
    }

    private static Object call(ApplicationContext context, Supplier<Object> server) {
        return context.getBean(ReknitCircuitBreakerFactory.class)
                .create("stock", "shop")
                .run(server, failure -> failure);
    }

    @Test
    void reactiveCall_withNullAsItsFallback_getsTheFailure() {
        RuntimeException down = new IllegalStateException();
        run(context -> {
            var breaker =
                    context.getBean(ReknitReactiveCircuitBreakerFactory.class).create("stock");
            assertThatThrownBy(() -> breaker.run(Mono.error(down), null).block())
                    .isSameAs(down);
            assertThatThrownBy(() -> breaker.run(Flux.error(down), null).blockLast())
                    .isSameAs(down);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "other=true, 1",
        "resilience4j.timelimiter.instances.shop.timeout-duration=3s, 3",
        "reknit.overrides.order=CircuitBreaker, 1",
        "reknit.cloud.stock.timeout.value=2s, 2",
        FACTORY + "disable-time-limiter=true, 60",
        FACTORY + "disableTimeLimiterMap.shop=true, 60",
        FACTORY + "disableThreadPool=true, 60",
        "reknit.compatibility=none, 60"
    })
    void blockingCall_hasTheTimeLimitOfItsSettings(
            String setting, int seconds, VirtualTime time, RecordedEvents events, CapturedOutput log) {
        run(
                context -> {
                    Object outcome = call(context, () -> {
                        try {
                            time.sleep(TimeUnit.MINUTES.toNanos(1));
                            return "late";
                        } catch (InterruptedException abandoned) {
                            return "abandoned";
                        }
                    });
                    assertThat(outcome).isInstanceOf(seconds == 60 ? String.class : TimeoutException.class);
                    assertThat(time.now()).isEqualTo(Duration.ofSeconds(seconds));
                },
                setting);
        // A global order also meets the plans that other tests have left in the system's environment.
        assertThat(log.getAll().lines().filter(each -> !each.matches(".*PLAN_REJECTED method=\\w+Test.*")))
                .noneMatch(each -> each.contains("WARN") || each.contains("ERROR"));
        assertThat(events.codes()).map(String::valueOf).isSubsetOf("TIMED_OUT", "CONFIGURATION_CHANGED");
    }

    @ParameterizedTest
    @CsvSource({
        "other=true, 25",
        "resilience4j.bulkhead.instances.shop.max-concurrent-calls=4, 4",
        "spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled=false, 30",
        "reknit.compatibility=none, 30"
    })
    void reactiveCalls_shareTheBulkheadOfTheirGroup(String setting, int admitted) {
        run(
                context -> {
                    CompletableFuture<Object> reply = new CompletableFuture<>();
                    List<CompletableFuture<Object>> calls = new ArrayList<>();
                    for (int i = 0; i < 30; i++) {
                        calls.add(context.getBean(ReknitReactiveCircuitBreakerFactory.class)
                                .create("id" + i % 2, "shop")
                                .run(Mono.fromFuture(reply), Mono::just)
                                .toFuture());
                    }
                    reply.complete("ok");
                    assertThat(calls)
                            .map(CompletableFuture::join)
                            .filteredOn("ok"::equals)
                            .hasSize(admitted);
                },
                setting);
    }

    @ParameterizedTest
    @CsvSource({
        "resilience4j.bulkhead.instances.shop.max-concurrent-calls=1, other=true, true",
        "resilience4j.bulkhead.configs.default.max-concurrent-calls=1, other=true, false",
        "resilience4j.bulkhead.configs.default.max-concurrent-calls=1, " + FACTORY
                + "enableSemaphoreDefaultBulkhead=true, true",
        "resilience4j.thread-pool-bulkhead.configs.default.max-thread-pool-size=1,"
                + " resilience4j.thread-pool-bulkhead.instances.shop.queue-capacity=0, true"
    })
    void secondBlockingCall_isRejectedByABulkheadOfOne(String one, String other, boolean rejected, CapturedOutput log) {
        run(
                context -> {
                    Supplier<Object> second = () -> call(context, () -> "ok");
                    Object outcome = call(
                            context,
                            () -> CompletableFuture.supplyAsync(second, task -> new Thread(task).start())
                                    .join());
                    assertThat(outcome).isInstanceOf(rejected ? BulkheadException.class : String.class);
                },
                one,
                other,
                FACTORY + "disable-time-limiter=true");
        assertThat(log).doesNotContain("WARN", "ERROR");
    }

    @Test
    void error_getsTheFallbackOnlyUnderTheCompatibility() {
        Supplier<Object> broken = () -> {
            throw new LinkageError();
        };
        run(context -> assertThat(call(context, broken)).isInstanceOf(LinkageError.class));
        run(
                context -> assertThatThrownBy(() -> call(context, broken)).isInstanceOf(LinkageError.class),
                "reknit.compatibility=none");
    }

    @ParameterizedTest
    @CsvSource({"blocking.enabled=false, ReknitCloudAutoConfiguration", "defaultGroupTag=shop, remove the keys"})
    void settingWithoutCounterpart_isLogged(String setting, String remedy, CapturedOutput log) {
        run(context -> {}, FACTORY + setting, FACTORY + "enabled=true");
        assertThat(log)
                .containsOnlyOnce("SPRING_RESILIENCE4J_UNSUPPORTED")
                .containsOnlyOnce(FACTORY)
                .contains(FACTORY + setting.split("=", -1)[0], remedy);
    }
}
