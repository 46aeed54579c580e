package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Hedge;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.config.Setting;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Policies that never act, because the method's timeout ends each attempt first. */
class UnreachablePoliciesTest {
    static class Late {
        @Timeout(80)
        @Hedge
        void hedge() {}

        @Timeout(100)
        @CircuitBreaker(slowCall = 500)
        void slow() {}

        @Timeout(value = 2, unit = ChronoUnit.SECONDS)
        @Bulkhead(value = 1, maxWait = 2000)
        void waiting() {}

        @Timeout(value = 5, unit = ChronoUnit.MINUTES)
        @Retry
        void retried() {}
    }

    static class InTime {
        @Timeout(101)
        @Hedge
        void hedge() {}

        @Timeout(80)
        @Hedge(quantile = 0.9)
        void measured() {}

        @Timeout(500)
        @CircuitBreaker(slowCall = 500, slowCallRatio = 0.1)
        void slow() {}

        @Timeout(500)
        @CircuitBreaker
        void untimed() {}

        @Timeout
        @Bulkhead(value = 1, maxWait = 999)
        void waiting() {}

        @Timeout(1000)
        @Retry(maxDuration = 500, abortOn = TimeoutException.class)
        void retriedWhenAnswered() {}

        @Timeout(0)
        @Hedge
        @Retry
        @CircuitBreaker(slowCall = 500)
        void withoutLimit() {}

        @Hedge
        @CircuitBreaker(slowCall = 500)
        void withoutTimeout() {}
    }

    @Timeout(80)
    static class OfClass {
        @Hedge
        void own() {}
    }

    @Test
    void durationThatIsNeverReached_causesAWarning() throws IOException {
        assertThat(warnings(Late.class))
                .containsExactly(
                        "hedge(): @Hedge.delay = 100: is 100ms, and @Timeout ends attempts after 80ms, so no"
                                + " hedged attempt ever starts; lower delay, or raise Timeout.value",
                        "slow(): @CircuitBreaker.slowCall = 500: is 500ms, and @Timeout ends attempts after 100ms,"
                                + " so attempts time out before they count as slow; lower slowCall, or raise Timeout.value",
                        "waiting(): @Bulkhead.maxWait = 2000: is 2s, and @Timeout ends attempts after 2s, so none waits"
                                + " that long; lower maxWait, or raise Timeout.value",
                        "retried(): @Retry.maxDuration = 180000: is 3m, and @Timeout ends attempts after 5m, so an"
                                + " attempt that times out is never retried; raise maxDuration, or lower Timeout.value");
        assertThat(warnings(OfClass.class)).singleElement().asString().startsWith("own(): @Hedge.delay = 100: ");
    }

    @Test
    void durationsWithinTheLimit_causeNoWarning() throws IOException {
        assertThat(warnings(InTime.class)).isEmpty();
    }

    @Test
    void configuredValues_areReportedWithTheirSource() throws IOException {
        String name = InTime.class.getName();
        Setting shorter = new Setting(name + "/hedge/Timeout/value", "50", "reknit.properties:1");
        assertThat(warnings(InTime.class, shorter))
                .containsExactly("hedge(): @Hedge.delay = 100: is 100ms, and @Timeout ends attempts after 50ms, so no"
                        + " hedged attempt ever starts; lower delay, or raise Timeout.value, with " + shorter);
        Setting unrelated = new Setting(name + "/hedge/Timeout/mode", "ABANDON", "reknit.properties:1");
        assertThat(warnings(InTime.class, unrelated)).isEmpty();
    }

    private static List<String> warnings(Class<?> type, Setting... configured) throws IOException {
        ClassIndex index = ClassIndex.of(UnreachablePoliciesTest.class.getClassLoader());
        byte[] classFile = index.read(type.getName().replace('.', '/'));
        assertThat(classFile).isNotNull();
        return Weaver.standard()
                .with(Configured.of(List.of(configured)))
                .weave(classFile, index)
                .report()
                .problems()
                .stream()
                .map(Problem::line)
                .map(each -> each.replaceFirst("^[^$]*\\$[^.]*\\.", ""))
                .toList();
    }
}
