package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;

/** The build weaves these tests with the starter on the class path, as it weaves an application. */
class BuildWarningsTest {
    static class Ledger {
        @Transactional
        @Retry
        public void retried() {}

        @Transactional
        @Timeout(value = 1000, mode = TimeoutMode.ABANDON)
        public void abandoned() {}

        @Transactional
        @Hedge(delay = 100)
        public void hedged() {}

        @Transactional
        @Redundant(alternates = "retried")
        public void withAlternate() {}
    }

    static class Fallbacks {
        @Fallback(fallbackMethod = "hidden")
        public void first() {}

        @Transactional
        private void hidden() {}

        @Fallback(fallbackMethod = "fixed")
        public void second() {}

        @Async
        final void fixed() {}

        @Fallback(fallbackMethod = "advised")
        public void third() {}

        @Transactional
        void advised() {}

        @Fallback(fallbackMethod = "plain")
        public void fourth() {}

        @Deprecated
        private void plain() {}
    }

    @Transactional
    static class Helpers {
        public void book(List<String> entries) {
            entries.forEach(each -> post());
            covered();
            annotated();
        }

        @Transactional(readOnly = true)
        public void read() {
            fetch();
        }

        @Retry
        private void post() {}

        @Retry
        public void covered() {}

        @Retry
        @Transactional
        private void annotated() {}

        @Retry
        private void fetch() {}
    }

    @Transactional
    static class Inheriting {
        @Fallback(fallbackMethod = "inherited")
        public void first() {}

        public void inherited() {}

        @Fallback(fallbackMethod = "declared")
        public void second() {}

        @Transactional
        public void declared() {}

        @Fallback(fallbackMethod = "hidden")
        public void third() {}

        private void hidden() {}
    }

    @Test
    void fallbackWithTheTransactionOfItsClass_isReported() throws IOException {
        assertThat(warnings(Inheriting.class))
                .singleElement()
                .asString()
                .contains("inherited() inherits a transaction");
    }

    private static List<String> warnings(Class<?> type) throws IOException {
        return Files.readAllLines(Path.of("target/reknit/weave-tests.txt")).stream()
                .filter(line -> line.contains(type.getName() + "."))
                .toList();
    }

    @Test
    void fallbackThatNoProxyIntercepts_isReportedWithItsAnnotations() throws IOException {
        assertThat(warnings(Fallbacks.class))
                .satisfiesExactlyInAnyOrder(
                        line -> assertThat(line).contains("hidden() is private", "@Transactional"),
                        line -> assertThat(line).contains("fixed() is final", "@Async"));
    }

    @Test
    void retriedHelperInItsCallersTransaction_isReported() throws IOException {
        assertThat(warnings(Helpers.class)).singleElement().asString().contains("post()", "transaction of book(List)");
    }

    /** The starter gives each attempt a transaction of its own. */
    @Test
    void transactionalMethodsWithPolicies_getNoWarning() throws IOException {
        List<String> report = Files.readAllLines(Path.of("target/reknit/weave-tests.txt"));

        assertThat(report).anyMatch(line -> line.contains("withAlternate()"));
        assertThat(report)
                .filteredOn(line -> line.contains(Ledger.class.getName()))
                .as("the heading of the class, and no warning")
                .hasSize(1);
    }
}
