package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build reads and continues what a release stored: comparators with two names, enum arrays, added fields with
 * initializers, and retried child runs.
 */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class ShelvesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withShelves")
    void store_isContinuedAndOpenedAgain(Release release) throws IOException {
        release.unpack("shelves", folder);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            checkAndExtendShelves(application);
            completeTours(application);
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            application.run("reknit verify reknit-store");
            checkExtendedShelves(application);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withShelves")
    void sharedStore_isContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-shelves", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            try (Application application = new Application(Release.THIS_BUILD, folder, Setup.database(true))) {
                checkAndExtendShelves(application);
                completeTours(application);
            }
        }
    }

    private static void checkAndExtendShelves(Application application) throws IOException {
        String rest = " [[z, mmm]] Enum[WEDNESDAY, LARGE] Size[SMALL, LARGE] [z from release, mmm from release]";
        assertThat(application.run("shelf saved")).isEqualTo("[z, mmm] [z, mmm]" + rest);
        assertThat(application.run("shelf logged")).isEqualTo("[z, mmm] [mmm, z]" + rest);
        assertThat(application.run("shelf unopened"))
                .isEqualTo("[z] [z] [[z]] Enum[MONDAY, LARGE] Size[SMALL, LARGE] [z from later]");
        application.run("shelve saved aa", "shelve logged aa");
        checkExtendedShelves(application);
    }

    private static void checkExtendedShelves(Application application) throws IOException {
        String rest =
                " [[z, aa, mmm]] Enum[TUESDAY, LARGE] Size[SMALL, LARGE] [z from release, mmm from release, aa from later]";
        assertThat(application.run("shelf saved")).isEqualTo("[z, aa, mmm] [z, aa, mmm]" + rest);
        assertThat(application.run("shelf logged")).isEqualTo("[z, aa, mmm] [mmm, aa, z]" + rest);
    }

    private void completeTours(Application application) throws IOException {
        List<String> before = Files.readAllLines(folder.resolve("effects.txt"));
        assertThat(application.run("serve-deliveries", "sign retried2", "tour-result retried"))
                .isEqualTo("delivered retried1 signed");

        assertThat(application.run("delivery-state tour failed")).isEqualTo("FAILED");
        application.run("retry-tour failed");
        application.awaitResult("delivery-state stop failed2", "WAITING");
        assertThat(application.run("sign failed2", "tour-result failed")).isEqualTo("delivered failed1 signed");

        assertThat(Files.readAllLines(folder.resolve("effects.txt")).stream().skip(before.size()))
                .as("only the failed steps run again, with their idempotency keys")
                .containsExactlyInAnyOrderElementsOf(before.stream()
                        .filter(each -> each.startsWith("failed"))
                        .distinct()
                        .toList());
    }
}
