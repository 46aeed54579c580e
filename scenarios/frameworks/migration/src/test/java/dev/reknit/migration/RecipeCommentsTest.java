package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static dev.reknit.migration.Project.SPRING_RETRY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.ByteArrayResource;

/**
 * The recipes mark differences outside of Java code by {@code Review…} comments: at a key of the settings, or once for
 * a module.
 */
@Tag("integration")
class RecipeCommentsTest {
    private static final String RESOURCES = "src/main/resources/";
    private static final String OF_MODULE = RESOURCES + "reknit.properties";
    private static final String RETRIED = "@Retry(name = \"backendA\") void m() {}";

    private static Project project(String library, String members) {
        return new Project().java("", "main", Example.header(library) + "class Shop { " + members + " }");
    }

    /**
     * Removes the marks from the expected file, and asserts that the recipe puts them back, and that Spring reads the
     * same values. The expected marks lack their explanations.
     */
    private static void assertMarks(String members, String name, String expected) throws IOException {
        for (String newline : List.of("\n", "\r\n")) {
            String before = expected.replaceAll("(?m)^ *[#!] Review.*\n", "").replace("\n", newline);

            String after = project(RESILIENCE4J, members)
                    .text("", RESOURCES + name, before)
                    .migrate(RESILIENCE4J)
                    .getOrDefault(RESOURCES + name, before);

            assertThat(after.replaceAll("(Review\\w+): .*?(: .*)?(\\R)", "$1$2$3"))
                    .isEqualTo(expected.replace("\n", newline));
            assertThat(documents(name, after)).isEqualTo(documents(name, before));
        }
    }

    private static List<String> documents(String name, String text) throws IOException {
        return (name.endsWith(".yml") ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader())
                .load(name, new ByteArrayResource(text.replace('@', '_').getBytes(UTF_8))).stream()
                        .map(each -> each.getSource().toString())
                        .toList();
    }

    @Test
    void yaml_isMarkedAtTheFirstKeyOfEachDifference() throws IOException {
        assertMarks(RETRIED, "application.yml", """
                version: @project.version@ # \uD83D\uDE00
                other.instances.a.limitRefreshPeriod: 1s
                shared: &shared
                  note: |
                    slowCallRateThreshold: 50
                  # ReviewSlowCall
                  slow-call-duration-threshold: 2s
                resilience4j.circuitbreaker:
                  instances:
                    a:
                      <<: *shared
                      slidingWindowType: count-based
                      slowCallRateThreshold: 50
                    # ReviewTimeWindow
                    b: { sliding_window_type: "${TYPE}" }
                    c.slidingWindowType: TIME_BASED
                ---
                resilience4j:
                  ratelimiter.configs.default:
                    # ReviewRatePeriod
                    limitRefreshPeriod: 1s
                """);
    }

    @Test
    void properties_keepTheirDocumentsAndContinuedLines() throws IOException {
        assertMarks(RETRIED, "application-prod.properties", """
                # resilience4j.ratelimiter.instances.a.limitRefreshPeriod=1s
                text=a \\
                  resilience4j.ratelimiter.instances.a.limitRefreshPeriod=1s
                # ReviewRatePeriod
                resilience4j.ratelimiter.instances[a.b].limit-refresh-period : 1s
                #---
                resilience4j.circuitbreaker.instances.a.slidingWindowType=TIME_BASED
                ! ReviewTimeWindow
                #---

                resilience4j.circuitbreaker.instances.a.slowCallRateThreshold=50
                # ReviewSlowCall
                last=1
                """);
    }

    @Test
    void similarNames_areMarkedWithinAModuleOfResilience4j() throws IOException {
        String cloud = "void n(org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory f) {"
                + " f.create(\"Stock\"); }";
        assertMarks(RETRIED + cloud, "application.yml", """
                resilience4j:
                  ratelimiter.instances.backend-a.limitForPeriod: 1
                  # ReviewSimilarNames: Stock, stock
                  timelimiter.instances.stock.timeoutDuration: 1s
                  retry.instances:
                    # ReviewSimilarNames: backend-a, backendA
                    backend-a:
                      maxAttempts: 1
                    # ReviewSimilarNames: Pay, pay
                    pay.maxAttempts: 1
                    Pay.waitDuration: 1s
                """);
    }

    @Test
    void templatesAndMigratedBuilds_stayAsTheyAre() {
        String key = "resilience4j.ratelimiter.instances.a.limitRefreshPeriod: 1s\n";

        assertThat(project(RESILIENCE4J, RETRIED)
                        .text("", "values.yaml", key + "{{- if .a }}\n")
                        .migrate(RESILIENCE4J))
                .doesNotContainKey("values.yaml");
        assertThat(new Project()
                        .java("", "main", "class Shop {}")
                        .text("", RESOURCES + "application.yml", key)
                        .migrate(RESILIENCE4J))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            resilience4j | `` | @CircuitBreaker(name = "a") void m() {} @CircuitBreaker(name = "b") void n() {}
            resilience4j | `` | @Retry(name = "a") void m() throws IOException {} @Bulkhead(name = "a") void n() throws Exception {}
            resilience4j | `` | void m(io.github.resilience4j.circuitbreaker.CallNotPermittedException open) {}
            resilience4j | Interrupt | @Retry(name = "a") void m() throws Exception {} @Retry(name = "a") void n() throws Exception {}
            spring-retry | Interrupt | @Retryable void m() throws Throwable {}
            spring-retry | Unrecovered | @Retryable void m() {} @Recover void f(IOException e) {}
            spring-retry | RetriedError | @Retryable(noRetryFor = IOException.class) void m() {}
            spring-retry | `` | @Retryable(retryFor = Exception.class, noRetryFor = IOException.class) void m() {}
            """)
    void module_isMarkedOnce(String library, String marks, String members) {
        String file = project(library, members).migrate(library).getOrDefault(OF_MODULE, "");

        assertThat(Pattern.compile("(?m)^# Review(\\w+): [^\n]+\\. [^\n]+\\.$")
                        .matcher(file)
                        .results()
                        .map(each -> each.group(1))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(marks);
    }

    @Test
    void bothRecipes_shareTheFileOfTheModule() {
        Map<String, String> changed = project(RESILIENCE4J, "@Retry(name = \"a\") void m() throws Exception {}")
                .java(
                        "",
                        "main",
                        Example.header(SPRING_RETRY) + "class Rates { @Retryable void m() throws Exception {} }")
                .migrate(RESILIENCE4J, SPRING_RETRY);

        assertThat(changed.get(OF_MODULE)).containsOnlyOnce("ReviewInterrupt").containsOnlyOnce("reknit/compatibility");
    }
}
