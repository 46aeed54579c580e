package dev.reknit.scenarios.policies;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.metrics.Metrics;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.Script;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import org.junit.jupiter.api.Test;

/** Calls that succeed immediately are counted like all others. */
@ReknitTest
class CountedTest {
    @Test
    void oneOfFourCallsIsRetried_allAreCounted() {
        metrics().countSuccesses(true);
        Retried subject = new Retried(Script.failing(1));
        for (int i = 0; i < 4; i++) {
            subject.grows();
        }
        assertCounted("grows");
    }

    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void oneOfFourStagesIsRetried_allAreCounted(VirtualTime time) throws Exception {
        metrics().countSuccesses(true);
        Retried subject = new Retried(Script.failing(1));
        for (int i = 0; i < 4; i++) {
            time.await(subject.growsLater());
        }
        assertCounted("growsLater");
    }

    private static Metrics metrics() {
        return Environment.current().metrics();
    }

    private static void assertCounted(String method) {
        assertThat(sum(method, "ft.invocations.total", "valueReturned")).isEqualTo(4);
        assertThat(sum(method, "ft.retry.calls.total", "false")).isEqualTo(3);
        assertThat(sum(method, "ft.retry.calls.total", "true")).isEqualTo(1);
    }

    private static long sum(String method, String name, String tag) {
        return metrics().meters().stream()
                .filter(each -> each.type().name().equals(name))
                .filter(each -> each.tags().containsValue(Retried.class.getName() + "." + method))
                .filter(each -> each.tags().containsValue(tag))
                .mapToLong(Meter::value)
                .sum();
    }
}
