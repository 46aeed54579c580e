package dev.reknit.jdbc.drivers;

import static dev.reknit.Verdict.ANSWER;
import static dev.reknit.Verdict.CONFLICT;
import static dev.reknit.Verdict.NOT_EXECUTED;
import static dev.reknit.Verdict.PERMANENT;
import static dev.reknit.Verdict.TRANSIENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Verdict.Repeat;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.transaction.NotCommittedException;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The failures of PostgreSQL and its driver. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class PostgresDriverTest {
    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.of(new PostgresServer("deadlock_timeout=50ms"));
    }

    @AfterAll
    static void stop() {
        server.close().run();
    }

    /** The call changes no object, so no decision row could resolve a doubt. */
    @ParameterizedTest
    @ValueSource(strings = {"23503", "40001", "42501", "U0001"})
    void errorAtTheCommit_isACertainRefusal(String state) {
        DataSource database = new DriverManagerDataSource(server.newUrl().get());
        Program.createLedger(database);
        Program.run(database, """
            create function reject() returns trigger language plpgsql as $$ begin raise sqlstate '%s'; end $$;
            create constraint trigger late after insert on ledger initially deferred
                for each row execute function reject()
            """.formatted(state));
        try (Program program = new Program(new SimulatedDisk().open(), database)) {
            assertThatThrownBy(() -> program.till.atomically(() -> program.enter(1)))
                    .isInstanceOf(NotCommittedException.class)
                    .cause()
                    .hasFieldOrPropertyWithValue("SQLState", state);
        }
        assertThat(Program.sum(database)).isZero();
    }

    @Nested
    class Commits extends LostCommits {
        @Override
        Server server() {
            return server;
        }

        @Override
        Cell representative() {
            return new Cell(Caller.SPRING, true, true, false);
        }
    }

    @Nested
    class Verdicts extends ErrorVerdicts {
        @Override
        Server server() {
            return server;
        }

        @Override
        List<Case> cases() {
            return List.of(
                    of("duplicate key", "23505 0", ANSWER, "insert into item values (1, 1, 'a')"),
                    of("foreign key", "23503 0", ANSWER, "insert into line values (9)"),
                    of("check", "23514 0", ANSWER, "insert into item values (3, 0, 'a')"),
                    of("check of a view", "44000 0", ANSWER, "insert into small values (3, 10, 'a')"),
                    of("missing value", "23502 0", ANSWER, "insert into item (id) values (3)"),
                    of("text as a number", "22P02 0", ANSWER, "insert into item values (3, 'x', 'a')"),
                    of("too long", "22001 0", ANSWER, "insert into item values (3, 1, 'abcd')"),
                    of("syntax", "42601 0", ANSWER, "selekt"),
                    of("missing table", "42P01 0", ANSWER, "select * from missing"),
                    of("raised", "P0001 0", ANSWER, "do $$ begin raise 'no'; end $$"),
                    of("not in a transaction", "25P01 0", ANSWER, "savepoint s"),
                    of("in a transaction", "25001 0", ANSWER, "begin", "vacuum"),
                    new Case("aborted transaction", "25P02 0", ANSWER, this::continueAfterError),
                    of("read-only", "25006 0", NOT_EXECUTED, "begin read only", UPDATE),
                    new Case("idle transaction", "25P03 0", TRANSIENT, this::idleInTransaction),
                    of("statement timeout", "57014 0", TRANSIENT, "set statement_timeout = 50", "select pg_sleep(60)"),
                    of("terminated", "57P01 0", TRANSIENT, "select pg_terminate_backend(pg_backend_pid())"),
                    new Case("deadlock", "40P01 0", CONFLICT, this::deadlock),
                    new Case("serialization", "40001 0", CONFLICT, this::updateStaleRow),
                    new Case(
                            "lock timeout",
                            "55P03 0",
                            CONFLICT.with(Repeat.IF_IDEMPOTENT),
                            () -> updateLockedRow("set lock_timeout = 1")),
                    new Case("connection limit", "53300 0", NOT_EXECUTED, () -> {
                        run("create user limited connection limit 0");
                        connect(url.replace("user=postgres", "user=limited"));
                    }),
                    new Case("unknown user", "28000 0", PERMANENT, () -> connect(url.replace("=postgres", "=nobody"))));
        }

        private void continueAfterError() throws SQLException {
            Connection connection = run("begin");
            assertThatThrownBy(() -> Program.run(connection, "select 1 / 0"));
            Program.run(connection, UPDATE);
        }

        private void updateStaleRow() throws SQLException {
            Connection stale = run("begin isolation level repeatable read", "select * from item");
            run(UPDATE);
            Program.run(stale, UPDATE);
        }

        private void idleInTransaction() throws SQLException {
            Connection idle = run();
            long pid = number(idle, "select pg_backend_pid()");
            Program.run(idle, "begin; set idle_in_transaction_session_timeout = 1");
            JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
            Instance.await(() -> sql.queryForList("select 1 from pg_stat_activity where pid = " + pid)
                    .isEmpty());
            Program.run(idle, UPDATE);
        }
    }
}
