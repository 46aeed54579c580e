package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.LastRelease;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.CollectorKillSuite;
import dev.reknit.workflow.CollectorNode;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a shared store. A lease takes an hour of virtual time. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresCollectorKillTest extends CollectorKillSuite {
    @AutoClose
    private static PostgresDatabase server;

    private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @Override
    protected List<String> options() {
        return Stream.of("type=jdbc", "url=" + schema.url, "name=shared", "shared=on", "lease=1h", "timeout=60s")
                .map(each -> "-Dreknit.store.default." + each)
                .toList();
    }

    @Override
    protected void outliveLease() {
        schema.advance(Duration.ofHours(1));
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void processesOfTheLastReleaseAndOfThisBuild_loseAndRepeatNoEvent(@TempDir Path folder) throws Exception {
        Path node = Path.of(CollectorNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path source = Path.of("../workflow/src/test/java/dev/reknit/workflow/CollectorNode.java");
        String released = LastRelease.withWoven(LastRelease.classPath() + File.pathSeparator + node, source, folder);
        sendUnderKills(1_000, 2, List.of(released, System.getProperty("java.class.path")));
    }
}
