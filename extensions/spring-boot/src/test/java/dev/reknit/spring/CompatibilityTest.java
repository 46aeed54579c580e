package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Configured;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Reknit;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.test.util.AopTestUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The settings and defaults of other libraries. {@code scenarios/frameworks/migration} compares them with the real
 * ones.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("integration")
class CompatibilityTest {
    private static final String INSTANCE = "resilience4j.retry.instances.slow-bank.";
    private static final String BREAKER = "resilience4j.circuitbreaker.instances.bank.";

    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
            .withBean(Bank.class);
    private final ApplicationContextRunner migrated = plain.withPropertyValues(
            "reknit.compatibility=resilience4j", "resilience4j.retry.configs.default.waitDuration=0");

    static class Bank {
        @Retry(name = "slow-bank")
        void named(Runnable call) {
            call.run();
        }

        @Retry(name = "other")
        void other(Runnable call) {
            call.run();
        }

        @Configured("slow-bank")
        @Retry(delay = 0, jitter = 0)
        void configured(Runnable call) {
            call.run();
        }

        @CircuitBreaker(name = "bank")
        void guarded(Runnable call) {
            call.run();
        }
    }

    @BeforeEach
    @AfterEach
    void closeBreakers() {
        Reknit.circuitBreakers().named("bank").forEach(each -> each.reset());
    }

    private static int attempts(Consumer<Runnable> method) {
        AtomicInteger attempts = new AtomicInteger();
        catchThrowable(() -> method.accept(() -> {
            attempts.incrementAndGet();
            throw new IllegalStateException();
        }));
        return attempts.get();
    }

    /** Asserts how many attempts the three retried methods of {@link Bank} make if they always fail. */
    private static void expect(ApplicationContextRunner runner, int named, int other, int configured) {
        runner.run(context -> {
            Bank bank = context.getBean(Bank.class);
            assertThat(new int[] {attempts(bank::named), attempts(bank::other), attempts(bank::configured)})
                    .containsExactly(named, other, configured);
        });
    }

    private static ApplicationContextRunner withVariable(ApplicationContextRunner runner, String name, String value) {
        return runner.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, value))));
    }

    private static void fails(ApplicationContextRunner runner, String... parts) {
        runner.run(context -> assertThat(context).getFailure().hasMessageContainingAll(parts));
    }

    @Test
    void instance_appliesByNameOrConfiguration_andAHealthyStartLogsNothing(CapturedOutput log) {
        migrated.withPropertyValues(INSTANCE + "maxAttempts=${tries:5}")
                .run(context -> assertThat(log).doesNotContain("code="));
        expect(migrated.withPropertyValues(INSTANCE + "maxAttempts=${tries:5}"), 5, 3, 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SLOWBANK_MAXATTEMPTS", "SLOW_BANK_MAX_ATTEMPTS"})
    void variable_overridesTheFile(String end, CapturedOutput log) {
        expect(
                withVariable(
                        migrated.withPropertyValues(INSTANCE + "max-attempts=5"),
                        "RESILIENCE4J_RETRY_INSTANCES_" + end,
                        "2"),
                2,
                3,
                2);
        assertThat(log).doesNotContain("SPRING_RESILIENCE4J");
    }

    @Test
    void reknitKeys_overrideThoseOfResilience4j(CapturedOutput log) {
        ApplicationContextRunner five = migrated.withPropertyValues(INSTANCE + "maxAttempts=5");
        expect(five.withPropertyValues("reknit.configs.slow-bank.retry.max-retries=1"), 2, 3, 2);
        expect(five.withPropertyValues("reknit.configs.other.retry.enabled=false"), 5, 1, 5);
        expect(five.withPropertyValues("reknit.configs.default.retry.max-attempts=6"), 6, 6, 6);
        assertThat(log).doesNotContain("SPRING_NAME_UNUSED");
    }

    @Test
    void withoutAnyKey_breakerHasTheWindowOfResilience4j() {
        migrated.run(context -> {
            Bank bank = context.getBean(Bank.class);
            for (int i = 0; i < 100; i++) {
                assertThat(attempts(bank::guarded)).isOne();
            }
            assertThatThrownBy(() -> bank.guarded(() -> {})).isInstanceOf(CircuitBreakerOpenException.class);
        });
    }

    record Page(Rates rates) {
        @CircuitBreaker(name = "rates")
        void show(Runnable call) {
            rates.fetch(call);
        }
    }

    static class Rates {
        @CircuitBreaker(name = "rates")
        @Fallback(fallbackMethod = "cached")
        void fetch(Runnable call) {
            call.run();
        }

        void cached(Runnable call) {}
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void nestedBeansThatShareABreaker_openItDespiteTheInnerFallback(int successes) {
        migrated.withBean(Rates.class)
                .withBean(Page.class)
                .withPropertyValues(
                        "resilience4j.circuitbreaker.instances.rates.slidingWindowSize=10",
                        "resilience4j.circuitbreaker.instances.rates.waitDurationInOpenState=1h")
                .run(context -> {
                    Reknit.circuitBreakers().named("rates").forEach(each -> each.reset());
                    Consumer<Runnable> page = context.getBean(Page.class)::show;
                    for (int i = 0; i < successes; i++) {
                        page.accept(() -> {});
                    }
                    int requests = 0;
                    for (int i = 0; i < 40; i++) {
                        requests += attempts(page);
                    }
                    assertThat(requests).isEqualTo(5);
                    assertThatThrownBy(() -> page.accept(() -> {})).isInstanceOf(CircuitBreakerOpenException.class);
                });
    }

    /** Makes calls that fail in turn with the given exceptions, or succeed for null; returns how many are admitted. */
    private static int admitted(Bank bank, int calls, RuntimeException... failures) {
        AtomicInteger requests = new AtomicInteger();
        for (int i = 0; i < calls; i++) {
            catchThrowable(() -> bank.guarded(() -> {
                RuntimeException failure = failures[requests.getAndIncrement() % failures.length];
                if (failure != null) {
                    throw failure;
                }
            }));
        }
        return requests.get();
    }

    @ParameterizedTest
    @CsvSource({
        "other=true, 200",
        "reknit.configs.bank.circuit-breaker.trials-by-ratio=false, 4",
        "reknit.configs.bank.circuit-breaker.success-threshold=10, 4"
    })
    void partialRecovery_closesTheBreaker_unlessOwnKeysSayOtherwise(String setting, int requests) {
        migrated.withPropertyValues(BREAKER + "slidingWindowSize=10", BREAKER + "waitDurationInOpenState=1h", setting)
                .run(context -> {
                    Reknit.circuitBreakers().named("bank").forEach(each -> each.halfOpen());
                    assertThat(admitted(
                                    context.getBean(Bank.class), 200, null, null, null, new IllegalStateException()))
                            .isEqualTo(requests);
                });
    }

    @ParameterizedTest
    @CsvSource({
        BREAKER + "ignoreExceptions=java.lang.IllegalArgumentException, 30",
        BREAKER + "ignoreExceptionPredicate=dev.reknit.spring.CompatibilityTest.Invalid, 30",
        "reknit.configs.bank.circuit-breaker.skip-on=java.lang.IllegalArgumentException, 90"
    })
    void ignoredExceptions_areNotCounted_butSkippedOnesAreSuccesses(String setting, int requests) {
        RuntimeException ignored = new IllegalArgumentException();
        migrated.withPropertyValues(BREAKER + "slidingWindowSize=10", BREAKER + "waitDurationInOpenState=1h", setting)
                .run(context -> assertThat(admitted(
                                context.getBean(Bank.class), 90, ignored, ignored, new IllegalStateException()))
                        .isEqualTo(requests));
    }

    /** A predicate of the application. */
    public static class Invalid implements Predicate<Throwable> {
        @Override
        public boolean test(Throwable failure) {
            return failure instanceof IllegalArgumentException;
        }
    }

    @Test
    void predicateClass_selectsWhatIsRetried_besideTheList_unlessAnOwnKeyDoes() {
        ApplicationContextRunner tested =
                migrated.withPropertyValues(INSTANCE + "retryExceptionPredicate=" + Invalid.class.getName());

        expect(tested, 1, 3, 1);
        expect(tested.withPropertyValues(INSTANCE + "retryExceptions=java.lang.IllegalStateException"), 3, 3, 3);
        expect(tested.withPropertyValues("reknit.configs.slow-bank.retry.retry-on=java.lang.Exception"), 3, 3, 3);
        fails(
                migrated.withPropertyValues(
                        INSTANCE + "resultPredicate=" + Invalid.class.getName(),
                        INSTANCE + "failAfterMaxAttempts=true"),
                "fail-after-max-attempts",
                "no counterpart");
    }

    @Test
    void keysThatAskForNothingMissing_areNotLogged(CapturedOutput log) {
        migrated.withPropertyValues(
                        "resilience4j.retry.metrics.enabled=true",
                        BREAKER + "registerHealthIndicator=true",
                        BREAKER + "allowHealthIndicatorToFail=${fail:false}",
                        BREAKER + "automaticTransitionFromOpenToHalfOpenEnabled=true",
                        BREAKER + "eventConsumerBufferSize=10",
                        BREAKER + "maxWaitDurationInHalfOpenState=0s",
                        BREAKER + "ignoreExceptions=io.github.resilience4j.ratelimiter.RequestNotPermitted",
                        INSTANCE + "failAfterMaxAttempts=true")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).doesNotContain("code=");
    }

    @ParameterizedTest
    @CsvSource({
        "resilience4j, io/github/resilience4j/core/Registry.class, true",
        "spring-retry, org/springframework/retry/RetryOperations.class, false",
        "none, io/github/resilience4j/core/Registry.class, false"
    })
    void replacedLibraryOnTheClassPath_isLogged(
            String library, String file, boolean logged, @TempDir Path folder, CapturedOutput log) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        Files.createFile(folder.resolve(file));
        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, Bank.class.getClassLoader())) {
            plain.withClassLoader(loader)
                    .withPropertyValues("reknit.compatibility=" + library)
                    .run(context -> assertThat(context).hasNotFailed());
        }
        if (logged) {
            assertThat(log).containsOnlyOnce("SPRING_REPLACED_LIBRARY_PRESENT").contains(library, file);
        } else {
            assertThat(log).doesNotContain("code=");
        }
    }

    @Test
    void reknitPropertiesFile_alsoEnablesTheCompatibility(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit/compatibility = resilience4j");
        try (var loader = new URLClassLoader(new URL[] {folder.toUri().toURL()}, Bank.class.getClassLoader())) {
            plain.withClassLoader(loader)
                    .withPropertyValues(INSTANCE + "maxAttempts=2", INSTANCE + "waitDuration=0")
                    .run(context -> assertThat(attempts(context.getBean(Bank.class)::named))
                            .isEqualTo(2));
        }
    }

    @Test
    void breakerOfSpringCloud_takesTheInstancesOfItsId() {
        migrated.withConfiguration(AutoConfigurations.of(ReknitCloudAutoConfiguration.class))
                .withPropertyValues(
                        "resilience4j.circuitbreaker.instances.stock.slidingWindowSize=1",
                        "resilience4j.timelimiter.instances.slow.timeoutDuration=10ms")
                .run(context -> {
                    var factory = context.getBean(ReknitCircuitBreakerFactory.class);
                    CompletableFuture<Object> reply = new CompletableFuture<>();

                    assertThat(factory.create("slow").run(reply::join, failure -> failure))
                            .isInstanceOf(TimeoutException.class);
                    reply.complete("late");
                    factory.create("stock").run(() -> Integer.parseInt("busy"), failure -> 0);
                    assertThat(factory.create("stock").run(reply::join, failure -> failure))
                            .isInstanceOf(CircuitBreakerOpenException.class);
                });
    }

    @Test
    void refresh_appliesAndIsLogged(CapturedOutput log) {
        migrated.run(context -> {
            TestPropertyValues.of(INSTANCE + "maxAttempts=7").applyTo(context.getEnvironment());
            context.publishEvent(new EnvironmentChangeEvent(Set.of()));

            assertThat(attempts(context.getBean(Bank.class)::named)).isEqualTo(7);
        });
        assertThat(log).containsOnlyOnce("CONFIGURATION_CHANGED");
    }

    @Test
    void springRetry_selectsItsDefaults() {
        plain.withPropertyValues("reknit.compatibility=spring-retry")
                .run(context -> assertThat(attempts(context.getBean(Bank.class)::configured))
                        .isEqualTo(3));
    }

    @Test
    void withoutTheCompatibility_keysOfResilience4jAreReported(CapturedOutput log) {
        plain.withPropertyValues(INSTANCE + "maxAttempts=2")
                .run(context -> assertThat(attempts(context.getBean(Bank.class)::configured))
                        .isEqualTo(4));
        assertThat(log).containsOnlyOnce("SPRING_RESILIENCE4J_NOT_READ").contains(INSTANCE + "maxAttempts");
    }

    @ParameterizedTest
    @CsvSource({
        "resilience4j.retry.instances.bank.max-atempts, check the spelling",
        "resilience4j.circuitbreaker.configs.default.allow-health-indicator-to-fail, reknit.health.breakers",
        "resilience4j.thread-pool-bulkhead.instances.bank.queue-capacity, @Async"
    })
    void keyWithoutCounterpart_isLogged(String key, String remedy, CapturedOutput log) {
        migrated.withPropertyValues(key + "=1")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).containsOnlyOnce("SPRING_RESILIENCE4J_UNSUPPORTED").contains(key, remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "retry.instances.bank.retry-exception-predicate, com.acme.Busy, no class com.acme.Busy",
        "circuitbreaker.configs.default.initial-state, DISABLED, has no counterpart",
        "retry.instances.bank.base-config, missing, no such configuration",
        "retry.configs.loop.base-config, loop, cycle",
        "retry.instances.bank.max-attempts, 0, 1 or more",
        "retry.instances.bank.max-attempts, ${missing}, unresolved",
        "retry.instances.bank.wait-duration, soon, a duration",
        "retry.instances.bank.retry-exceptions, com.acme.Missing, no class com.acme.Missing",
        "circuitbreaker.instances.bank.failure-rate-threshold, 0.5, percentage",
        "circuitbreaker.circuit-breaker-aspect-order, 1, reknit.overrides.order",
        "circuitbreaker.instances.bank.record-failure-predicate, java.lang.String, a public Predicate"
    })
    void keyThatWouldChangeCalls_failsTheStart(String key, String value, String remedy) {
        fails(migrated.withPropertyValues("resilience4j." + key + "=" + value), key, remedy);
    }

    static class Tenants {
        @Retry(name = "#tenant")
        void call(String tenant) {}
    }

    @Test
    void expressionAsName_failsTheStart() {
        fails(migrated.withBean(Tenants.class), "#tenant", "not evaluated");
    }

    @Test
    void maxAttempts_isOneMoreThanMaxRetries_andTheStrongerSourceWins() {
        String attempts = "reknit.configs.slow-bank.retry.max-attempts=";
        String retries = "reknit.configs.slow-bank.retry.max-retries=";
        ApplicationContextRunner quick = plain.withPropertyValues("reknit.overrides.retry.jitter=0");

        expect(quick.withPropertyValues("tries=2", attempts + "${tries}"), 4, 4, 2);
        expect(
                withVariable(quick.withPropertyValues(retries + 7), "REKNIT_CONFIGS_SLOWBANK_RETRY_MAXATTEMPTS", "2"),
                4,
                4,
                2);
        expect(
                withVariable(quick.withPropertyValues(attempts + 7), "REKNIT_CONFIGS_SLOWBANK_RETRY_MAXRETRIES", "2"),
                4,
                4,
                3);
        fails(quick.withPropertyValues(attempts + 0), "max-attempts", "1 or more");
        fails(quick.withPropertyValues(attempts + 2, retries + 1), "max-attempts", "max-retries", "remove one");
    }

    @EnableTransactionManagement
    static class Ledger {
        @Transactional(propagation = Propagation.MANDATORY)
        @Timeout
        public void post() {}
    }

    @EnableTransactionManagement
    static class Bookings {
        @Transactional
        @Timeout(600_000)
        public List<Boolean> isOnThreadAndInTransaction(Thread caller) {
            return List.of(
                    Thread.currentThread() == caller, TransactionSynchronizationManager.isActualTransactionActive());
        }
    }

    @ParameterizedTest
    @CsvSource({"abandon, true", "detach, true", "interrupt, false"})
    void modeInTheSettings_actsAsInTheAnnotation(String mode, boolean leaves) {
        plain.withUserConfiguration(Bookings.class, Rows.class)
                .withPropertyValues("reknit.configs.default.timeout.mode=" + mode)
                .run(context -> {
                    Bookings proxy = context.getBean(Bookings.class);
                    Bookings onThis = AopTestUtils.getTargetObject(proxy);
                    Thread caller = Thread.currentThread();

                    assertThat(onThis.isOnThreadAndInTransaction(caller)).containsExactly(!leaves, leaves);
                    assertThat(proxy.isOnThreadAndInTransaction(caller)).containsExactly(!leaves, true);
                    new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
                            .executeWithoutResult(status -> assertThat(onThis.isOnThreadAndInTransaction(caller))
                                    .containsExactly(!leaves, true));
                });
    }

    @Test
    void modeThatLeavesTheThread_isRejectedForAMethodThatOnlyJoins() {
        ApplicationContextRunner abandoning = plain.withUserConfiguration(Ledger.class, Rows.class)
                .withPropertyValues("reknit.configs.default.timeout.mode=abandon");

        fails(abandoning, "Ledger.post", "@Timeout");
    }

    @ParameterizedTest
    @CsvSource({"2.7.18, false", "3.0.2, false", "3.3.13, false", "3.4.0, true", "3.5.7, true", "4.2.0, true", ", true"
    })
    void oldSpringBoot_isRejectedWithTheSupportedVersions(String version, boolean runs) {
        Throwable failure = catchThrowable(() -> BootVersion.check(version));

        if (runs) {
            assertThat(failure).isNull();
        } else {
            assertThat(failure).hasMessageContainingAll(version, "3.5 and 4.x");
        }
    }
}
