package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A process of the last release and one of this build use the same objects and runs in a shared store, and lose and
 * repeat nothing. The property {@code releasedClassPath} is that of {@link RollingUpgradeTest}.
 */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "releasedClassPath", matches = ".+")
class SharedStoreUpgradeTest {
    private static final int USERS = 5;
    private static final int ROUNDS = 10;

    /** The articles that each cart must have. */
    private final List<String> articles = new ArrayList<>();

    @TempDir
    Path folder;

    @Test
    void processesOfBothReleases_shareObjectsAndRuns() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            try (Application old = start(System.getProperty("releasedClassPath"))) {
                old.run("fill " + USERS + " tea", "rank shared z", "serve-batches", "batch");
                articles.add("tea");
                old.awaitResult("batch-status", "WAITING Status[page=1, results=fast1, bad1 is unreadable]");
                try (Application updated = start(Release.THIS_BUILD)) {
                    updated.run("serve-batches", "approve slow1");
                    fillConcurrently(old, updated);
                    updated.run("rank shared mmm", "checkpoint");
                    assertThat(old.run("rank shared aa")).startsWith("[z, aa, mmm] [mmm, aa, z]");
                    old.run("checkpoint");
                    old.stop();

                    assertThat(updated.run("rank shared bbbb")).startsWith("[z, aa, mmm, bbbb] [bbbb, mmm, aa, z]");
                    checkBatchCompletes(updated);
                    assertThat(old.log() + updated.log()).doesNotContain("ERROR");
                }
            }
            try (Application successor = start(Release.THIS_BUILD)) {
                checkCarts(successor.run("carts"));
            }
        }
    }

    private void fillConcurrently(Application old, Application updated) throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            old.send("fill " + USERS + " old" + round);
            updated.run("fill " + USERS + " new" + round);
            old.receive();
            articles.addAll(List.of("old" + round, "new" + round));
            if (round % 3 == 0) {
                (round % 2 == 0 ? old : updated).run("checkpoint");
            }
            String carts = updated.run("carts");
            checkCarts(carts);
            assertThat(old.run("carts")).isEqualTo(carts);
        }
    }

    private void checkCarts(String carts) {
        assertThat(carts.lines().filter(each -> each.matches("user\\d \\[.*]")))
                .hasSize(USERS)
                .allSatisfy(each -> assertThat(each.replaceAll(".*\\[|]", "").split(", ", -1))
                        .containsExactlyInAnyOrderElementsOf(articles));
    }

    private void checkBatchCompletes(Application application) throws IOException {
        assertThat(application.run("approve slow2", "batch-result"))
                .isEqualTo("fast1, bad1 is unreadable, slow1; fast2, bad2 is unreadable, slow2");
        assertThat(Files.readAllLines(folder.resolve("effects.txt")))
                .as("each step of the six children")
                .hasSize(8)
                .doesNotHaveDuplicates();
    }

    private Application start(String classPath) throws IOException {
        return new Application(classPath, folder, Setup.database(true));
    }
}
