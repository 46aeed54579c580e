package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build continues the blocked and completed steps that a release stored, and its object with ephemeral parts. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class RepairsTest {
    @TempDir
    Path folder;

    static Stream<Release> releases() throws IOException, URISyntaxException {
        return Release.frozen().stream()
                .filter(each -> Files.exists(each.folder().resolve("repairs.zip")));
    }

    @Test
    void storeOfThisBuild_isContinued() throws IOException {
        RepairsProcess.run("write", folder);
        finish();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void store_isContinued(Release release) throws IOException {
        release.unpack("repairs", folder);
        try (Application operator = new Application(Release.THIS_BUILD, folder)) {
            operator.run("reknit verify reknit-store");
        }
        finish();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void sharedStore_isContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-repairs", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            finish(Setup.database(true));
        }
    }

    private void finish(String... settings) throws IOException {
        Path effects = folder.resolve("effects.txt");
        String before = Files.readString(effects);

        assertThat(RepairsProcess.run("finish", folder, settings))
                .containsExactly(
                        "IllegalStateException",
                        "north sold [tea, jam], logged [gin], printed [gin]",
                        "wrong type IllegalArgumentException",
                        "blocked R-3 signed",
                        "completed R-1 signed",
                        "declined FAILED");
        assertThat(effects).as("no step or undo method is executed again").hasContent(before);
    }
}
