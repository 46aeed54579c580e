package dev.reknit.jdbc.drivers;

import static dev.reknit.Verdict.ANSWER;
import static dev.reknit.Verdict.CONFLICT;
import static dev.reknit.Verdict.NOT_EXECUTED;
import static dev.reknit.Verdict.PERMANENT;
import static dev.reknit.Verdict.TRANSIENT;

import dev.reknit.samples.postgres.MySqlServer;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/** The failures of MySQL and Connector/J. */
@EnabledIf("dev.reknit.samples.postgres.MySqlServer#isMySqlExpected")
@Timeout(300)
@Tag("integration")
class MySqlDriverTest {
    private static Server server;

    @BeforeAll
    static void start() throws Exception {
        server = Server.of(MySqlServer.mySql(), "&sslMode=DISABLED&failOverReadOnly=false");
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
            return new Cell(Caller.RETRIED_TRANSACTION, true, true, true);
        }
    }

    @Nested
    class Settings extends LeftSettings {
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
                    of("check", "HY000 3819", ANSWER, CHECK),
                    of("check of a view", "HY000 1369", ANSWER, VIEW_CHECK),
                    of("text as a number", "HY000 1366", ANSWER, TEXT_AS_NUMBER),
                    of("malformed date", "HY000 1525", ANSWER, "select date '2026-13-45'"),
                    new Case(
                            "lock timeout",
                            "40001 1205",
                            CONFLICT,
                            () -> updateLockedRow("set innodb_lock_wait_timeout = 1")),
                    new Case("reconnected in a commit", "08S01 0", TRANSIENT, () -> loseReply("COMMIT", "", false)),
                    new Case("failed reconnection", "08S01 0", TRANSIENT, () -> loseReply("COMMIT", "", true)),
                    new Case(
                            "failed automatic reconnection",
                            "08001 0",
                            TRANSIENT,
                            () -> loseReply("COMMIT", "&autoReconnect=true&maxReconnects=1&initialTimeout=1", true)),
                    new Case("connection limit", "42000 1226", NOT_EXECUTED, () -> {
                        run("create user limited with max_user_connections 1", "grant all on *.* to limited");
                        connect(url.replace("user=root", "user=limited"));
                        connect(url.replace("user=root", "user=limited"));
                    }),
                    new Case("unknown user", "28000 1045", PERMANENT, () -> connect(url.replace("=root", "=nobody"))));
        }
    }
}
