package dev.reknit.jdbc.workflow;

import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.MapKillSuite;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The suite in a shared store. A lease takes an hour of virtual time. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresMapKillTest extends MapKillSuite {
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
}
