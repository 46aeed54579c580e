package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.EndedRunSuite;
import dev.reknit.workflow.KeySuite;
import dev.reknit.workflow.ReplySuite;
import dev.reknit.workflow.SendOrStartSuite;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** Messages and children around the ends of runs, in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresEndedRunTest {
    @AutoClose
    private static PostgresDatabase server;

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    /** The store keeps one connection, so the application has only one. */
    private void shareOneConnection(Environment environment) {
        pool.setMaximumPoolSize(2);
        pool.setJdbcUrl(server.newSchemaUrl());
        try (Environment.Binding here = OrderNode.share(environment, pool, "1h").bind()) {
            AtomicDataSource.of(pool);
        }
    }

    @Nested
    class EndedRun extends EndedRunSuite {
        @Override
        protected void configure(Environment empty) {
            shareOneConnection(empty);
        }
    }

    @Nested
    class SendOrStart extends SendOrStartSuite {
        @Override
        protected void configure(Environment empty) {
            shareOneConnection(empty);
        }
    }

    @Nested
    class Key extends KeySuite {
        @Override
        protected void configure(Environment empty) {
            shareOneConnection(empty);
        }
    }

    @Nested
    class Reply extends ReplySuite {
        @Override
        protected void configure(Environment empty) {
            shareOneConnection(empty);
        }
    }
}
