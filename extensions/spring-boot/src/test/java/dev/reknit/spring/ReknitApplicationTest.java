package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Retry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** What applications register with the runtime, and remove when they close. */
class ReknitApplicationTest {
    private static final String RETRIES = "reknit.overrides.retry.max-retries=";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ReknitAutoConfiguration.class, ReknitTracingAutoConfiguration.class));

    @Checkpointed
    static class Visits {
        private int count;

        @Journaled
        int add() {
            return ++count;
        }
    }

    @Retry(maxRetries = 1, jitter = 0)
    private static void fail(AtomicInteger attempts) {
        throw new IllegalStateException("attempt " + attempts.incrementAndGet());
    }

    private static int retries() {
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> fail(attempts)).isInstanceOf(IllegalStateException.class);
        return attempts.get() - 1;
    }

    @Test
    void settings_areThoseOfTheLatestRunningApplication() {
        application.withPropertyValues(RETRIES + 2).run(first -> {
            application
                    .withPropertyValues(RETRIES + 3)
                    .run(second -> assertThat(retries()).isEqualTo(3));
            assertThat(retries()).isEqualTo(2);
            application.withPropertyValues(RETRIES + 4).run(third -> {
                first.getSourceApplicationContext().stop();
                first.getSourceApplicationContext().start();
                assertThat(retries()).isEqualTo(2);
            });
        });
        assertThat(retries()).isOne();
    }

    @Test
    void startFails_leavesNoSettings() {
        application
                .withPropertyValues(RETRIES + 2)
                .withBean(Integer.class, () -> Integer.valueOf("none"))
                .run(context -> assertThat(context).hasFailed());

        assertThat(retries()).isOne();
    }

    @Test
    void nextApplication_recoversDurableBeansFromItsOwnStore(@TempDir Path one, @TempDir Path other) {
        List<Integer> counts = new ArrayList<>();
        for (Path each : List.of(one, other, one)) {
            application
                    .withPropertyValues("reknit.stores.default.folder=" + each)
                    .withBean(Visits.class)
                    .run(context -> counts.add(context.getBean(Visits.class).add()));
        }

        assertThat(counts).containsExactly(1, 1, 2);
    }

    @Test
    void tracerOfMicrometer_getsSpansWhileTheApplicationLives() {
        List<MutableSpan> spans = new ArrayList<>();
        SpanHandler kept = new SpanHandler() {
            @Override
            public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                return spans.add(span);
            }
        };
        try (var traces = brave.Tracing.newBuilder().addSpanHandler(kept).build()) {
            application
                    .withBean(
                            Tracer.class,
                            () -> new BraveTracer(
                                    traces.tracer(), new BraveCurrentTraceContext(traces.currentTraceContext())))
                    .run(context -> retries());
            retries();
        }

        assertThat(spans).extracting(each -> each.tag("reknit.attempt")).containsExactly("1", "2", null);
        assertThat(spans.get(0).parentId()).isEqualTo(spans.get(2).id());
        assertThat(spans.get(2).tag("reknit.outcome")).isEqualTo("gaveUp");
    }
}
