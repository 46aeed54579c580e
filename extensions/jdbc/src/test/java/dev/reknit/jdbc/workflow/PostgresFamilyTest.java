package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.ChildRunSuite;
import dev.reknit.workflow.ConcurrentSendersSuite;
import dev.reknit.workflow.ContinuationSuite;
import dev.reknit.workflow.FamilyCrashSuite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Child runs, published values and continuations in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresFamilyTest {
    private static PostgresServer server;

    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("fsync=off");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private Environment share(Environment environment) {
        pool.setJdbcUrl(server.newSchemaUrl());
        pool.setMinimumIdle(1);
        pool.setMaximumPoolSize(4);
        OrderNode.share(environment, pool, "1h");
        return environment;
    }

    @Nested
    class Crashes extends FamilyCrashSuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Children extends ChildRunSuite {
        @Override
        protected void configure(Environment empty) {
            share(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Continuations extends ContinuationSuite {
        @Override
        protected void configure(Environment empty) {
            try (Environment.Binding here = share(empty).bind()) {
                AtomicDataSource.of(pool);
            }
        }
    }

    @Nested
    class ConcurrentSenders extends ConcurrentSendersSuite {
        @Override
        protected Environment environment() {
            return share(new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null));
        }
    }
}
