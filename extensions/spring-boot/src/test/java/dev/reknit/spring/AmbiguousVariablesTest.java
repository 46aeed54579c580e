package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.support.GenericApplicationContext;

/** In a variable, {@code RETRY_CALL} may end a name, or begin an attribute of the retry. */
class AmbiguousVariablesTest {
    @Test
    void nameEndsInRetryCall_setsTheUnitOfItsTimeout() {
        assertThat(key("REKNIT_CONFIGS_BANK_RETRY_CALL_TIMEOUT_UNIT"))
                .isEqualTo("reknit/configs/bank-retry-call/Timeout/unit");
    }

    @Test
    void otherSpellings_setTheCallTimeout() {
        assertThat(key("REKNIT_CONFIGS_BANK_RETRY_CALL_TIMEOUT")).isEqualTo("reknit/configs/bank/Retry/callTimeout");
        assertThat(key("REKNIT_CONFIGS_BANK_RETRY_CALLTIMEOUTUNIT"))
                .isEqualTo("reknit/configs/bank/Retry/callTimeoutUnit");
        assertThat(key("REKNIT_OVERRIDES_RETRY_CALL_TIMEOUT_UNIT")).isEqualTo("Retry/callTimeoutUnit");
    }

    private static @Nullable String key(String variable) {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            return new RuntimeKeys(context.getClassLoader(), new ApplicationClasses(context))
                    .of(ConfigurationPropertyName.adapt(variable.toLowerCase(Locale.ROOT), '_'), /* variable= */ true);
        }
    }
}
