package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Key;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.config.Setting;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.io.InputStream;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configuration of a class is validated while the class is woven. */
class ConfiguredTest {
    private static final String MIRROR = ConfiguredTest.class.getName() + "$Mirror";

    static class Mirror {
        @Retry(delayUnit = ChronoUnit.SECONDS, delay = 1)
        void fetch(String name) throws IOException {
            throw new IOException(name);
        }

        @Fallback(fallbackMethod = "plain")
        void other() {}

        void plain() {}
    }

    static class Guarding {
        static final Guard READ = Guard.of("read", Guard.policy(Retry.class));

        @Retry
        void fetch() {}
    }

    @Retry
    static class Whole {
        void any() {}
    }

    static class Keyed {
        @RateLimit(1)
        void limited(@Key String user) {}

        @Locked("a")
        void locked(@Key String user) {}

        void bare(@Key String user) {}

        @CircuitBreaker
        @Bulkhead(scope = BreakerScope.KEY)
        void used(@Key String user) {}
    }

    @Test
    void unusedKey_isReportedUnlessTheConfigurationUsesIt() throws IOException {
        assertThat(weave(Keyed.class).report().problems())
                .allMatch(each -> each.line().contains("@Key"))
                .map(each -> each.severity() + " " + each.member())
                .containsExactly("ERROR limited(String)", "ERROR locked(String)", "WARNING bare(String)");
        assertThat(weave(Keyed.class, "reknit/defaults/RateLimit/scope=KEY")
                        .report()
                        .problems())
                .map(Problem::member)
                .containsExactly("locked(String)", "bare(String)");
    }

    @Test
    void defaultsAndNamedConfigurations_areCheckedWhereTheyApply() throws IOException {
        assertThat(problems(Mirror.class, "reknit/defaults/Retry/delay=-7")).isEmpty();
        assertThat(problems(Whole.class, "reknit/defaults/Retry/delay=-7"))
                .singleElement()
                .asString()
                .contains("reknit/defaults/Retry/delay");
        assertThat(problems(Mirror.class, "reknit/configs/a/Retry/maxRetries=-7"))
                .isEmpty();
        assertThat(problems(Mirror.class, "reknit/configs/a/Retry/maxRetries=-7", MIRROR + "/configuration=a"))
                .singleElement()
                .asString()
                .contains("reknit/configs/a/Retry/maxRetries");
    }

    @Test
    void allowedValues_giveNoProblem() throws IOException {
        assertThat(problems(
                        Mirror.class,
                        "Retry/maxRetries=5",
                        MIRROR + "/fetch/Retry/delay=2m",
                        MIRROR + "/fetch(java.lang.String)/Retry/retryOn=java.io.IOException",
                        MIRROR + "/other/Fallback/enabled=false",
                        MIRROR + "/fetch/order=Retry",
                        MIRROR + "/Retry/enabled=true",
                        "com.acme.Elsewhere/fetsh/Retry/delay=1"))
                .isEmpty();
        assertThat(problems(Guarding.class, ConfiguredTest.class.getName() + "$Guarding/read/Retry/delay=1"))
                .isEmpty();
        assertThat(problems(Whole.class, ConfiguredTest.class.getName() + "$Whole/Retry/maxRetries=5"))
                .isEmpty();
    }

    @Test
    void namesThatTheClassDoesNotHave_areErrors() throws IOException {
        assertThat(problems(
                        Mirror.class,
                        MIRROR + "/fetsh/Retry/delay=1",
                        MIRROR + "/fetch(int)/Retry/delay=1",
                        MIRROR + "/other/Retry/delay=1",
                        MIRROR + "/Retry/delay=1"))
                .containsExactly(
                        MIRROR + ".fetsh: @Retry.delay: " + MIRROR + "/fetsh/Retry/delay = \"1\" (reknit.properties:1):"
                                + " there is no method fetsh, was fetch meant?",
                        MIRROR + ".fetch: @Retry.delay: " + MIRROR
                                + "/fetch(int)/Retry/delay = \"1\" (reknit.properties:2): there is no method fetch(int);"
                                + " there is: fetch(java.lang.String)",
                        MIRROR + ".other: @Retry.delay: " + MIRROR
                                + "/other/Retry/delay = \"1\" (reknit.properties:3): there is no @Retry on other; annotate"
                                + " it, or remove the key",
                        MIRROR + ": @Retry.delay: " + MIRROR
                                + "/Retry/delay = \"1\" (reknit.properties:4): there is no @Retry on the class; name the"
                                + " method in the key, since method annotations are configured individually");
    }

    @Test
    void valuesOutOfRange_areErrors() throws IOException {
        assertThat(problems(Mirror.class, "Retry/maxRetries=-7"))
                .containsExactly(
                        MIRROR + ".fetch(String): @Retry.maxRetries = -7: is out of range, with Retry/maxRetries"
                                + " = \"-7\" (reknit.properties:1); allowed: -1 (no limit), 0 or more");
    }

    @Test
    void durationThatDoesNotFitTheUnit_isConverted() throws IOException {
        assertThat(problems(Mirror.class, "Retry/delay=250ms")).isEmpty();
        assertThat(problems(Mirror.class, "Retry/delay=250ms", "Retry/delayUnit=MILLIS"))
                .isEmpty();
    }

    @Test
    void missingClass_isAnError() throws IOException {
        assertThat(problems(Mirror.class, "Retry/retryOn=com.acme.Missing"))
                .containsExactly(MIRROR + ".fetch(String): @Retry.retryOn: Retry/retryOn = \"com.acme.Missing\""
                        + " (reknit.properties:1): there is no class com.acme.Missing; allowed: binary names of subclasses"
                        + " of java.lang.Throwable, such as com.acme.Foo$Inner");
    }

    @Test
    void unknownKeys_areProblemsOfTheFile() {
        assertThat(Configured.of(settings("Rety/delay=1", "Retry/dealy=1", "Retry/enabled=perhaps"))
                        .problems())
                .extracting(Problem::line)
                .containsExactly(
                        "reknit.properties:1: @Rety/delay: Rety/delay = \"1\" (reknit.properties:1): there is no policy"
                                + " Rety, was Retry meant?",
                        "reknit.properties:2: @Retry/dealy: Retry/dealy = \"1\" (reknit.properties:2): there is no dealy in"
                                + " Retry, was delay meant?",
                        "reknit.properties:3: @Retry/enabled: Retry/enabled = \"perhaps\" (reknit.properties:3): allowed:"
                                + " true or false");
    }

    @ParameterizedTest
    @CsvSource({
        "reknit.store.default.patience=5s, replace patience by timeout",
        "reknit.store.default.leaderTimeout=5s, replace leaderTimeout by electionTimeout",
        "reknit.store.default.giveUp=5, replace giveUp by skipEntries",
        "reknit.store.default.ship.patience=5s, replace ship.patience by ship.timeout",
        "reknit.store.default.backup.atEnd=on, replace backup.atEnd by backup.onShutdown",
        "reknit.store.default.encryption=variable:KEYS, replace variable: by env:",
        "reknit/threads/most=5, -Dreknit/threads/max"
    })
    void formerName_isOneErrorWithTheNewName(String setting, String remedy) throws IOException {
        assertThat(Configured.of(settings(setting)).problems())
                .singleElement()
                .matches(each -> each.severity() == Problem.Severity.ERROR)
                .satisfies(each -> assertThat(each.line()).contains("reknit.properties:1", remedy));
        assertThat(problems(Mirror.class, setting)).isEmpty();
    }

    @Test
    void wrongConfiguration_leavesTheClassWoven() throws IOException {
        assertThat(weave(Mirror.class, "Retry/maxRetries=-7").classFile()).isNotNull();
    }

    private static List<String> problems(Class<?> type, String... lines) throws IOException {
        return weave(type, lines).report().problems().stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .toList();
    }

    private static WeaveResult weave(Class<?> type, String... lines) throws IOException {
        ClassLoader loader = ConfiguredTest.class.getClassLoader();
        try (InputStream in = loader.getResourceAsStream(type.getName().replace('.', '/') + ".class")) {
            return Weaver.standard()
                    .with(Configured.of(settings(lines)))
                    .weave(in.readAllBytes(), ClassIndex.of(loader));
        }
    }

    private static List<Setting> settings(String... lines) {
        List<Setting> settings = new ArrayList<>();
        for (String each : lines) {
            int equals = each.indexOf('=');
            String origin = "reknit.properties:" + (settings.size() + 1);
            settings.add(new Setting(each.substring(0, equals), each.substring(equals + 1), origin));
        }
        return settings;
    }
}
