package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Spring properties set the attributes of {@code @Resilient} that concern the whole call, not one attempt. */
class ResilientAttributesBeanTest {
    static class Stock {
        final List<Duration> deadlines = new ArrayList<>();

        @Resilient(timeout = 0)
        @Idempotent
        void call(RuntimeException failure, int failures) {
            deadlines.add(Deadline.remaining().orElseThrow());
            if (deadlines.size() <= failures) {
                throw failure;
            }
        }
    }

    @Test
    void properties_setTheAttributesOfTheWholeCall() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues(
                        "reknit.configs.default.retry.delay=0",
                        "reknit.configs.default.retry.jitter=0",
                        "reknit.configs.default.retry.call-timeout=10m",
                        "reknit.configs.default.retry.await-recovery=true",
                        "reknit.configs.default.retry.answers=java.lang.IllegalArgumentException")
                .withBean(Stock.class)
                .run(context -> {
                    Stock stock = context.getBean(Stock.class);
                    assertThatThrownBy(() -> stock.call(new IllegalArgumentException("unknown"), 20))
                            .hasMessage("unknown");
                    assertThat(stock.deadlines).hasSize(1);

                    stock.call(new IllegalStateException("down"), 20);
                    assertThat(stock.deadlines).hasSize(21).allMatch(each -> each.toMinutes() <= 10);
                });
    }
}
