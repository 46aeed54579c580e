package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The total number of attempts of nested retries is reported. */
class NestedRetriesTest {
    private static final String CURE = " for one call, unless settings change maxRetries;"
            + " remove @Retry from one of them, or put one on the class for both";

    static class Own {
        @Retry
        public void place() {
            check();
        }

        @Retry
        public void check() {
            through();
        }

        private void through() {
            load();
        }

        @Retry(maxRetries = 1)
        public void load() {}

        @Retry(maxRetries = 0)
        public void once() {
            load();
        }

        @Retry
        public void again(int levels) {
            again(levels - 1);
        }

        @Retry(maxRetries = -1)
        public void forEver() {
            load();
        }
    }

    @Retry
    static class OfClass {
        public void place() {
            load();
        }

        public void load() {}

        @Retry(maxRetries = 1)
        public void own() {
            load();
        }
    }

    static class Shared {
        @CircuitBreaker(name = "stock")
        @Bulkhead(scope = BreakerScope.CLASS)
        @RateLimit
        public void count() {
            count("main");
        }

        @CircuitBreaker(name = "stock")
        @Bulkhead(scope = BreakerScope.CLASS)
        @RateLimit
        public void count(String site) {}

        @CircuitBreaker(name = "other")
        @Bulkhead
        public void apart() {
            count();
        }
    }

    @CircuitBreaker(name = "stock")
    @Bulkhead(name = "stock")
    @RateLimit(name = "stock")
    static class SharedByClass {
        public void place() {
            load();
        }

        public void load() {}
    }

    @Test
    void methodsThatShareState_areReportedUnlessItIsABreaker() throws IOException {
        assertThat(warnings(Shared.class))
                .map(each -> each.replaceFirst("(breaker|bulkhead): .*", "$1"))
                .containsExactly("count(): @Bulkhead: calls count(String), which shares its bulkhead");
        assertThat(warnings(SharedByClass.class))
                .singleElement()
                .asString()
                .startsWith("place(): @RateLimit: calls load(), which shares its rate limit");
    }

    private static List<String> warnings(Class<?> type) throws IOException {
        ClassIndex index = ClassIndex.of(NestedRetriesTest.class.getClassLoader());
        byte[] classFile = index.read(type.getName().replace('.', '/'));
        assertThat(classFile).isNotNull();
        return Weaver.standard().weave(classFile, index).report().problems().stream()
                .map(Problem::line)
                .map(each -> each.replaceFirst("^[^$]*\\$[^.]*\\.", ""))
                .toList();
    }

    @Test
    void methodsWithTheirOwnRetries_multiplyTheAttempts() throws IOException {
        assertThat(warnings(Own.class))
                .containsExactly(
                        "place(): @Retry: calls check(), which also retries: up to 32" + CURE,
                        "check(): @Retry: calls load(), which also retries: up to 8" + CURE,
                        "again(int): @Retry: is recursive, so its attempts multiply at each level: up to 4^n for a call"
                                + " n levels deep; move @Retry to a method that starts the recursion, or to the step that"
                                + " can fail",
                        "forEver(): @Retry: calls load(), which also retries: up to endlessly many" + CURE);
    }

    @Test
    void classLevelRetry_countsOnce() throws IOException {
        assertThat(warnings(OfClass.class))
                .containsExactly("own(): @Retry: calls load(), which also retries: up to 8" + CURE);
    }
}
