package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each pair of examples in {@code spring-retry.md} makes the same attempts, and has the same outcomes. */
@Tag("integration")
class SpringRetryTest {
    private static final String PAGE = "setup/spring-retry.md";

    private static Example springRetry;
    private static Example framework;
    private static Example reknit;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        springRetry = new Example(PAGE, "spring-retry", folder);
        framework = new Example(PAGE, "spring-7", folder);
        reknit = new Example(PAGE, "reknit", folder);
    }

    @AfterAll
    static void stop() throws Exception {
        reknit.close();
        framework.close();
        springRetry.close();
    }

    @ParameterizedTest
    @CsvSource({
        "false, Rates.rate, 4 1.08",
        "false, Prices.price, 3 995",
        "false, Quotes.read, 4 IOException",
        "true, Stock.count, 4 IOException",
        "true, Quotes.read, 4 IOException"
    })
    void pair_behavesAlike(boolean ofFramework, String method, String whenExhausted) {
        List<String> scripts = Script.all("iwnb.", 2);

        List<String> calls = Script.play(reknit, method, scripts);

        assertThat(calls).isEqualTo(Script.play(ofFramework ? framework : springRetry, method, scripts));
        assertThat(calls).startsWith(whenExhausted).contains("1 ok", "2 ok");
    }
}
