package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.time.SystemTime;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.Min;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/**
 * Each policy on methods with Spring's annotations, judged by committed rows, threads and calls.
 *
 * <p>{@code Service} declares all policies, and each test enables only those that it examines. The name of a method
 * lists its Spring annotations. Validation rejects an argument below 1, and authorization rejects 13.
 */
@org.junit.jupiter.api.Timeout(60)
@Tag("integration")
class AnnotationMatrixTest {
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();
    private static final AtomicInteger KEYS = new AtomicInteger(100);
    private static AnnotationConfigApplicationContext context;
    private static JdbcTemplate jdbc;

    private final List<String> attempts = new CopyOnWriteArrayList<>();
    private final int key = KEYS.addAndGet(10);
    private final Environment.Binding freshState =
            new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null).bind();

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "plain",
                "transactional",
                "cached",
                "secured",
                "transactionalCachedSecured",
                "async",
                "asyncTransactionalSecured"
            })
    @interface ForEachMethod {}

    @Validated
    @Retry(maxRetries = 2, delay = 1, jitter = 0)
    @Timeout(100)
    @CircuitBreaker(requestVolumeThreshold = 1, delay = 600_000)
    @RateLimit(value = 1, window = 600_000)
    @Bulkhead(1)
    @Hedge(delay = 1)
    static class Service {
        @Locked("matrix")
        @Fallback(fallbackMethod = "spare")
        public String plain(@Min(1) int n, Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Locked("matrix")
        @Fallback(fallbackMethod = "spare")
        public String transactional(@Min(1) int n, Callable<String> work) throws Exception {
            return work.call();
        }

        @Cacheable(cacheNames = "c", key = "#p0")
        @Locked("matrix")
        @Fallback(fallbackMethod = "spare")
        public String cached(@Min(1) int n, Callable<String> work) throws Exception {
            return work.call();
        }

        @PreAuthorize("#p0 != 13")
        @Locked("matrix")
        @Fallback(fallbackMethod = "spare")
        public String secured(@Min(1) int n, Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Cacheable(cacheNames = "c", key = "#p0")
        @PreAuthorize("#p0 != 13")
        @Locked("matrix")
        @Fallback(fallbackMethod = "spare")
        public String transactionalCachedSecured(@Min(1) int n, Callable<String> work) throws Exception {
            return work.call();
        }

        @Async
        @Locked("matrix")
        @Fallback(fallbackMethod = "spareLater")
        public CompletableFuture<String> async(@Min(1) int n, Callable<String> work) throws Exception {
            return CompletableFuture.completedFuture(work.call());
        }

        @Async
        @Transactional
        @PreAuthorize("#p0 != 13")
        @Locked("matrix")
        @Fallback(fallbackMethod = "spareLater")
        public CompletableFuture<String> asyncTransactionalSecured(@Min(1) int n, Callable<String> work) {
            try {
                return CompletableFuture.completedFuture(work.call());
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        private String spare(int n, Callable<String> work) {
            return "spare";
        }

        private CompletableFuture<String> spareLater(int n, Callable<String> work) {
            return CompletableFuture.completedFuture("spare");
        }
    }

    /** The least favourable order: all other advice is inside the transaction. */
    @EnableTransactionManagement(order = 0)
    @EnableCaching
    @EnableAsync
    @EnableMethodSecurity
    @Import({
        Rows.class,
        ReknitAutoConfiguration.class,
        Service.class,
        MethodValidationPostProcessor.class,
        ConcurrentMapCacheManager.class
    })
    static class Application {
        @Bean
        SimpleAsyncTaskExecutor taskExecutor() {
            var executor = new SimpleAsyncTaskExecutor("executor-");
            executor.setTaskDecorator(task -> () -> {
                TENANT.set("ann");
                task.run();
            });
            return executor;
        }
    }

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("reknit.locks.type=folder").applyTo(context);
        context.register(Application.class);
        context.refresh();
        jdbc = context.getBean(JdbcTemplate.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @AfterEach
    void reset() {
        freshState.close();
        Rows.take(jdbc);
    }

    @ForEachMethod
    void retry_commitsOneAttempt_andStaysOnItsThread(String method) throws Throwable {
        enable("Retry");
        assertThat(call(method, key, () -> {
                    if (attempts.size() < 3) {
                        throw new IOException();
                    }
                    return "done";
                }))
                .isEqualTo("done");
        assertThat(Rows.take(jdbc)).isEqualTo(has(method, "transactional") ? 1 : 3);
        assertThat(attempts).hasSize(3).containsOnly(attempts.get(0));
        assertThat(attempts.get(0))
                .matches(
                        has(method, "async")
                                ? "executor-.* ann"
                                : Thread.currentThread().getName() + " null");
    }

    @ForEachMethod
    void timeout_interruptsAndRollsBack(String method) {
        enable("Timeout");
        assertThatThrownBy(() -> call(method, key, AnnotationMatrixTest::hang)).isInstanceOf(TimeoutException.class);
        assertThat(Rows.take(jdbc)).isEqualTo(has(method, "transactional") ? 0 : 1);
    }

    @ForEachMethod
    void openBreakerWithFallback_stillValidatesAndAuthorizes(String method) throws Throwable {
        enable("CircuitBreaker", "Fallback");
        assertChecked(method);
        assertThat(call(method, key, () -> {
                    throw new IOException();
                }))
                .isEqualTo("spare");
        assertThat(call(method, key + 1, () -> "done")).isEqualTo("spare");
        assertChecked(method);
        assertThat(attempts).hasSize(1);
        assertThat(Rows.take(jdbc)).isEqualTo(has(method, "transactional") ? 0 : 1);
    }

    @ForEachMethod
    void rateLimit_countsNeitherInvalidCallsNorCacheHits(String method) throws Throwable {
        enable("RateLimit");
        assertChecked(method);
        assertThat(call(method, key, () -> "done")).isEqualTo("done");
        if (has(method, "cached")) {
            assertThat(call(method, key, () -> "again")).isEqualTo("done");
        }
        assertThatThrownBy(() -> call(method, key + 1, () -> "again")).isInstanceOf(RateLimitException.class);
        assertThat(Rows.take(jdbc)).isOne();
    }

    @ForEachMethod
    void bulkhead_takesOnePermitPerCall(String method) throws Throwable {
        enable("Bulkhead");
        assertThat(call(
                        method,
                        key,
                        () -> "permits " + Reknit.view().bulkheads().get(0).running()))
                .isEqualTo("permits 1");
        assertThat(call(method, key + 1, () -> "done")).isEqualTo("done");
        assertThat(Rows.take(jdbc)).isEqualTo(2);
    }

    @ForEachMethod
    void lock_isHeldByTheThreadOfTheMethod(String method) throws Throwable {
        enable("Locked");
        assertThat(call(method, key, () -> "token " + (Lease.token() > 0))).isEqualTo("token true");
        assertThat(Rows.take(jdbc)).isOne();
    }

    @ForEachMethod
    void hedge_commitsTheWinnerOnly(String method) throws Throwable {
        enable("Hedge");
        AtomicInteger started = new AtomicInteger();
        assertThat(call(method, key, () -> started.incrementAndGet() == 1 ? hang() : "hedged"))
                .isEqualTo("hedged");
        assertThat(attempts).hasSize(2).doesNotHaveDuplicates();
        assertThat(Rows.take(jdbc)).isEqualTo(has(method, "transactional") ? 1 : 2);
    }

    @Test
    void fullBulkhead_queuesAsyncCallsOnTheirExecutor() {
        enable("Bulkhead");
        Service service = context.getBean(Service.class);
        List<CompletableFuture<String>> queued = new ArrayList<>();
        service.asyncTransactionalSecured(key, () -> {
                    queued.add(service.asyncTransactionalSecured(key, TENANT::get));
                    await().pollInSameThread()
                            .until(() -> Reknit.view().bulkheads().get(0).waiting() == 1);
                    return "first";
                })
                .join();
        assertThat(queued.get(0).join()).isEqualTo("ann");
    }

    private void assertChecked(String method) {
        assertThatThrownBy(() -> call(method, -5, () -> "invalid")).isInstanceOf(ConstraintViolationException.class);
        if (has(method, "secured")) {
            assertThatThrownBy(() -> call(method, 13, () -> "denied")).isInstanceOf(AccessDeniedException.class);
        }
    }

    private static void enable(String... policies) {
        Reknit.configuration()
                .policies()
                .all()
                .keySet()
                .forEach(each -> Reknit.configuration()
                        .set(each + "/enabled", String.valueOf(List.of(policies).contains(each))));
    }

    private Object call(String method, int n, Callable<String> work) throws Throwable {
        Callable<String> recorded = () -> {
            attempts.add(Thread.currentThread().getName() + " " + TENANT.get());
            Rows.insert(jdbc);
            return work.call();
        };
        return Stages.await(AopUtils.invokeJoinpointUsingReflection(
                context.getBean(Service.class),
                Service.class.getMethod(method, int.class, Callable.class),
                new Object[] {n, recorded}));
    }

    private static boolean has(String method, String annotation) {
        return method.toLowerCase(Locale.ROOT).contains(annotation);
    }

    private static String hang() throws InterruptedException {
        new CountDownLatch(1).await();
        return "late";
    }
}
