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
 * This build reads and continues the final fields, JDK values, workflow exceptions and patches that a release stored,
 * also in a store that the release has copied.
 */
@Tag("integration")
class CatalogsTest {
    private static final String CAUGHT = "[rejected, lid, {post=[PT48H]}, class com.acme.released.Cart, file:/returns,"
            + " depot/127.0.0.1, 23505, java.lang.IllegalStateException: closed, Returns.java]";

    @TempDir
    Path folder;

    @Since5b2a88de
    void store_isContinuedAndOpenedAgain(Release release) throws IOException {
        release.unpack("catalogs", folder);
        String written = checkAndWrite(release);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("reknit verify reknit-store", "catalogs"))
                    .isEqualTo(written);
        }
    }

    @Since5b2a88de
    void copyInASharedStore_isContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("catalogs", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            checkAndWrite(release, Setup.database(true));
        }
    }

    @Since5b2a88de
    void copyOfASharedStore_isContinued(Release release) throws IOException {
        release.unpack("catalogs", folder);
        checkAndWrite(release, "store.default.folder=copy");
    }

    /** Returns the catalogs after further calls. */
    private String checkAndWrite(Release release, String... settings) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            assertThat(application.run("catalogs")).isEqualTo(release.expected("catalogs"));
            completeRuns(application);
            String written = application.run("title saved bb", "title logged bb", "catalogs");
            String indexes = " first [[a, bb, ccc], [ccc, bb, a], [ccc, bb, a]]";
            assertThat(written).contains("saved" + indexes, "logged" + indexes);
            return written;
        }
    }

    private void completeRuns(Application application) throws IOException {
        List<String> before = Files.readAllLines(folder.resolve("effects.txt"));
        assertThat(application.run("serve-returns", "return-state blocked")).isEqualTo("BLOCKED");
        assertThat(application.run("retry-return blocked", "close-return blocked"))
                .isEqualTo(CAUGHT + " true closed");
        assertThat(application.run("close-return retried")).isEqualTo(CAUGHT + " true closed");
        assertThat(application.run("close-return unpatched")).isEqualTo(CAUGHT + " false closed");

        List<String> all = Files.readAllLines(folder.resolve("effects.txt"));
        assertThat(all.subList(before.size(), all.size()))
                .as("only the step with the bug runs again, with its idempotency key")
                .isSubsetOf(before)
                .singleElement()
                .asString()
                .startsWith("blocked refund");
    }
}
