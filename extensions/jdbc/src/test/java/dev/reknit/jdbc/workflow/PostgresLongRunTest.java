package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.ExpirySuite;
import dev.reknit.workflow.LongInboxSuite;
import dev.reknit.workflow.ResumptionLimitSuite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs with many messages or resumptions, and the expiry of runs, in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresLongRunTest {
    private static PostgresDatabase server;

    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private void share(Environment environment) {
        pool.setJdbcUrl(server.newSchemaUrl());
        pool.setMinimumIdle(1);
        pool.setMaximumPoolSize(4);
        OrderNode.share(environment, pool, "1h");
        try (Environment.Binding here = environment.bind()) {
            AtomicDataSource.of(pool);
        }
    }

    @Nested
    class Expiry extends ExpirySuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }

    @Nested
    class Messages extends LongInboxSuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Resumptions extends ResumptionLimitSuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }
}
