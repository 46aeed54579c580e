package dev.reknit.weaver.project;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationFileTest {
    @TempDir
    private Path classes;

    private List<Problem> problems(String... lines) throws IOException {
        Files.write(classes.resolve(ConfigurationFile.NAME), List.of(lines), ISO_8859_1);
        return ConfigurationFile.read(classes).problems();
    }

    @Test
    void ambiguousSetting_isAWarning() throws IOException {
        assertThat(problems("Timeout/value = 1.000", "Retry/on = prüfe"))
                .allMatch(each -> each.severity() == Severity.WARNING)
                .extracting(Problem::line)
                .satisfiesExactly(
                        first -> assertThat(first).contains("Timeout/value = \"1.000\"", "may mean 1000"),
                        second -> assertThat(second).contains("read as ISO 8859-1", "prüfe"));
    }

    @Test
    void invalidSetting_isAnError() throws IOException {
        assertThat(problems("Timeout/value = soon"))
                .singleElement()
                .extracting(Problem::severity)
                .isEqualTo(Severity.ERROR);
    }
}
