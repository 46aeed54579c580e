package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Classify;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.samples.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Import;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;

/** PostgreSQL aborts a serializable transaction, and the retry runs in a new one. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class SerializationFailureTest {
    @Import({ReknitAutoConfiguration.class, Rows.class, Orders.class})
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Application {}

    static class Orders {
        @Autowired
        private JdbcTemplate jdbc;

        @Retry(retryOn = ConcurrencyFailureException.class, jitter = 0)
        @Transactional(isolation = Isolation.SERIALIZABLE)
        void place(IntConsumer afterRead) {
            int sold = jdbc.queryForObject("select sold from article", Integer.class);
            afterRead.accept(sold);
            Rows.insert(jdbc);
            jdbc.update("update article set sold = ?", sold + 1);
        }

        /** The read-only transaction stands for a declaration of idempotency. */
        @Retry(jitter = 0)
        @Classify(SqlFailures.class)
        @Transactional(readOnly = true)
        int sold(Runnable beforeRead) {
            beforeRead.run();
            return jdbc.queryForObject("select sold from article", Integer.class);
        }
    }

    @Test
    void anotherTransactionCommitsFirst_retryReadsItsValue_andKeepsNoRowOfTheFirstAttempt() throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(server.url()));
            other.execute("create table article as select 0 as sold");
            List<Integer> read = new ArrayList<>();

            new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withPropertyValues("rows.url=" + server.url())
                    .run(context -> context.getBean(Orders.class).place(sold -> {
                        read.add(sold);
                        other.update("update article set sold = 10 where sold = 0");
                    }));

            assertThat(read).containsExactly(0, 10);
            assertThat(other.queryForObject("select sold from article", Integer.class))
                    .isEqualTo(11);
            assertThat(Rows.take(other)).isOne();
        }
    }

    @Test
    void readOnlyQuery_isRetriedAfterItsConnectionIsLost() throws Exception {
        try (PostgresServer server = new PostgresServer()) {
            JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(server.url()));
            other.execute("create table article as select 3 as sold");
            AtomicInteger attempts = new AtomicInteger();

            new ApplicationContextRunner()
                    .withUserConfiguration(Application.class)
                    .withPropertyValues("rows.url=" + server.url())
                    .run(context -> assertThat(context.getBean(Orders.class).sold(() -> {
                                if (attempts.incrementAndGet() == 1) {
                                    context.getBean(JdbcTemplate.class)
                                            .execute("select pg_terminate_backend(pg_backend_pid())");
                                }
                            }))
                            .isEqualTo(3));

            assertThat(attempts).hasValue(2);
        }
    }
}
