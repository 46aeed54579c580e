package dev.reknit.api.behaviour;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An accepted difference may name a case of a sweep, which not every run executes. */
class SkippedCasesTest {
    @TempDir
    Path api;

    @Test
    void listedCase_mustFailOnlyIfItRuns() throws IOException {
        Files.writeString(api.resolve("releases.txt"), "1 1234567 4 yes\n");
        Files.writeString(
                api.resolve("differences.txt"), "corrected: the sum\n    1234567 p.SumTest#adds[2] | was 4\n");

        assertThat(violationsAfterPassing("adds[1]")).isEmpty();
        assertThat(violationsAfterPassing("adds[2]")).hasSize(1);
        assertThat(violationsAfterPassing("subtracts[1]")).hasSize(1);
    }

    private List<String> violationsAfterPassing(String name) throws IOException {
        ExecutedCase passed = new ExecutedCase("p.SumTest", "p.SumTest#" + name, Optional.empty());
        return AcceptedDifferences.read(api, "1234567").violations(List.of(passed), List.of("p.SumTest"));
    }
}
