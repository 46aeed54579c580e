package dev.reknit.migration;

import static dev.reknit.migration.Project.RESILIENCE4J;
import static dev.reknit.migration.Project.SPRING_RETRY;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each row in the manual's tables of differences names marks that a recipe sets, and the tables name all marks. A
 * <i>mark</i> is a {@code Review…} annotation or comment with which a migration recipe points out a difference.
 */
@Tag("integration")
class DifferenceTablesTest {
    private static final String IMPORTS = """
            import java.util.concurrent.*;
            import org.springframework.transaction.annotation.Transactional;
            import reactor.core.publisher.*;
            """;

    private static final String OF_RESILIENCE4J = Example.header(RESILIENCE4J) + IMPORTS + """
            @org.springframework.boot.autoconfigure.SpringBootApplication
            class Shop implements Api {
                RetryConfig config;
                final String pointcut = "within(io.github.resilience4j.retry.*)";
                public void inherited() { onThis(); }
                @Retry(name = "a") @Transactional void onThis() throws InterruptedException {}
                @org.springframework.cache.annotation.Cacheable("a") @Retry(name = "a") int cached() { return 1; }
                @Retry(name = "a") Flux<String> flux() { return null; }
                @Retry(name = "a") org.reactivestreams.Publisher<String> other() { return null; }
                @Retry(name = "a") Future<String> plain() { return null; }
                @Retry(name = "a") @TimeLimiter(name = "a") @Bulkhead(name = "a")
                CompletionStage<String> stage() { return null; }
                @TimeLimiter(name = "#a", configuration = "b") void blocking() {}
                @Retry(name = "a") @CircuitBreaker(name = "Stock", fallbackMethod = "f") void inner(int a) {}
                void f(int a, Exception e) {}
                void f(TimeoutException e) {}
                @Bulkhead(name = "a", type = Bulkhead.Type.THREADPOOL) void pooled() {}
                @org.springframework.retry.annotation.Retryable @Bulkhead(name = "a") void both() {}
                Object cloud(org.springframework.cloud.client.circuitbreaker.CircuitBreaker breaker) {
                    return breaker.run(() -> null, failure -> failure.getCause() instanceof RuntimeException);
                }
            }
            interface Api { @Retry(name = "a") void inherited(); }
            @RateLimiter(name = "a") class Limited { @jakarta.annotation.PostConstruct void start() {} }
            """;

    private static final String OF_SPRING_RETRY = Example.header(SPRING_RETRY) + IMPORTS + """
            class Rates {
                RetryTemplate template;
                @Retryable(noRetryFor = IOException.class) Future<String> later() { return null; }
                @Retryable(retryFor = Error.class, noRetryFor = Error.class, stateful = true) Object lists() {
                    return org.springframework.retry.support.RetrySynchronizationManager.getContext();
                }
                @Recover void a(IOException e) {}
                @Recover void b(Exception e) {}
            }
            """;

    private static final Map<String, String> SOURCES = Map.of(
            "src/main/java/Shop.java", OF_RESILIENCE4J,
            "src/main/java/Rates.java", OF_SPRING_RETRY,
            "src/main/resources/application.yml", """
            resilience4j:
              circuitbreaker.instances.stock: { slidingWindowType: TIME_BASED, slowCallRateThreshold: 50 }
              ratelimiter.instances.a.limitRefreshPeriod: 1s
            """);

    /** The old libraries stay on the class path, as if another dependency brought them. */
    private static Map<String, String> migrated(Map<String, String> files) {
        Project project = new Project()
                .classPath(
                        "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JConfigBuilder",
                        "io.github.resilience4j.bulkhead.Bulkhead",
                        "org.springframework.web.servlet.DispatcherServlet");
        files.forEach((path, text) -> {
            if (path.endsWith(".java")) {
                project.java("", "main", text);
            } else {
                project.text("", path, text);
            }
        });
        Map<String, String> after = new HashMap<>(files);
        after.putAll(project.migrate(RESILIENCE4J, SPRING_RETRY));
        return after;
    }

    private static List<String> found(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private static List<String> marks(Map<String, String> files) {
        return found("[@ ]Review(\\w+)", String.join("\n", files.values()));
    }

    /** Returns the rows of the table whose head has a certain beginning. */
    private static List<String> rows(String page, String head) throws IOException {
        List<String> rows = Files.readAllLines(Path.of("../../../docs/reference", page)).stream()
                .dropWhile(each -> !each.startsWith(head))
                .takeWhile(each -> each.startsWith("|"))
                .skip(2)
                .toList();
        assertThat(rows).as(page).isNotEmpty();
        return rows;
    }

    @Test
    void eachRowHasAMark_andEachMarkARow() throws Exception {
        List<String> set = marks(migrated(SOURCES));
        Set<String> listed = new TreeSet<>();

        for (String page : List.of("migration.md", "resilience4j.md", "spring-retry.md")) {
            for (String row : rows(page, "| situation |")) {
                String[] cells = row.split("\\|", -1);
                assertThat(cells).as(row).hasSize(6);
                List<String> named = found("`(\\w+)`", cells[4]);
                assertThat(named).as(row).isNotEmpty().isSubsetOf(set);
                listed.addAll(named);
            }
        }
        for (String row : rows("migration.md", "| further marks |")) {
            listed.addAll(found("`(\\w+)`", row.split("\\|", -1)[1]));
        }

        assertThat(listed)
                .hasSameElementsAs(set)
                .hasSize(Class.forName("dev.reknit.spring.internal.rewrite.ReviewMark")
                        .getEnumConstants()
                        .length);
    }

    @Test
    void secondRun_addsNoMark() {
        Map<String, String> once = migrated(SOURCES);

        List<String> twice = marks(migrated(once));

        assertThat(twice).containsExactlyInAnyOrderElementsOf(marks(once));
    }
}
