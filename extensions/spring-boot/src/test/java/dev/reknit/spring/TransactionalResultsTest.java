package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Rows stay exactly if the result of their attempt can reach the caller. */
@ReknitTest
class TransactionalResultsTest {
    private final EmbeddedDatabase database = new EmbeddedDatabaseBuilder()
            .generateUniqueName(true)
            .setType(EmbeddedDatabaseType.H2)
            .build();
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private int attempts;

    @Transactional
    @Classify(failIf = "isDeclined")
    static class Orders {
        @Retry(jitter = 0)
        public String retried(Supplier<String> work) {
            return work.get();
        }

        @Fallback(fallbackMethod = "none")
        public String replaced(Supplier<String> work) {
            return work.get();
        }

        @CircuitBreaker
        public String delivered(Supplier<String> work) {
            return work.get();
        }

        @Retry(jitter = 0, on = "isUnfinished")
        public String inRounds(Supplier<String> work) {
            return work.get();
        }

        @Retry(jitter = 0, maxRetries = 1)
        @Timeout(60_000)
        public String timed(Supplier<String> work) {
            return work.get();
        }

        public String enclosing(Supplier<String> work) {
            return work.get();
        }

        private String none(Supplier<String> work) {
            return "none";
        }

        private boolean isDeclined(String result) {
            return result.equals("declined");
        }

        private boolean isUnfinished(String result) {
            return result.equals("more");
        }
    }

    private Orders start() {
        jdbc.execute("create table orders(attempt int)");
        context.register(TransactionsTest.OfClasses.class, ReknitAutoConfiguration.class, Orders.class);
        context.registerBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database));
        context.refresh();
        return context.getBean(Orders.class);
    }

    @AfterEach
    void stop() {
        context.close();
        database.shutdown();
    }

    private Supplier<String> inserting(String... results) {
        return () -> {
            jdbc.update("insert into orders values (?)", ++attempts);
            return results[Math.min(attempts, results.length) - 1];
        };
    }

    private List<Integer> rows() {
        return jdbc.query("select attempt from orders", (row, _) -> row.getInt(1));
    }

    @Test
    void retriedResults_areRolledBack() {
        assertThat(start().retried(inserting("declined", "declined", "placed"))).isEqualTo("placed");
        assertThat(rows()).containsExactly(3);
    }

    @Test
    void resultThatAFallbackReplaces_isRolledBack() {
        assertThat(start().replaced(inserting("declined"))).isEqualTo("none");
        assertThat(rows()).isEmpty();
    }

    @Test
    void failedResultThatNoPolicyReplaces_keepsItsRow() {
        assertThat(start().delivered(inserting("declined"))).isEqualTo("declined");
        assertThat(rows()).containsExactly(1);
    }

    @Test
    void rounds_areEachCommitted() {
        assertThat(start().inRounds(inserting("more", "more", "done"))).isEqualTo("done");
        assertThat(rows()).containsExactly(1, 2, 3);
    }

    @Test
    void failedResultInTheCallersTransaction_reachesTheCaller() {
        Orders orders = start();

        assertThat(orders.enclosing(() -> orders.retried(inserting("declined", "placed"))))
                .isEqualTo("declined");
        assertThat(rows()).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void commitIsLate_callerGetsTheResult(boolean isBefore, VirtualTime time) {
        Supplier<String> work = () -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    time.advance(Duration.ofMinutes(isBefore ? 2 : 0));
                }

                @Override
                public void afterCommit() {
                    time.advance(Duration.ofMinutes(isBefore ? 0 : 2));
                }
            });
            return inserting("placed").get();
        };

        assertThat(start().timed(work)).isEqualTo("placed");
        assertThat(rows()).containsExactly(1);
    }

    @Test
    void bodyIsLate_isRolledBack(VirtualTime time) {
        Orders orders = start();

        assertThatThrownBy(() -> orders.timed(() -> {
                    String result = inserting("placed").get();
                    time.advance(Duration.ofMinutes(2));
                    return result;
                }))
                .isInstanceOf(TimeoutException.class);
        assertThat(rows()).isEmpty();
    }
}
