package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs the tests of {@link WorkflowsTest} with a shared store in the application's PostgreSQL, and adds commits that
 * the server rejects.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
class PostgresWorkflowsTest extends WorkflowsTest {
    @AutoClose
    private static PostgresDatabase database;

    private final Map<Boolean, String> schemas = new HashMap<>();

    @BeforeAll
    static void startServer() throws Exception {
        database = new PostgresDatabase();
    }

    @Override
    String[] store(boolean atomic) {
        return new String[] {
            "rows.url=" + schemas.computeIfAbsent(atomic, unused -> database.newSchemaUrl()),
            "reknit.stores.default.type=jdbc",
            "reknit.stores.default.shared=on"
        };
    }

    @Test
    void deferredConstraintFails_noSuccessIsRecorded() {
        commitIsRejected(
                "alter table booking add unique (n), add parent int default 0 references booking (n) initially deferred",
                "booking_parent_fkey");
    }

    @Test
    void deferredTriggerFails_noSuccessIsRecorded() {
        commitIsRejected("""
            create function reject() returns trigger language plpgsql as $$ begin raise 'overdrawn'; end $$;
            create constraint trigger balance after insert on booking initially deferred
                for each row execute function reject()
            """, "overdrawn");
    }

    private void commitIsRejected(String constraint, String error) {
        application(true).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute(constraint);
            for (String way : WAYS) {
                assertThatThrownBy(() -> context.getBean(Teller.class).pay(way, Ending.COMMIT))
                        .as(way)
                        .hasStackTraceContaining(error)
                        .hasMessageNotContaining("null");
                assertThat(steps(way))
                        .as(way)
                        .isEqualTo(way.contains("atomic") ? List.of("FAILURE") : List.of("FAILURE", "compensated"));
                assertThat(Rows.take(jdbc)).isZero();
            }
        });
    }

    @Test
    void atomicStepCatchesAnErrorThatAbortsItsTransaction_fails() {
        application(true).run(context -> {
            assertThatThrownBy(() -> context.getBean(Teller.class).pay("atomic", Ending.CAUGHT_ERROR))
                    .hasStackTraceContaining("aborted");
            assertThat(steps("atomic")).containsExactly("FAILURE");
            assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isZero();
        });
    }

    @Test
    void atomicStepWithoutAtomicDataSource_blocksTheRun() {
        application(true).run(earlier -> assertThat(earlier).hasNotFailed()); // Its closed pool must not count.
        application(false).run(context -> {
            assertThatThrownBy(() -> context.getBean(Desk.class).book("atomic", false))
                    .hasMessageContainingAll("is blocked", "AtomicDataSource");
            assertThat(Rows.take(context.getBean(JdbcTemplate.class))).isZero();
        });
    }
}
