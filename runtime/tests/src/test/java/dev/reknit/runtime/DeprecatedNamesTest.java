package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.config.PropertiesFile;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.context.MdcCarrier;
import dev.reknit.runtime.state.Kinds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** The names of the first release still work. */
@SuppressWarnings("deprecation")
class DeprecatedNamesTest {
    private final Environment environment = Environment.current();

    @Test
    void context_isPropagated() throws Throwable {
        MDC.put("order", "17");
        Carried carried = Carried.of(environment);
        Captured captured = new MdcCarrier().capture();
        StrayAttempt attempt = new StrayAttempt(environment, () -> MDC.get("order"));
        MDC.remove("order");

        attempt.start();
        assertThat(attempt.get()).isEqualTo("17");
        assertThat(carried.run(() -> MDC.get("order"))).isEqualTo("17");
        try (Restored ignored = captured.restore()) {
            assertThat(MDC.get("order")).isEqualTo("17");
        }
        assertThat(MDC.get("order")).isNull();
    }

    @Test
    void attemptInterruptedBeforeItsStart_fails() {
        StrayAttempt attempt = new StrayAttempt(environment, () -> "ran");
        attempt.interrupt();
        attempt.start();
        assertThatThrownBy(attempt::get).hasCauseInstanceOf(InterruptedException.class);
    }

    @Test
    void staticMethods_delegate() throws IOException {
        assertThat(ContainerMade.isContainerMade("Shop$$SpringCGLIB$$0", false)).isTrue();
        assertThat(ContainerMade.isKnownToPassOn("Shop")).isFalse();
        assertThat(Kinds.isCopied(new Date())).isTrue();
        assertThat(Kinds.isStable(new Date())).isFalse();
        assertThat(PropertiesFile.parse("file", "a = b".getBytes(StandardCharsets.UTF_8)))
                .extracting(Setting::value)
                .containsExactly("b");
    }
}
