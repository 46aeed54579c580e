package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.Key;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** An atomic {@code @Transactional} step of a bean runs again after a conflict or an outage of the store's database. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class TransactionalStepOutageTest {
    private static final AtomicInteger EXECUTIONS = new AtomicInteger();
    private static volatile PostgresServer server;

    @Import({ReknitAutoConfiguration.class, Rows.class, Bank.class})
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    static class Bank {
        @Autowired
        private JdbcTemplate jdbc;

        @Workflow(name = "transfer")
        void transfer(@Key String id) throws Exception {
            book();
        }

        @Step
        @Atomic
        @Transactional
        void book() throws Exception {
            Rows.insert(jdbc);
            int execution = EXECUTIONS.incrementAndGet();
            if (execution == 1) {
                jdbc.execute("do $$ begin raise deadlock_detected; end $$");
            } else if (execution == 2) {
                server.kill();
                server.start();
            }
            Rows.insert(jdbc);
        }
    }

    @Test
    void deadlockAndThenRestart_isBookedOnce() throws Exception {
        try (PostgresServer started = new PostgresServer()) {
            server = started;
            new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withPropertyValues(
                            "rows.url=" + started.newSchemaUrl(),
                            "reknit.stores.default.type=jdbc",
                            "reknit.stores.default.shared=on")
                    .run(context -> {
                        Workflows.start(() -> context.getBean(Bank.class).transfer("a"))
                                .await(Duration.ofMinutes(2));
                        assertThat(EXECUTIONS).hasValueGreaterThanOrEqualTo(3);
                        assertThat(Rows.take(context.getBean(JdbcTemplate.class)))
                                .isEqualTo(2);
                    });
        }
    }
}
