package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BulkheadException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;

/** Blocking calls have Spring Cloud's default bulkhead unless a setting turns it off. */
@ExtendWith(OutputCaptureExtension.class)
class CloudDefaultBulkheadTest {
    private static final int CAPACITY = Runtime.getRuntime().availableProcessors() + 100;

    @ParameterizedTest
    @CsvSource({
        "other=true, 5, true",
        "spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled=false, 0, false",
        "spring.cloud.circuitbreaker.bulkhead.resilience4j.enabled=true, 5, false"
    })
    void callsBeyondTheDefaultCapacity_areRejectedUnlessBulkheadsAreOff(
            String setting, int rejected, boolean warned, CapturedOutput log) {
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ReknitAutoConfiguration.class, ReknitCloudAutoConfiguration.class))
                .withPropertyValues(
                        "reknit.compatibility=resilience4j",
                        "spring.cloud.circuitbreaker.resilience4j.disable-time-limiter=true",
                        setting)
                .run(context -> assertThat(callAtOnce(
                                context.getBean(ReknitCircuitBreakerFactory.class)
                                        .create("crowded"),
                                CAPACITY + 5))
                        .filteredOn(each -> !each.equals("ok"))
                        .hasSize(rejected)
                        .allMatch(BulkheadException.class::isInstance));
        assertThat(log.getAll().contains("code=SPRING_DEFAULT_BULKHEAD group=crowded"))
                .isEqualTo(warned);
    }

    private static List<Object> callAtOnce(CircuitBreaker breaker, int count) throws InterruptedException {
        CompletableFuture<Object> reply = new CompletableFuture<>();
        Semaphore arrived = new Semaphore(0);
        List<CompletableFuture<Object>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(CompletableFuture.supplyAsync(
                    () -> breaker.run(
                            () -> {
                                arrived.release();
                                return reply.join();
                            },
                            failure -> {
                                arrived.release();
                                return failure;
                            }),
                    task -> new Thread(task).start()));
        }
        arrived.acquire(count);
        reply.complete("ok");
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
