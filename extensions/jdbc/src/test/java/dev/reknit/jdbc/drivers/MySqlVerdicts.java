package dev.reknit.jdbc.drivers;

import static dev.reknit.Verdict.ANSWER;
import static dev.reknit.Verdict.CONFLICT;
import static dev.reknit.Verdict.NOT_EXECUTED;
import static dev.reknit.Verdict.TRANSIENT;

import dev.reknit.jdbc.Program;
import dev.reknit.samples.postgres.FaultProxy;
import java.sql.Connection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The errors that MySQL and MariaDB have in common. */
abstract class MySqlVerdicts extends ErrorVerdicts {
    static final String CHECK = "insert into item values (3, 0, 'a')";
    static final String TEXT_AS_NUMBER = "insert into item values (3, 'x', 'a')";
    static final String VIEW_CHECK = "insert into small values (3, 10, 'a')";

    abstract List<Case> ownCases();

    @Override
    List<Case> cases() {
        Stream<Case> common = Stream.of(
                of("duplicate key", "23000 1062", ANSWER, "insert into item values (1, 1, 'a')"),
                of("foreign key", "23000 1452", ANSWER, "insert into line values (9)"),
                of("missing value", "HY000 1364", ANSWER, "insert into item (id) values (3)"),
                of("truncated number", "01000 1265", ANSWER, "insert into item values (3, '1x', 'a')"),
                of("too long", "22001 1406", ANSWER, "insert into item values (3, 1, 'abcd')"),
                of(
                        "no partition",
                        "HY000 1526",
                        ANSWER,
                        "create table part (n int) partition by list (n) (partition one values in (1))",
                        "insert into part values (2)"),
                of("syntax", "42000 1064", ANSWER, "selekt"),
                of("missing table", "42S02 1146", ANSWER, "select * from missing"),
                of("raised", "45000 1644", ANSWER, "signal sqlstate '45000'"),
                of("read-only", "25006 1792", NOT_EXECUTED, "start transaction read only", UPDATE),
                of("interrupted", "70100 1317", TRANSIENT, "kill query connection_id()"),
                new Case("deadlock", "40001 1213", CONFLICT, this::deadlock));
        return Stream.concat(common, ownCases().stream()).toList();
    }

    /**
     * Updates a row and commits, with a URL of two hosts, and loses the reply to one of these requests.
     *
     * @param refuses whether the hosts refuse the driver's reconnection
     */
    void loseReply(String request, String options, boolean refuses) throws Exception {
        try (FaultProxy proxy = new FaultProxy(server().port())) {
            Connection connection = connect(Server.withTwoHosts(proxy.url(url)) + options);
            connection.setAutoCommit(false);
            Program.run(connection, "select * from item");
            proxy.cutAt(Pattern.compile(request), true, () -> {
                if (refuses) {
                    LostCommits.refuseConnections(proxy);
                }
            });
            Program.run(connection, UPDATE);
            connection.commit();
        }
    }
}
