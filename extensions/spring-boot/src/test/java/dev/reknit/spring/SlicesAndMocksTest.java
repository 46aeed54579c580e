package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CircuitBreaker;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.mockito.Mockito;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ConfigBuilder;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** What the tests of an application get from the starter, and what they are not warned of. */
@ExtendWith(OutputCaptureExtension.class)
class SlicesAndMocksTest {
    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class));

    static class Empty {}

    static class OwnFactory {
        @Bean
        ReknitCircuitBreakerFactory own() {
            return new ReknitCircuitBreakerFactory();
        }
    }

    /** Every slice, such as {@code @WebFluxTest}, turns the auto-configuration off in this way. */
    @SpringBootTest(classes = Empty.class, webEnvironment = WebEnvironment.NONE)
    @OverrideAutoConfiguration(enabled = false)
    static class Slice {}

    @SpringBootTest(classes = OwnFactory.class, webEnvironment = WebEnvironment.NONE)
    static class SliceWithFactory extends Slice {}

    abstract static class OtherFactory extends CircuitBreakerFactory<Object, ConfigBuilder<Object>> {}

    abstract static class OtherReactiveFactory extends ReactiveCircuitBreakerFactory<Object, ConfigBuilder<Object>> {}

    @MockitoBean(types = {OtherFactory.class, OtherReactiveFactory.class})
    static class SliceWithMocks extends Slice {}

    @ContextConfiguration(classes = Empty.class)
    static class NoSlice {}

    private static void inContextOf(Class<?> test, Consumer<ApplicationContext> check) {
        TestContext context = new TestContextManager(test).getTestContext();
        try {
            check.accept(context.getApplicationContext());
        } finally {
            context.markApplicationContextDirty(null);
        }
    }

    @Test
    void slice_hasTheFactoriesThatItLacks() {
        inContextOf(Slice.class, context -> {
            assertThat(context.getBean(CircuitBreakerFactory.class)).isInstanceOf(ReknitCircuitBreakerFactory.class);
            assertThat(context.getBean(ReactiveCircuitBreakerFactory.class))
                    .isInstanceOf(ReknitReactiveCircuitBreakerFactory.class);
        });
        inContextOf(
                SliceWithFactory.class,
                context -> assertThat(context.getBeanNamesForType(CircuitBreakerFactory.class))
                        .containsExactly("own"));
        inContextOf(
                NoSlice.class,
                context -> assertThat(context.getBeanNamesForType(CircuitBreakerFactory.class))
                        .isEmpty());
    }

    @Test
    void slice_withMocksOfOtherFactories_injectsTheMocks() {
        inContextOf(SliceWithMocks.class, context -> {
            assertThat(context.getBean(CircuitBreakerFactory.class)).isInstanceOf(OtherFactory.class);
            assertThat(context.getBean(ReactiveCircuitBreakerFactory.class)).isInstanceOf(OtherReactiveFactory.class);
        });
    }

    interface Client {
        @CircuitBreaker(name = "client")
        String read();

        @CircuitBreaker(name = "client")
        String write();
    }

    @Test
    void mockOfAnAnnotatedInterface_isNotReportedAsUnwoven(CapturedOutput log) {
        runner.withBean(Client.class, () -> Mockito.mock(Client.class))
                .withPropertyValues("reknit.weaving.check=fail")
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(log).doesNotContain(" WARN "); // The JVM prints a WARNING about Mockito's agent.
    }

    @Test
    void contextsWithOtherSettings_areNoConflictBetweenTheMethodsOfAName(CapturedOutput log) {
        Client remote = (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(),
                new Class<?>[] {Client.class},
                (proxy, method, arguments) -> method.getName().equals("hashCode") ? 0 : "ok");
        for (int size : List.of(5, 7)) {
            runner.withBean(Client.class, () -> remote)
                    .withPropertyValues(
                            "reknit.compatibility=resilience4j",
                            "resilience4j.circuitbreaker.instances.client.slidingWindowSize=" + size)
                    .run(context -> {
                        Client client = context.getBean(Client.class);
                        assertThat(client.read() + client.write()).isEqualTo("okok");
                    });
        }
        assertThat(log).doesNotContain("WARN");
    }
}
