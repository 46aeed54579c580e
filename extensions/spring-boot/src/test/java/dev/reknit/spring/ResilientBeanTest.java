package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.preset.Resilient;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Spring properties for a policy that {@code @Resilient} includes, here the retry, apply to woven beans and to proxies.
 */
class ResilientBeanTest {
    private final AtomicInteger attempts = new AtomicInteger();

    public interface Stock {
        @Resilient(timeout = 600_000)
        @Idempotent
        Object available();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void wovenOrGeneratedBean_takesTheSettingsOfItsParts(boolean generated) {
        Stock bean = generated
                ? (Stock) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Stock.class},
                        (proxy, method, arguments) ->
                                method.getDeclaringClass() == Object.class ? method.invoke(this, arguments) : fail())
                : new Stock() {
                    @Override
                    public Object available() {
                        return fail();
                    }
                };
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withPropertyValues("reknit.configs.default.retry.max-retries=1")
                .withBean(Stock.class, () -> bean)
                .run(context -> assertThatThrownBy(context.getBean(Stock.class)::available)
                        .hasMessage("down"));

        assertThat(attempts).hasValue(2);
    }

    private Object fail() {
        attempts.incrementAndGet();
        throw new IllegalStateException("down");
    }
}
