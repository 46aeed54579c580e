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
import org.junit.jupiter.api.io.TempDir;

/**
 * This build reads and continues the child runs, published values, continuations and comparators that a release stored.
 */
@Tag("integration")
class BatchesTest {
    @TempDir
    Path folder;

    @SinceCbcd321e
    void store_isContinuedAndOpenedAgain(Release release) throws IOException {
        release.unpack("batches", folder);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            checkRankings(application);
            completeBatch(application);
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            application.run("reknit verify reknit-store");
            checkRankings(application);
        }
    }

    @SinceCbcd321e
    void sharedStore_isContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-batches", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            try (Application application = new Application(Release.THIS_BUILD, folder, Setup.database(true))) {
                checkRankings(application);
                completeBatch(application);
            }
        }
    }

    private static void checkRankings(Application application) throws IOException {
        for (String key : List.of("saved", "logged")) {
            assertThat(application.run("rank " + key + " aa"))
                    .isEqualTo("[z, aa, mmm] [mmm, aa, z] [[z, aa, mmm], [mmm, aa, z], [z, aa, mmm]]");
        }
    }

    private void completeBatch(Application application) throws IOException {
        int before = Files.readAllLines(folder.resolve("effects.txt")).size();
        String results = "fast1, bad1 is unreadable, slow1; fast2, bad2 is unreadable";
        assertThat(application.run("serve-batches", "batch-status")).endsWith("[page=2, results=" + results + "]");
        assertThat(application.run("approve slow2", "batch-result")).isEqualTo(results + ", slow2");
        assertThat(Files.readAllLines(folder.resolve("effects.txt")).stream().skip(before))
                .as("no recorded step runs again")
                .singleElement()
                .asString()
                .startsWith("slow2 approve");
    }
}
