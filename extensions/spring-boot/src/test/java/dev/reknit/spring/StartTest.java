package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The messages of an application that fails to start, or should. */
@ExtendWith(OutputCaptureExtension.class)
class StartTest {
    @Retry
    interface Remote {}

    /** Is not woven. */
    static class Mirror implements Remote {
        String fetch() {
            return "";
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(ReknitAutoConfiguration.class)
    static class Program {
        @Bean
        Mirror mirror() {
            return new Mirror();
        }
    }

    private static boolean starts(String... settings) {
        SpringApplication program = new SpringApplication(Program.class);
        program.setWebApplicationType(WebApplicationType.NONE);
        List<String> all = new ArrayList<>(List.of("--spring.main.banner-mode=off"));
        all.addAll(Arrays.asList(settings));
        try {
            program.run(all.toArray(String[]::new)).close();
            return true;
        } catch (RuntimeException told) {
            return false;
        }
    }

    @Test
    void invalidKeysAndValues_areReportedWithTheirLineAndASuggestion(CapturedOutput output) {
        assertThat(starts("--spring.config.name=wrong")).isFalse();

        assertThat(output)
                .contains(
                        "APPLICATION FAILED TO START",
                        "reknit.overrides.retry.max-retrys = \"5\" (wrong.yml:3): there is no max-retrys in retry, was max-retries"
                                + " meant?",
                        "reknit.overrides.timeot.value = \"2s\" (wrong.yml:4): there is no timeot in the policies, was timeout meant?",
                        "reknit.metrix.enabled = \"******\" (wrong.yml:5): there is no metrix in reknit, was metrics meant?",
                        "(wrong.yml:7): write class and method in brackets",
                        "(wrong.yml:8): there is no chek in weaving, was check meant?",
                        "there is no bakup.to in a store, was backup.to meant?",
                        "there is no typ in locks, was type meant?",
                        "(wrong.yml:9): there is no encrypton in a store, was encryption meant?")
                .doesNotContain("geheim");
    }

    @Test
    void invalidValue_isReportedWithItsLineAndTheAllowedValues(CapturedOutput output) {
        assertThat(starts("--spring.config.name=wrongvalue")).isFalse();

        assertThat(output)
                .contains(
                        "(reknit.overrides.retry.max-retries in wrongvalue.yml:3)",
                        "dev.reknit.spring.StartTest$Mirror has no method fetsh, was fetch meant?");
    }

    @Test
    void unresolvedOrEmptyFolder_failsTheStart(CapturedOutput output) {
        assertThat(starts("--reknit.stores.default.folder=${SHOP_DATA}/store", "--reknit.locks.folder="))
                .isFalse();

        assertThat(output)
                .contains("APPLICATION FAILED TO START", "${SHOP_DATA}", "unresolved", "reknit.locks.folder = \"\"");
    }

    @Test
    void beanIsNotWoven_failsTheStartAndSaysWhatToAdd(CapturedOutput output) {
        assertThat(starts()).isFalse();

        assertThat(output)
                .contains(
                        "APPLICATION FAILED TO START",
                        "not woven: " + Mirror.class.getName(),
                        "<artifactId>reknit-maven-plugin</artifactId>");
    }

    @Test
    void checkIsOff_applicationStarts() {
        assertThat(starts("--reknit.weaving.check=off")).isTrue();
    }

    @Test
    void beanBehindAnInterfaceProxyIsNotWoven_failsTheStart() {
        Remote proxy = ProxyFactory.getProxy(Remote.class, new SingletonTargetSource(new Mirror()));

        new ApplicationContextRunner()
                .withUserConfiguration(ReknitAutoConfiguration.class)
                .withBean(Remote.class, () -> proxy)
                .run(context -> assertThat(context).getFailure().hasMessageContaining(Mirror.class.getName()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-retries=-5", "abort-on=IllegalStateException"})
    void valueThatAMethodRejects_failsTheStart(String setting, CapturedOutput output) {
        assertThat(starts("--reknit.overrides.retry." + setting)).isFalse();

        assertThat(output).contains("APPLICATION FAILED TO START", "reknit.overrides.retry." + setting.split("=")[0]);
    }
}
