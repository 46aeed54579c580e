package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The workflow messages that a release accepted are received once, and its recorded exceptions keep their fields. */
@Tag("integration")
class MessagesTest {
    private static final String CAUGHT = "over budget 500 [ann, bob] java.lang.ArithmeticException: overflow";

    @TempDir
    Path folder;

    @Since965233e2
    void messagesInAFolder_areReceived(Release release) throws IOException {
        release.unpack("messages", folder);
        complete();
    }

    @Since965233e2
    void messagesInASharedStore_areReceived(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared-messages", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            Setup.execute(server, "update reknit_lease set expires = 1 where expires > 0");
            complete(Setup.database(true));
        }
    }

    private void complete(String... settings) throws IOException {
        try (Application application = new Application(Release.THIS_BUILD, folder, settings)) {
            assertThat(application.run("serve-approvals", "send open vote ann")).isEqualTo("DUPLICATE");
            assertThat(application.run("send open vote bob")).isEqualTo("DUPLICATE");
            assertThat(application.run("send open veto eve", "send open close dan", "approval open"))
                    .isEqualTo(CAUGHT + ", [ann, none, dan, bob]");
            assertThat(application.run("claim early", "send early close dan", "approval early"))
                    .isEqualTo(CAUGHT + ", [cy, none, dan, none]");
        }
        assertThat(Files.readAllLines(folder.resolve("effects.txt")))
                .as("no recorded step runs again")
                .map(each -> each.substring(0, each.lastIndexOf(' ')))
                .containsExactly("open check", "open count", "early check", "early count");
    }
}
