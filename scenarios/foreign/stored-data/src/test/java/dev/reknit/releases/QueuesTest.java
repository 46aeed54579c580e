package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** This build continues the messages of {@code sendOrStart} that a release stored, and the runs that they started. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the fixtures record paths under /proc/self/cwd")
class QueuesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withQueues")
    void store_isContinued(Release release) throws IOException {
        release.unpack("queues", folder);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            application.run("reknit verify reknit-store");
            receiveAll(application);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#withQueues")
    void sharedStore_isContinued(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-queues", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            try (Application application = new Application(Release.THIS_BUILD, folder, Setup.database(true))) {
                receiveAll(application);
            }
        }
    }

    private void receiveAll(Application application) throws IOException {
        application.run("serve-edits");
        application.awaitResult("index-status blocked", "DONE STOPPED 0");

        assertThat(application.run("edit open a 2")).isEqualTo("DUPLICATE");
        assertThat(application.run("edit open f 9")).isEqualTo("ACCEPTED");
        application.awaitResult("index-status open", "DONE STOPPED 0");

        assertThat(application.run("index-status ignored")).isEqualTo("DONE STOPPED 1");
        application.run("edit ignored g 2");
        application.awaitResult("index-status ignored", "DONE STOPPED 0");

        assertThat(Files.readAllLines(folder.resolve("effects.txt")))
                .as("each edit, with the number of edits that its run had left")
                .map(each -> each.split(" ", -1)[1])
                .containsExactly("a2", "c1", "d2", "e1", "f1", "b2", "g1");
    }
}
