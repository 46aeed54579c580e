package dev.reknit.jdbc.drivers;

import static dev.reknit.Verdict.ANSWER;
import static dev.reknit.Verdict.NOT_EXECUTED;
import static dev.reknit.Verdict.TRANSIENT;

import dev.reknit.jdbc.Program;
import dev.reknit.samples.postgres.MySqlServer;
import java.sql.Connection;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** The failures of MariaDB and its driver. */
@EnabledIf("dev.reknit.samples.postgres.MySqlServer#isMariaDbExpected")
@Timeout(300)
@Tag("integration")
class MariaDbDriverTest {
    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.of(MySqlServer.mariaDb(), "");
    }

    @AfterAll
    static void stop() {
        server.close().run();
    }

    @Nested
    class Commits extends LostCommits {
        @Override
        Server server() {
            return server;
        }

        @Override
        Cell representative() {
            return new Cell(Caller.ATOMIC, true, true, false);
        }
    }

    @Nested
    class Sessions extends LostSessions {
        @Override
        Server server() {
            return server;
        }
    }

    @Nested
    class Verdicts extends MySqlVerdicts {
        @Override
        Server server() {
            return server;
        }

        @Override
        List<Case> ownCases() {
            return List.of(
                    of("check", "23000 4025", ANSWER, CHECK),
                    of("check of a view", "44000 1369", ANSWER, VIEW_CHECK),
                    of("text as a number", "22007 1366", ANSWER, TEXT_AS_NUMBER),
                    of("killed", "70100 1927", TRANSIENT, "kill connection_id()"),
                    new Case(
                            "lock timeout",
                            "HY000 1205",
                            TRANSIENT,
                            () -> updateLockedRow("set innodb_lock_wait_timeout = 0")),
                    new Case("lost transaction", "25S03 0", IN_DOUBT, () -> loseReply("update", "", false)),
                    new Case("reconnected in a commit", "25S03 0", IN_DOUBT, () -> loseReply("COMMIT", "", false)),
                    new Case("failed reconnection", "08000 0", TRANSIENT, () -> loseReply("COMMIT", "", true)),
                    new Case("connection limit", "HY000 1040", NOT_EXECUTED, () -> {
                        Connection first = run("set global max_connections = 10");
                        try {
                            for (int i = 0; i < 20; i++) {
                                connect(url);
                            }
                        } finally {
                            Program.run(first, "set global max_connections = default");
                        }
                    }));
        }
    }
}
