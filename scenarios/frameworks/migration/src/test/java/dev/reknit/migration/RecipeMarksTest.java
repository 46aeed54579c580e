package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static dev.reknit.migration.Project.SPRING_RETRY;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The recipes mark each difference at its place with a {@code @Review…} annotation, and nothing else. The tables list
 * the expected marks without that prefix.
 */
@Tag("integration")
class RecipeMarksTest {
    private static final String SHOP = "src/main/java/Shop.java";
    private static final String CLOUD_FACTORY =
            "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory";
    private static final String IMPORTS = """
            import java.util.concurrent.*;
            import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
            import org.springframework.web.bind.annotation.ExceptionHandler;
            import reactor.core.publisher.*;
            """;

    private static String source(String library, String members) {
        return Example.header(library)
                + IMPORTS
                + (members.contains("class Shop") ? members : "class Shop {\n    " + members + "\n}\n");
    }

    private static String marks(String source) {
        return Pattern.compile("@Review(\\w+)")
                .matcher(source)
                .results()
                .map(each -> each.group(1))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            resilience4j | Publisher | @Retry(name = "a") Mono<String> m() { return null; }
            resilience4j | Publisher Flux | @CircuitBreaker(name = "a") Flux<String> m() { return null; }
            resilience4j | Publisher | @Retry(name = "a") class Shop { public Mono<String> m() { return null; } \
                                       private Flux<String> n() { return null; } }
            resilience4j | ReactiveType | @Retry(name = "a") org.reactivestreams.Publisher<String> m() { return null; }
            resilience4j | `` | @Retry(name = "a") java.util.List<Mono<String>> m() { return null; } \
                                Mono<String> n() { return null; }
            resilience4j | Future | @CircuitBreaker(name = "a") Future<String> m() { return null; }
            resilience4j | EarlyFailure | @Retry(name = "a") CompletionStage<String> m() { return null; }
            resilience4j | TimeLimit | @TimeLimiter(name = "a") CompletableFuture<String> m() { return null; }
            resilience4j | `` | @CircuitBreaker(name = "a") CompletableFuture<String> m() { return null; }
            resilience4j | BlockingTimeLimit | @TimeLimiter(name = "a") String m() { return null; }
            resilience4j | Waiting | @RateLimiter(name = "a") CompletionStage<String> m() { return null; }
            resilience4j | TimeLimit HeldPermit Waiting | @TimeLimiter(name = "a") @Bulkhead(name = "a") \
                                                          CompletionStage<String> m() { return null; }
            resilience4j | TimeLimit ThreadPool | @Bulkhead(name = "a", type = Bulkhead.Type.THREADPOOL) \
                                                  @TimeLimiter(name = "a") CompletionStage<String> m() { return null; }
            resilience4j | Interrupt | @Retry(name = "a") void m() throws InterruptedException {} \
                                       @Retry(name = "a") void n() throws Exception {} \
                                       @Bulkhead(name = "a") void o() throws InterruptedException {}
            resilience4j | FallbackOverloads | @Retry(name = "a", fallbackMethod = "f") void m(int a) {} \
                                               void f(int a, Exception e) {} void f(IOException e) {}
            resilience4j | `` | @Retry(name = "a", fallbackMethod = "f") void m(int a) {} \
                                void f(int a, IOException e) {} void f(Exception e) {}
            resilience4j | Publisher UncheckedTimeout | static final String F = "f"; \
                           @TimeLimiter(name = "a", fallbackMethod = F) Mono<String> m(int a) { return null; } \
                           private Mono<String> f(int a, RuntimeException e) { return null; }
            resilience4j | TimeLimit UncheckedTimeout | class Shop extends Base { \
                           @TimeLimiter(name = "a", fallbackMethod = "f") CompletionStage<String> m() { return null; } } \
                           class Base { CompletionStage<String> f(RuntimeException e) { return null; } }
            resilience4j | Publisher | @TimeLimiter(name = "a", fallbackMethod = "f") Mono<String> m() { return null; } \
                           Mono<String> f(IllegalStateException e) { return null; } void g(RuntimeException e) {}
            resilience4j | Publisher | @Retry(name = "a", fallbackMethod = "f") Mono<String> m() { return null; } \
                           Mono<String> f(RuntimeException e) { return null; }
            resilience4j | Lifecycle | @RateLimiter(name = "a") class Shop { @jakarta.annotation.PostConstruct void m() {} }
            resilience4j | Lifecycle | @RateLimiter(name = "a") class Shop { \
                                       @org.springframework.beans.factory.annotation.Autowired void setA(String a) {} }
            spring-retry | Lifecycle | @Retryable class Shop implements org.springframework.beans.factory.BeanNameAware { \
                                       public void setBeanName(String name) {} }
            resilience4j | `` | @RateLimiter(name = "a") class Shop { \
                                @org.springframework.beans.factory.annotation.Autowired Shop(String a) {} }
            resilience4j | InheritedPolicy | class Shop implements Api { public void m() {} public void n() {} } \
                                             interface Api { @Retry(name = "a") void m(); }
            resilience4j | InnerFallback | @Retry(name = "a") @Bulkhead(name = "a", fallbackMethod = "f") void m() {}
            resilience4j | ThreadPool | @Bulkhead(name = "a", type = Bulkhead.Type.THREADPOOL) void m() {}
            resilience4j | Configuration | @Retry(name = "a", configuration = "b") void m() {}
            resilience4j | Resilience4j Resilience4j | io.github.resilience4j.retry.RetryRegistry registry; \
                                                       int n() { return 1; } void m() { registry.toString(); }
            resilience4j | Resilience4j | <T> void m() { Runnable r = RetryConfig::ofDefaults; }
            resilience4j | Resilience4j | class Shop extends \
                                          org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder {}
            resilience4j | Resilience4j | final String cut = "@annotation(io.github.resilience4j.retry.annotation.Retry)";
            resilience4j | `` | void m(io.github.resilience4j.bulkhead.BulkheadFullException full) { full.getMessage(); }
            spring-retry | RetryContext | @Retryable int m() { return \
                           org.springframework.retry.support.RetrySynchronizationManager.getContext().getRetryCount(); }
            spring-retry | SpringRetry | Shop(RetryTemplate template) {}
            spring-retry | SpringRetry SpringRetry | Object bean = new Log(); \
                                                     class Log implements org.springframework.retry.RetryListener {}
            spring-retry | AsynchronousResult | @Retryable class Shop { public Mono<String> m() { return null; } }
            spring-retry | Attributes | @Retryable(listeners = "a") void m() {}
            spring-retry | Interrupt | @Retryable void m() throws InterruptedException {}
            spring-retry | Transaction | @org.springframework.transaction.annotation.Transactional class Shop { \
                                         @Retryable public void m() {} public void n() {} }
            resilience4j | Transaction | @org.springframework.transaction.annotation.Transactional class Shop { \
                                         @Bulkhead(name = "a", fallbackMethod = "f") void m() {} \
                                         @Bulkhead(name = "a") void n() {} void f(Exception e) {} }
            spring-retry | Recover | @Recover void a(IOException e) {}
            """)
    void code_getsItsMarks(String library, String marks, String members) {
        String after = new Project()
                .java("", "main", source(library, members))
                .migrate(library)
                .get(SHOP);

        assertThat(marks(after)).as(after).isEqualTo(marks);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            TimeoutException | boolean late(Throwable failure) { return failure instanceof TimeoutException; }
            TimeoutException | Object type = java.util.concurrent.TimeoutException.class;
            TimeoutException | void m(Future<?> f) throws Exception { try { f.get(1, null); } catch (TimeoutException e) {} }
            `` | void m() throws TimeoutException { throw new java.util.concurrent.TimeoutException(); }
            UncheckedTimeout | @ExceptionHandler void m(RuntimeException failure) {}
            UncheckedTimeout | @ExceptionHandler({IOException.class, RuntimeException.class}) void m() {}
            `` | @ExceptionHandler(IllegalStateException.class) void m(RuntimeException failure) {}
            UncheckedTimeout | Object m(Mono<String> call) { return call.onErrorComplete(RuntimeException.class); }
            UncheckedTimeout | java.util.function.Predicate<Object> test = java.lang.RuntimeException.class::isInstance;
            UncheckedTimeout | boolean m(Throwable failure) { return failure instanceof RuntimeException; }
            UncheckedTimeout | void m(Callable<?> c) throws Exception { try { c.call(); } catch (RuntimeException e) {} }
            UncheckedTimeout | `void m(Throwable t) throws Throwable { try { throw t; } catch (Error | RuntimeException e) {} }`
            `` | void m(CompletableFuture<?> f) { try { f.join(); } catch (RuntimeException e) { throw e; } }
            `` | RuntimeException m(RuntimeException e) { String.valueOf(RuntimeException.class); return new RuntimeException(e); }
            Flux | Object m(ReactiveCircuitBreaker breaker, Flux<String> call) { return breaker.run(call); }
            `` | Object m(ReactiveCircuitBreaker breaker, Mono<String> call) { return breaker.run(call); }
            WrappedFailure | Object m(org.springframework.cloud.client.circuitbreaker.CircuitBreaker breaker) { \
                             return breaker.run(() -> null, failure -> failure.getCause()); }
            """)
    void springCloud_inAnotherModule_causesMarks(String marks, String members) {
        String source = source(RESILIENCE4J, members);
        Project project = new Project().java("", "main", source);

        assertThat(marks(project.migrate(RESILIENCE4J).get(SHOP))).isEmpty();
        project.classPath(CLOUD_FACTORY).java("client", "main", "class Client {}");
        assertThat(marks(project.migrate(RESILIENCE4J).get(SHOP))).isEqualTo(marks);
    }

    @ParameterizedTest
    @CsvSource({
        "org.springframework.web.servlet.DispatcherServlet, CircuitBreaker, HttpStatus",
        "org.springframework.web.reactive.DispatcherHandler, RateLimiter, HttpStatus",
        "org.springframework.web.reactive.DispatcherHandler, Retry, ''",
        "org.springframework.web.client.RestClient, CircuitBreaker, ''"
    })
    void webApplication_withAPolicyThatRejects_isMarked(String onClassPath, String policy, String marks) {
        Map<String, String> changed = new Project()
                .java("client", "main", source(RESILIENCE4J, "@" + policy + "(name = \"a\") void m() {}"))
                .classPath(onClassPath)
                .java("", "main", "@org.springframework.boot.autoconfigure.SpringBootApplication class Shop {}")
                .migrate(RESILIENCE4J);

        assertThat(marks(changed.getOrDefault(SHOP, ""))).isEqualTo(marks);
    }

    @Test
    void mark_hasItsOwnLine_withTheDifferenceAndTheRemedy() {
        String source = """
                import io.github.resilience4j.retry.annotation.Retry;
                import reactor.core.publisher.Mono;

                class Shop {
                    /** Pays. */
                    @Retry(name = "bank")
                    public Mono<String> pay() {
                        return null;
                    }
                }
                """;
        String expected = """
                class Shop {
                    /** Pays. */
                    @ReviewPublisher("The body ran once, at the call, and now runs for each subscription and each retry. \
                Move what must happen once, such as creating an idempotency key, to the caller.")
                    @Idempotent
                    @Retry(name = "bank")
                    public Mono<String> pay() {
                        return null;
                    }
                }
                """;

        for (String newline : List.of("\n", "\r\n")) {
            Project project = new Project().java("", "main", source.replace("\n", newline));
            assertThat(project.migrate(RESILIENCE4J).get(SHOP)).endsWith(expected.replace("\n", newline));
        }
    }

    @Test
    void unusedImport_isRemoved_andAUsedOneStays() {
        String imports = "import io.github.resilience4j.retry.RetryConfig;\nimport java.util.List;\n\n";

        Map<String, String> changed = new Project()
                .java("", "main", "package a;\n\n" + imports + "class Shop {}")
                .java("", "main", imports + "class Used { RetryConfig config; }")
                .migrate(RESILIENCE4J);

        assertThat(changed.get(SHOP)).isEqualTo("package a;\n\nimport java.util.List;\n\nclass Shop {}");
        assertThat(changed.get("src/main/java/Used.java")).startsWith(imports);
    }

    @Test
    void kotlinFile_getsAnImportThatCannotBeResolved() {
        String path = "src/main/kotlin/Shop.kt";
        String source = "package a\n\nimport io.github.resilience4j.retry.annotation.Retry\n\nclass Shop\n";

        String after =
                new Project().text("", path, source).migrate(RESILIENCE4J).get(path);

        assertThat(after).matches("(?s)package a\n\nimport ReviewResilience4j // This code [^\n]+\nimport io.*");
    }

    @Test
    void bothRecipes_translateAFileThatTheFirstHasOnlyMarked() {
        String source = source(SPRING_RETRY, "io.github.resilience4j.retry.RetryConfig config; @Retryable void m() {}");

        String after = new Project()
                .java("", "main", source)
                .migrate(RESILIENCE4J, SPRING_RETRY)
                .get(SHOP);

        assertThat(marks(after)).isEqualTo("Resilience4j");
        assertThat(after).contains("@Retry(maxRetries = 2");
    }
}
