package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.ClockSuite;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** The suite in a shared store, which has the clock of its database. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresClockTest extends ClockSuite {
    @AutoClose
    private static PostgresDatabase server;

    private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @Override
    protected Environment environment() {
        Environment created = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        pool.setJdbcUrl(schema.url);
        OrderNode.share(created, pool, "3s");
        return created;
    }

    @Override
    protected void shift(Duration by) {
        schema.advance(by);
    }
}
