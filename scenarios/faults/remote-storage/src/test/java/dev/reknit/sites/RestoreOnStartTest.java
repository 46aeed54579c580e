package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether the workflow runs of a store that is restored from its site need an operator. */
class RestoreOnStartTest extends Places {
    @ParameterizedTest
    @CsvSource({"0s, true, true", "1h, true, false", "0s, false, false"})
    void runs_resumeOnlyIfNoCallCanBeLost(String maxLoss, boolean primaryResumes, boolean resumes) throws IOException {
        write(primaryResumes ? "store/resume-workflows" : "store/other", "");
        book("main", "one", "ship.to=" + site, "ship.maxLoss=" + maxLoss);

        try (Program pod = start("empty", "ship.to=" + site, "ship.restoreOnStart=on")) {
            assertThat(ledger(pod, "main").entries()).containsExactly("one");
        }

        assertThat(Files.exists(at("empty/resume-workflows"))).isEqualTo(resumes);
    }
}
