package dev.reknit.sites;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.sites.woven.Greeter;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.workflow.Workflows;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The packaged command has the workflow engine in one jar, and finds the PostgreSQL run store in another. */
@Timeout(120)
@ReknitTest
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class LauncherRunsTest {
    @Test
    void runsOfAnEncryptedSharedStore_areReadAndChanged(@TempDir Path folder, Environment environment)
            throws Exception {
        String key = "k1=" + Base64.getEncoder().encodeToString(new byte[32]);
        Path keys = Files.writeString(Files.createTempFile(folder, "keys", ""), key);
        try (PostgresDatabase database = new PostgresDatabase()) {
            String url = database.url();
            Map.of("type", "jdbc", "shared", "on", "url", url, "encryption", "file:" + keys)
                    .forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
            Greeter greeter = new Greeter();
            Workflows.Serving serving = Workflows.serve(greeter);
            try (serving) {
                greeter.send("ann");
            } finally {
                Reknit.shutdown(environment);
            }

            Launcher reknit = Launcher.in(folder).with(Map.of("KEYS", key));
            assertThat(reknit.run(0, "runs", url, "show", "mail", "ann", "--key-variable", "KEYS"))
                    .contains("done", "send");
            reknit.run(0, "runs", url, "delete", "mail", "ann");
            assertThat(reknit.run(0, "runs", url)).contains("No runs found");
        }
    }
}
