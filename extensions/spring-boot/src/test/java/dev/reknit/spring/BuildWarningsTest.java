package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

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

    /** The starter gives each attempt a transaction of its own. */
    @Test
    void transactionalMethodsWithPolicies_getNoWarning() throws IOException {
        List<String> report = Files.readAllLines(Path.of("target/reknit/weave-tests.txt"));

        assertThat(report).anyMatch(line -> line.contains("withAlternate()"));
        assertThat(report)
                .filteredOn(line -> line.contains("BuildWarningsTest"))
                .as("the heading of the class, and no warning")
                .hasSize(1);
    }
}
