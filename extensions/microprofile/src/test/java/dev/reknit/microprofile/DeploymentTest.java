package dev.reknit.microprofile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Reknit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.FallbackHandler;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.eclipse.microprofile.faulttolerance.exceptions.FaultToleranceDefinitionException;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.Test;

/** Definition errors, configuration, and the end of a container. */
class DeploymentTest {
    static class Invalid {
        @Retry(maxRetries = -2)
        void range() {}

        @Retry
        private void hidden() {}

        @Retry
        static void shared() {}

        @Retry
        void number() {}

        @Retry
        void classes() {}

        @Retry
        void configured() {}

        @Bulkhead(waitingTaskQueue = 0)
        void queue() {}

        @Asynchronous
        void blocking() {}

        @Fallback
        void neither() {}

        @Fallback(fallbackMethod = "itself")
        void itself() {}

        @Fallback(fallbackMethod = "numbers")
        void parameters(List<String> names) {}

        void numbers(List<Integer> numbers) {}

        @Fallback(Numbers.class)
        List<String> result() {
            return List.of();
        }

        @Fallback(Numbers.class)
        List<? extends Number> creation() {
            return List.of();
        }
    }

    interface Numbers extends FallbackHandler<ArrayList<Integer>> {}

    @Test
    void invalidDefinitions_areAllReported() {
        String bean = Invalid.class.getName();
        Map<String, String> config = Map.of(
                bean + "/number/Retry/delay", "soon",
                bean + "/classes/Retry/retryOn", "java.lang.String",
                bean + "/configured/Retry/jitter", "-1");

        assertThatThrownBy(() -> Containers.start(config, Invalid.class))
                .cause()
                .isInstanceOf(FaultToleranceDefinitionException.class)
                .hasMessageContainingAll(
                        bean + ".range: Retry.maxRetries = -2",
                        ".hidden: CDI does not intercept",
                        ".shared: CDI does not intercept",
                        "/number/Retry/delay: ",
                        "/classes/Retry/retryOn: java.lang.String",
                        "/configured/Retry/jitter): Retry.jitter = -1",
                        ".queue: Bulkhead.waitingTaskQueue = 0",
                        ".blocking: @Asynchronous",
                        ".neither: @Fallback",
                        ".itself: Fallback.fallbackMethod",
                        "void numbers(java.util.List<java.lang.String>)",
                        "Numbers returns java.util.ArrayList<java.lang.Integer>",
                        "Numbers cannot be created");
    }

    @Test
    void secondImplementation_failsDeployment() {
        Class<?> other = io.smallrye.faulttolerance.OtherInterceptor.class;

        assertThatThrownBy(() -> Containers.start(Map.of(), other)).hasMessageContaining(other.getName() + " also");
    }

    static class Failing {
        int attempts;

        @Retry(jitter = 0)
        void retried(Runnable action) {
            attempts++;
            action.run();
            throw new ArithmeticException();
        }

        @CircuitBreaker(requestVolumeThreshold = 1, delay = 3_600_000)
        void broken() {
            throw new ArithmeticException();
        }
    }

    @Test
    void methodKey_winsOverGlobalKeysOfBothConfigurations() {
        Map<String, String> config =
                Map.of("Retry/maxRetries", "7", Failing.class.getName() + "/retried/Retry/maxRetries", "1");
        Reknit.configuration().set("Retry/maxRetries", "9");
        try (WeldContainer container = Containers.start(config, Failing.class)) {
            Failing bean = container.select(Failing.class).get();

            assertThatThrownBy(() -> bean.retried(() -> {})).isInstanceOf(ArithmeticException.class);

            assertThat(bean.attempts).isEqualTo(2);
        } finally {
            Reknit.configuration().remove("Retry/maxRetries");
        }
    }

    @Test
    void shutdown_stopsRetriesAndDiscardsBreakers() {
        for (int deployment = 0; deployment < 2; deployment++) {
            WeldContainer container = Containers.start(Map.of(), Failing.class);
            Failing bean = container.select(Failing.class).get();
            assertThatThrownBy(bean::broken).isInstanceOf(ArithmeticException.class);
            assertThatThrownBy(bean::broken).isInstanceOf(CircuitBreakerOpenException.class);
            assertThat(Reknit.view().toString()).contains("broken()", "ft.circuitbreaker.calls.total");

            assertThatThrownBy(() -> bean.retried(container::close)).isInstanceOf(ArithmeticException.class);

            assertThat(bean.attempts).isOne();
            assertThat(Reknit.view().toString()).doesNotContain("broken()");
        }
    }
}
