package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The workflow runs that a release left unfinished complete with their recorded outcomes. */
@Tag("integration")
class UnfinishedRunsTest {
    private static final List<String> SUCCEEDING = List.of("done", "running", "sleeping", "retrying");
    private static final List<String> FAILING = List.of("failed", "undoing", "blocked");

    @TempDir
    Path folder;

    @SinceFormat4
    @SlowExcept({1, 2})
    void runsInAFolder_areCompleted(Release release) throws IOException {
        release.unpack("runs", folder);
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            complete(application);
        }
    }

    @SinceFormat4
    @SlowExcept(1)
    void sharedStore_keepsItsObjectsAndCompletesItsRuns(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("shared", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            Setup.execute(server, "update reknit_lease set expires = 1 where expires > 0");
            try (Application application = new Application(Release.THIS_BUILD, folder, Setup.database(true))) {
                assertThat(application.run("connect", "carts").lines().filter(each -> each.startsWith("user")))
                        .containsExactlyElementsOf(
                                release.expected("shared").lines().toList());
                complete(application);
            }
        }
    }

    private void complete(Application application) throws IOException {
        List<String> before = Files.readAllLines(folder.resolve("effects.txt"));
        assertThat(application.run("serve", "run blocked")).isEqualTo("BLOCKED");
        try (Application operator = new Application(Release.THIS_BUILD, folder)) {
            operator.run("reknit runs " + application.pid() + " retry place blocked");
        }

        for (String key : SUCCEEDING) {
            assertThat(application.run("result " + key)).isEqualTo("[450, 50] no coupon shipped");
        }
        for (String key : FAILING) {
            application.awaitResult("run " + key, "FAILED");
        }
        assertThat(application.run("carts").lines())
                .as("each atomic step has run once")
                .filteredOn(each -> each.endsWith(" [parcel]"))
                .hasSize(SUCCEEDING.size() + FAILING.size());

        List<String> all = Files.readAllLines(folder.resolve("effects.txt"));
        List<String> after = all.subList(before.size(), all.size());
        assertThat(after)
                .as("no recorded step runs again")
                .map(each -> each.substring(0, each.lastIndexOf(' ')))
                .containsExactlyInAnyOrder(
                        "running ship", "sleeping ship", "retrying ship", "undoing release", "blocked release");
        assertThat(after)
                .as("a repeated step keeps its idempotency key")
                .filteredOn(each -> !each.startsWith("sleeping"))
                .isSubsetOf(before);
    }
}
