package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build continues the subclasses of collections and the constants that a release stored. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class StockroomTest {
    private static final String CONTINUED = "north [tea, jam, oil, gin] 12 [t, j, o, g]"
            + " {gin=60 pieces 3, jam=48 pieces 3, oil=60 pieces 3, tea=0 pieces 3}";

    private static String run(Path folder, String command, String... settings) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            return application.run(command);
        }
    }

    @Test
    void storeOfThisBuild_isShownAndContinued(@TempDir Path folder) throws IOException {
        run(folder, "stockroom write");

        assertThat(run(folder, "reknit show reknit-store"))
                .contains("History (3)", "size = 9", "[2] = \"oil\"", "com.acme.released.Stockroom$Known.DOZENS");
        assertThat(run(folder, "stockroom gin")).isEqualTo(CONTINUED);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withStockroom")
    void store_isContinued(Release release, @TempDir Path folder) throws IOException {
        release.unpack("stockroom", folder);

        assertThat(run(folder, "stockroom gin")).isEqualTo(CONTINUED);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withStockroom")
    void sharedStore_isContinued(Release release, @TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-stockroom", folder);
        try (PostgresDatabase database = new PostgresDatabase()) {
            Setup.connect(folder, database);
            Setup.execute(database, Files.readString(folder.resolve("tables.sql")));

            assertThat(run(folder, "stockroom gin", Setup.database(true))).isEqualTo(CONTINUED);
        }
    }
}
