package dev.reknit.jdbc.workflow;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.ArgumentSuite;
import dev.reknit.workflow.BodyCallSuite;
import dev.reknit.workflow.ChildRunSuite;
import dev.reknit.workflow.ConcurrentSendersSuite;
import dev.reknit.workflow.ContinuationSuite;
import dev.reknit.workflow.FamilyCrashSuite;
import dev.reknit.workflow.MapCrashSuite;
import dev.reknit.workflow.MapSuite;
import dev.reknit.workflow.RepetitionSuite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Child runs, maps, published values, continuations and replays in a shared store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresFamilyTest {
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

    private Environment share(Environment environment) {
        pool.setJdbcUrl(server.newSchemaUrl());
        pool.setMinimumIdle(1);
        pool.setMaximumPoolSize(4);
        OrderNode.share(environment, pool, "1h");
        return environment;
    }

    private void shareAtomically(Environment environment) {
        try (Environment.Binding here = share(environment).bind()) {
            AtomicDataSource.of(pool);
        }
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
            shareAtomically(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Arguments extends ArgumentSuite {
        @Override
        protected void configure(Environment empty) {
            shareAtomically(empty);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Repetitions extends RepetitionSuite {
        @Override
        protected void configure(Environment empty) {
            shareAtomically(empty);
        }
    }

    @Nested
    class Maps extends MapSuite {
        @Override
        protected void configure(Environment empty) {
            shareAtomically(empty);
        }
    }

    @Nested
    class MapCrashes extends MapCrashSuite {
        @Override
        protected void configure(Environment empty) {
            shareAtomically(empty);
        }
    }

    @Nested
    class CallsOfBodies extends BodyCallSuite {
        @Override
        protected void configure(Environment empty) {
            shareAtomically(empty);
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
