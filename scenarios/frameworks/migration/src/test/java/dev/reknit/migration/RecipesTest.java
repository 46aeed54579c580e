package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The recipes produce the examples of the manual, and code that does not compile where the behaviour would change. */
@Tag("integration")
class RecipesTest {
    @TempDir
    Path folder;

    /** Runs the recipe of a library on one module, and returns the changed files by name. */
    private static Map<String, String> run(String library, String... sources) {
        Project project = new Project();
        Stream.of(sources).forEach(each -> project.java("", "main", each));
        return project.migrate(library).entrySet().stream()
                .collect(Collectors.toMap(
                        each -> Path.of(each.getKey()).getFileName().toString(), Map.Entry::getValue));
    }

    private static String migrate(String library, String members) {
        String imports = "import java.util.concurrent.TimeoutException;\n";
        String type = members.contains("class Shop") ? members : "class Shop {\n    " + members + "\n}\n";
        return run(library, Example.header(library) + imports + type).get("Shop.java");
    }

    @ParameterizedTest
    @CsvSource({"resilience4j, Inventory.java", "spring-retry, Rates.java"})
    void firstExample_becomesThatOfTheManual(String library, String file) throws IOException {
        String page = "setup/" + library + ".md";
        String before = Example.header(library)
                + Example.blocks(page, "java " + library).get(0);

        String after = run(library, before).get(file);

        String reviewed = after.replaceAll(" *@ReviewTimeLimit.*\n", "");
        assertThat(reviewed).endsWith(Example.blocks(page, "java reknit").get(0));
        assertThat(Example.errors(reviewed, folder)).isEmpty();
        assertThat(run(library, before.replace("\n", "\r\n")).get(file)).isEqualTo(after.replace("\n", "\r\n"));
    }

    @ParameterizedTest
    @CsvSource({"'', Type, Type.SEMAPHORE", "static, Type.SEMAPHORE, SEMAPHORE"})
    void importOfTheBulkheadType_isRemoved(String modifier, String imported, String type) throws IOException {
        String after = migrate(
                Project.RESILIENCE4J, """
                import %s io.github.resilience4j.bulkhead.annotation.Bulkhead.%s;
                class Shop { @Bulkhead(name = "a", type = %s) void m() {} }""".formatted(modifier, imported, type).replace("  ", " "));

        assertThat(Example.errors(after, folder)).as(after).isEmpty();
    }

    @Test
    void resilience4j_turnsOnItsSettings_andReplacesExceptionsInOtherFiles() {
        Map<String, String> changed = run(Project.RESILIENCE4J, """
                import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
                import java.util.concurrent.TimeoutException;

                class Handlers {
                    void open(CallNotPermittedException failure) {}

                    void late(TimeoutException failure) {}
                }
                """);

        assertThat(changed.get("reknit.properties")).contains("reknit/compatibility = resilience4j");
        assertThat(changed.get("Handlers.java"))
                .contains("import dev.reknit.CircuitBreakerOpenException;", "late(TimeoutException failure)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            spring-retry | @Retryable(maxAttempts = 2 // enough~) | @Retry(maxRetries = 1, delay = 1000, jitter = 0,
            spring-retry | @Retryable(backoff = @Backoff(delay = 5 // enough~), maxAttempts = 2) | delay = 5, maxRetries = 1,
            resilience4j | @Retry(name = "a", // enough~fallbackMethod = "f") | @Fallback(fallbackMethod = "f")
            """)
    void lineCommentInAnAnnotation_movesBeforeIt(String library, String annotation, String expected)
            throws IOException {
        String after = migrate(library, annotation.replace("~", "\n    ") + "\n    void m() {}");

        assertThat(after).contains("{\n    // enough\n    @", expected);
        assertThat(Example.errors(after, folder)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            resilience4j | @CircuitBreaker(fallbackMethod = "f", name = "a") @Bulkhead(name = "a") public void m() {} \
                         | @Fallback(fallbackMethod = "f") @CircuitBreaker(name = "a") @Bulkhead(name = "a") public
            resilience4j | static final String F = "f"; @RateLimiter(name = F, fallbackMethod = F, permits = 2) void m() {} \
                         | @Fallback(fallbackMethod = F) @RateLimit(name = F, permits = 2) void
            resilience4j | @Retry(name = "a") void other() {} @Bulkhead(name = "a", fallbackMethod = "f") void m() {} \
                         | @Fallback(fallbackMethod = "f") @Bulkhead(name = "a") void m
            resilience4j | @Bulkhead(name = "a", type = Bulkhead.Type.SEMAPHORE) void m(Shop other) { other.m(null); } \
                         | `    @Bulkhead(name = "a") void m`
            resilience4j | /* @Retry(name = "a") */ @Bulkhead(name = "a@Retry(") void m() {} \
                         | /* @Retry(name = "a") */ @Bulkhead(name = "a@Retry(") void
            resilience4j | @RateLimiter(name = "a") class Shop { public void m() { n(); } private void n() {} } \
                         | ; @RateLimit(name = "a") class Shop
            resilience4j | @org.springframework.cache.annotation.Cacheable("a") int n() { return 1; } \
                           @Bulkhead(name = "a") void m() {} \
                         | Cacheable("a") int n() { return 1; } @Bulkhead(name = "a") void m
            spring-retry | @Retryable(maxAttempts = 2 /* or (more), "later" */) void m() {} \
                         | /* or (more), "later" */ @Idempotent @Retry(maxRetries = 1, delay = 1000,
            spring-retry | @Retryable void m() {} \
                         | @Idempotent @Retry(maxRetries = 2, delay = 1000, jitter = 0, maxDuration = 0) void
            spring-retry | static final int N = 5; @Retryable(maxAttempts = N, exclude = {IOException.class}) void m() {} \
                         | @Retry(maxRetries = N - 1, abortOn = {IOException.class}, delay = 1000,
            spring-retry | @Retryable(IOException.class) void m() {} \
                         | @Classify(causes = true) @Idempotent @Retry(retryOn = IOException.class, maxRetries = 2,
            spring-retry | @Retryable(maxAttempts = 10, backoff = @Backoff(value = 5L, multiplier = 1.5)) void m() {} \
                         | maxRetries = 9, delay = 5L, backoff = Backoff.EXPONENTIAL, factor = 1.5, maxDelay = 30_000,
            spring-retry | @Retryable(recover = "a") void m() {} @Retryable(maxAttempts = 2, recover = "b") void n() {} \
                           @Recover void a(Exception e) {} @Recover void b(Exception e) {} \
                         | @Fallback(fallbackMethod = "b") @Idempotent @Retry(maxRetries = 1, delay
            """)
    void safeCode_isTranslated(String library, String members, String expected) throws IOException {
        String after = migrate(library, members);

        assertThat(after.replaceAll("\\s+", " ")).contains(expected.strip());
        assertThat(Example.errors(after, folder)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            resilience4j | fallbackMethod | @Retry(name = "a") @CircuitBreaker(name = "a", fallbackMethod = "f") void m() {}
            resilience4j | fallbackMethod | @Bulkhead(name = "a", fallbackMethod = "f") @SuppressWarnings({"a;", "b("}) \
                                            @RateLimiter(name = "a", fallbackMethod = "f") void m() {}
            resilience4j | fallbackMethod | @Retry(name = "a") class Shop { \
                                            @Bulkhead(name = "a", fallbackMethod = "f") void m() {} }
            resilience4j | fallbackMethod | @Retry(name = "a", fallbackMethod = "f") class Shop {}
            resilience4j | fallbackMethod | @Retry(name = "a", fallbackMethod = "${f}") void m() {}
            resilience4j | ReviewCallOnThis | void n() { m(); } @Retry(name = "a") void m() {}
            resilience4j | ReviewCallOnThis | @Retry(name = "a") int m() { return 1; } Supplier<Integer> n = this::m;
            resilience4j | ReviewCallOnThis | @RateLimiter(name = "a") class Shop { \
                                            public void m() { n(); } public void n() {} }
            resilience4j | ReviewOtherAdvice | @org.springframework.cache.annotation.Cacheable("a") \
                                            @Retry(name = "a", fallbackMethod = "f") int m() { return 1; }
            spring-retry | ReviewOtherAdvice | @org.springframework.stereotype.Repository class Shop { \
                                            @Retryable void m() {} }
            spring-retry | Backoff | @Retryable(backoff = @Backoff(multiplier = 2, maxDelay = 1_000)) void m() {}
            spring-retry | Backoff | @Retryable(backoff = @Backoff(delay = 5L, multiplier = 2, maxDelay = 5)) void m() {}
            resilience4j | ReviewNameExpression | @CircuitBreaker(name = "#tenant") void m(String tenant) {}
            resilience4j | ReviewTimeoutException | @TimeLimiter(name = "a") void m() {} void f(TimeoutException e) {}
            resilience4j | type | @Bulkhead(name = "a", type = Bulkhead.Type.THREADPOOL) void m() {}
            resilience4j | configuration | @Retry(name = "a", configuration = "b") void m() {}
            resilience4j | ReviewOrderOfPolicies | @org.springframework.retry.annotation.Retryable \
                                            @Bulkhead(name = "a") void m() {}
            spring-retry | maxAttemptsExpression | @Retryable(maxAttemptsExpression = "${n}") void m() {}
            spring-retry | maxAttempts | @Retryable(maxAttempts = 0) void m() {}
            spring-retry | stateful | @Retryable(stateful = true) void m() {}
            spring-retry | Backoff | @Retryable(backoff = @Backoff(delay = 10, maxDelay = 20)) void m() {}
            spring-retry | Backoff | @Retryable(backoff = @Backoff(delay = 0)) void m() {}
            spring-retry | Backoff | @Retryable(backoff = @Backoff(delay = 5, multiplier = 2, random = true)) void m() {}
            spring-retry | Recover | @Retryable void m() {} @Recover void a(IOException e) {} @Recover void b() {}
            spring-retry | Recover | @Retryable class Shop { @Recover void a(IOException e) {} }
            spring-retry | Recover | @Recover void a(IOException e) {}
            spring-retry | CircuitBreaker | @CircuitBreaker void m() {}
            spring-retry | ReviewCallOnThis | @Retryable int m() { return 1; } int n() { return this.m(); }
            spring-retry | ReviewExceptionLists | @Retryable(retryFor = Error.class, noRetryFor = Error.class) void m() {}
            spring-retry | ReviewAsynchronousResult | @Retryable CompletableFuture<String> m() { return null; }
            """)
    void codeThatNeedsADecision_doesNotCompile(String library, String rejected, String members) throws IOException {
        String after = migrate(library, members);

        assertThat(Example.errors(after, folder))
                .as(after)
                .containsPattern("symbol: +\\w+ " + rejected + "\\b|" + rejected + " is not an annotation");
        assertThat(after)
                .containsPattern("@Review\\w+\\(\"[^\"]+\\. [^\"]+\\.\"\\)")
                .doesNotContainPattern("[⟨⟦⟪␞⊣]");
    }
}
