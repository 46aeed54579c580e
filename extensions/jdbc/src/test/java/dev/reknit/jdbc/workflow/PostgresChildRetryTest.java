package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.ChildRetryCrashSuite;
import dev.reknit.workflow.ChildRetrySuite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Retries through failed children in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresChildRetryTest {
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
    }

    @Nested
    class Crashes extends ChildRetryCrashSuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Children extends ChildRetrySuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }
}
