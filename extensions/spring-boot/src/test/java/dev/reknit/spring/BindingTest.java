package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Checkpointed;
import dev.reknit.Configured;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Spring's properties and environment variables, in their relaxed spellings, configure policies and stores. */
@ExtendWith(OutputCaptureExtension.class)
class BindingTest {
    @TempDir
    Path folder;

    /** Not a bean. */
    @Checkpointed(store = "order-data")
    static class Orders {
        int count;
    }

    @AutoConfigurationPackage
    static class Payments {
        int attempts;

        @Retry(maxRetries = 0)
        void charge() {
            fail();
        }

        @Retry(jitter = 0)
        void fetchAll() {
            fail();
        }

        @Retry(jitter = 0)
        @Configured("slow-bank")
        void refund() {
            fail();
        }

        private void fail() {
            attempts++;
            throw new IllegalStateException();
        }

        /** Returns the retries of a method with an explicit value, one without, and one with a named configuration. */
        List<Integer> retries() {
            return Stream.<Runnable>of(this::charge, this::fetchAll, this::refund)
                    .map(each -> {
                        attempts = 0;
                        catchThrowable(each::run);
                        return attempts - 1;
                    })
                    .toList();
        }
    }

    /** Settings in upper case are environment variables. */
    private static ApplicationContextRunner with(String... settings) {
        Map<String, Object> variables = new HashMap<>();
        Stream.of(settings)
                .filter(each -> each.startsWith("REKNIT"))
                .forEach(each -> variables.put(each.split("=")[0], each.split("=")[1]));
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withUserConfiguration(Payments.class)
                .withPropertyValues(Stream.of(settings)
                        .filter(each -> each.startsWith("reknit"))
                        .toArray(String[]::new))
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables)));
    }

    @ParameterizedTest
    @CsvSource({
        "ORDERDATA, reknit.stores.order-data.folder=target/local",
        "ORDER_DATA, reknit.stores.order-data.folder=${UNSET}",
        "ORDERDATA, REKNIT_SERVICE_HOST=unrelated"
    })
    void variable_namesAStore(String name, String other, CapturedOutput output) {
        with(
                        other,
                        "REKNIT_STORES_" + name + "_FOLDER=" + folder.resolve("a"),
                        "REKNIT_STORES_" + name + "_BACKUP_TO=" + folder.resolve("b"),
                        "REKNIT_STORES_" + name + "_BACKUP_ONSHUTDOWN=true")
                .run(context -> {
                    assertThat(Stores.of(Environment.system()).open()).containsOnlyKeys("order-data");
                    new Orders().count++;
                });
        assertThat(folder.resolve("a")).isNotEmptyDirectory();
        assertThat(folder.resolve("b")).isNotEmptyDirectory();
        assertThat(output).doesNotContain("WARN");
    }

    @ParameterizedTest
    @CsvSource({
        "reknit.configs.default.retry.max-retries=5, 0, 5, 5",
        "reknit.configs.default.retry.max-retries=5 reknit.configs.slow-bank.retry.maxRetries=1, 0, 5, 1",
        "reknit.configs.slow-bank.retry.max-retries=1 REKNIT_CONFIGS_SLOWBANK_RETRY_MAXRETRIES=2, 0, 3, 2",
        "REKNIT_CONFIGS_SLOW_BANK_RETRY_MAX_RETRIES=2, 0, 3, 2",
        "reknit.overrides.retry.max-retries=5, 5, 5, 5",
        "REKNIT_OVERRIDES_CIRCUIT_BREAKER_FAILURE_RATIO=0.1 REKNIT_OVERRIDES_RETRY_ENABLED=false, 0, 0, 0",
        "reknit.overrides.retry.abort-on[0]=java.lang.Error REKNIT_OVERRIDES_RETRY_ABORTON_0=java.lang.Exception, 0, 0, 0",
        "REKNIT_METHODS_DEV_REKNIT_SPRING_BINDINGTEST_PAYMENTS_FETCHALL_RETRY_MAXRETRIES=1, 0, 1, 3"
    })
    void settings_determineTheRetries(String settings, int explicit, int omitted, int named, CapturedOutput output) {
        with(settings.split(" "))
                .run(context -> assertThat(context.getBean(Payments.class).retries())
                        .containsExactly(explicit, omitted, named));
        assertThat(output).doesNotContain("SPRING_NAME_UNUSED");
    }

    @ParameterizedTest
    @CsvSource({
        "reknit.defaults.retry.max-retries=5, write reknit.overrides",
        "REKNIT_DEFAULTS_RETRY_MAXRETRIES=5, write reknit.overrides",
        "reknit.stores.default.patience=5s, replace patience by timeout",
        "reknit.stores.order-data.give-up=5, replace giveUp by skipEntries",
        "REKNIT_STORES_ORDER_DATA_LEADER_TIMEOUT=5s, replace leaderTimeout by electionTimeout",
        "reknit.stores.default.backup.at-end=true, replace backup.atEnd by backup.onShutdown",
        "REKNIT_STORES_DEFAULT_BACKUP_ATEND=true, replace backup.atEnd by backup.onShutdown",
        "reknit.stores.default.ship.patience=5s, replace ship.patience by ship.timeout",
        "reknit.stores.default.encryption=variable:KEYS, replace variable: by env:"
    })
    void formerName_failsTheStartWithTheNewOne(String setting, String remedy) {
        with(setting).run(context -> assertThat(context).getFailure().hasMessageContaining(remedy));
    }

    @Test
    void unusedNames_areReported(CapturedOutput output) {
        with("reknit.stores.ordr-data.folder=" + folder, "reknit.configs.slow-bnk.retry.delay=1s")
                .run(context -> {});
        assertThat(output)
                .contains(
                        "SPRING_NAME_UNUSED section=store name=ordr-data",
                        "SPRING_NAME_UNUSED section=configuration name=slow-bnk");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "reknit.locks.password=geheim${UNSET}, ${UNSET}",
        "reknit.stores.default.folder=, folder",
        "REKNIT_METHODS_COM_ACME_FETCH_RETRY_DELAY=1s, com.acme.fetch"
    })
    void invalidSetting_failsTheStart(String setting, String named) {
        with(setting)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContaining(named)
                        .hasMessageNotContaining("geheim"));
    }
}
