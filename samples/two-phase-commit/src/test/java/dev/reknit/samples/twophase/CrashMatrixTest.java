package dev.reknit.samples.twophase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Kills the application, each of two PostgreSQL servers, the broker, or all four, at each step of a commit. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CrashMatrixTest {
    private static final List<Integer> SOLD = new ArrayList<>();
    private static PostgresServer orders;
    private static PostgresServer payments;
    private static Deployment deployment;
    private static int lastOrder;

    enum Victim {
        APPLICATION,
        /** The database with Reknit's decision rows. */
        ORDERS,
        PAYMENTS,
        BROKER,
        ALL
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        orders = new PostgresServer("max_prepared_transactions=8");
        payments = new PostgresServer("max_prepared_transactions=8");
        deployment = new Deployment(folder, orders.url(), payments.url());
    }

    @AfterAll
    static void stop() throws Exception {
        try (AutoCloseable first = orders;
                AutoCloseable second = payments;
                AutoCloseable processes = deployment) {
            SOLD.clear();
        }
    }

    static Stream<Arguments> crashes() {
        return Boolean.getBoolean("reknit.slow")
                ? Stream.of(Victim.values())
                        .flatMap(victim -> Stream.of(Step.values()).map(step -> Arguments.of(victim, step)))
                : Stream.of(Arguments.of(Victim.APPLICATION, Step.ONE_COMMITTED));
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void crashDuringACommit_participantsAgreeAndNothingStaysPrepared(Victim victim, Step step) throws Exception {
        int order = ++lastOrder;
        deployment.sellUntil(order, step);
        String outcome = crash(victim);
        if (outcome.equals("committed")) {
            sellNext(); // A decision row in a branch that is still prepared must not count as lost.
        }
        String audit = deployment.audit();
        boolean isSold = select(orders, "select id from sale").contains(order);
        if (isSold) {
            SOLD.add(order);
            SOLD.sort(null);
        }
        System.out.println(victim + " at " + step + ": " + (isSold ? "sold" : "not sold") + "; " + outcome);

        assertThat(audit).isEqualTo(Audit.agreeingOn(SOLD));
        for (PostgresServer each : List.of(orders, payments)) {
            assertThat(select(each, "select id from sale order by id")).isEqualTo(SOLD);
            assertThat(select(each, "select 1 from pg_prepared_xacts")).isEmpty();
        }
        if (step.isDecided() || outcome.equals("committed")) {
            assertThat(isSold).isTrue();
        }
        if (outcome.startsWith("failed") || (outcome.equals("killed") && !step.isDecided())) {
            assertThat(isSold).isFalse();
        }
        sellNext();
    }

    private static void sellNext() throws Exception {
        assertThat(deployment.sell(++lastOrder)).as("the next sale").isEqualTo("committed");
        SOLD.add(lastOrder);
    }

    /** Returns the outcome that the application's caller has seen. */
    private static String crash(Victim victim) throws Exception {
        if (victim == Victim.ORDERS || victim == Victim.ALL) {
            orders.kill();
            orders.start();
        }
        if (victim == Victim.PAYMENTS || victim == Victim.ALL) {
            payments.kill();
            payments.start();
        }
        if (victim == Victim.BROKER || victim == Victim.ALL) {
            deployment.crashBroker();
        }
        if (victim == Victim.APPLICATION || victim == Victim.ALL) {
            deployment.crashShop();
            return "killed";
        }
        return deployment.resume();
    }

    private static List<Integer> select(PostgresServer server, String sql) throws SQLException {
        List<Integer> values = new ArrayList<>();
        try (Connection connection = server.connect();
                ResultSet rows = connection.createStatement().executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getInt(1));
            }
        }
        return values;
    }
}
