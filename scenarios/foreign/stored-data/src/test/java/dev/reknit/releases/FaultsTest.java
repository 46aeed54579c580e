package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.acme.released.Faults;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A run that has caught an exception of Reknit in a release catches the same exception when this build replays it. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class FaultsTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withFaults")
    void runsInAFolder_catchTheRecordedExceptions(Release release) throws IOException {
        release.unpack("faults", folder);
        finishRuns(release);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withFaults")
    void runsInASharedStore_catchTheRecordedExceptions(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-faults", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            Setup.execute(server, "update reknit_lease set expires = 1 where name like 'process %'");
            finishRuns(release, Setup.database(true));
        }
    }

    private void finishRuns(Release release, String... settings) throws IOException {
        Path effects = folder.resolve("effects.txt");
        String before = Files.readString(effects);
        List<String> thrown = release.expected("faults").lines().toList();
        assertThat(thrown).hasSameSizeAs(before.lines().toList());
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            application.run("serve-faults");
            for (String each : thrown) {
                List<String> parts = parts(each);
                // An exception may have gained fields since.
                assertThat(parts(application.run("finish-fault " + parts.get(0))))
                        .containsAll(parts);
            }
        }
        assertThat(effects).as("no step is executed again").hasContent(before);
    }

    static List<String> parts(String description) {
        return List.of(description.split(Pattern.quote(Faults.SEPARATOR), -1));
    }
}
