package dev.reknit.jdbc.drivers;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Retry;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Transfers;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.io.IOException;
import java.net.ConnectException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A session of MariaDB ends outside of {@code commit}. */
abstract class LostSessions {
    private static final String INSERT = "insert into ledger values (1)";

    private final HikariDataSource pool = new HikariDataSource();
    private FaultProxy proxy;
    private DataSource direct;
    private String url;

    abstract Server server();

    @BeforeEach
    void createLedger() throws IOException {
        proxy = new FaultProxy(server().port());
        url = server().newUrl().get() + server().options();
        direct = new DriverManagerDataSource(url);
        Program.createLedger(direct);
        pool.setJdbcUrl(Server.withTwoHosts(proxy.url(url)));
    }

    @AfterEach
    void close() throws IOException {
        pool.close();
        proxy.close();
    }

    /** The driver reports that the transaction was lost. */
    @Test
    void replyToSetAutoCommitIsLost_undeclaredMethodCommitsOnce() {
        Guard undeclared =
                Guard.of("pay", policy(Retry.class).with(Retry::maxRetries, 2), Guard.classify(SqlFailures.class));
        pool.setMaximumPoolSize(1);
        assertThatThrownBy(() -> undeclared.call(() -> {
                    try (Connection connection = pool.getConnection()) {
                        connection.setAutoCommit(false);
                        Program.run(connection, INSERT);
                        proxy.cutAt(Pattern.compile("autocommit=1"), true, () -> {});
                        connection.setAutoCommit(true);
                    }
                    return true;
                }))
                .hasFieldOrPropertyWithValue("SQLState", "25S03");
        assertThat(Program.sum(direct)).isEqualTo(1);
    }

    @Test
    void serverGoesDownWhileThePoolResetsTheIsolation_nonIdempotentMethodCommitsOnce() {
        AtomicBoolean isDown = new AtomicBoolean();
        pool.setMaximumPoolSize(1);
        assertThatThrownBy(() -> LostCommits.nonIdempotent().call(() -> {
                    assertThat(isDown).as("a second attempt").isFalse();
                    try (Connection connection = pool.getConnection()) {
                        connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                        connection.setAutoCommit(false);
                        Program.run(connection, INSERT);
                        connection.commit();
                        proxy.cutAt(Pattern.compile("ISOLATION"), true, () -> {
                            isDown.set(true);
                            LostCommits.refuseConnections(proxy);
                        });
                    }
                    return true;
                }))
                .isInstanceOf(SQLException.class)
                .hasRootCauseInstanceOf(ConnectException.class);
        assertThat(Program.sum(direct)).isEqualTo(1);
    }

    @Test
    void valueOfAnAtomicStepExceedsThePacketLimit_refundsAtOnce() {
        pool.setJdbcUrl(url);
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);
        DataSources.of(environment).register(DataSources.DEFAULT, pool);
        environment.configuration().set("reknit.store.default.type", "jdbc");
        environment.configuration().set("reknit.store.default.lease", "1h");
        List<String> steps = new CopyOnWriteArrayList<>();
        try (Environment.Binding binding = environment.bind()) {
            JdbcTemplate sql = new JdbcTemplate(AtomicDataSource.of(pool));
            String oversized = "x".repeat(sql.queryForObject("select @@max_allowed_packet", Integer.class));
            Transfers transfers = WovenClasses.make(Transfers.class, "TransferFlow");
            transfers.onStep((step, key) -> {
                steps.add(step);
                if (step.equals("book")) {
                    sql.update(INSERT);
                    sql.queryForObject("select length(?)", Integer.class, oversized);
                }
            });
            Workflows.serve(transfers);
            Workflows.start(() -> transfers.transfer("a", Transfers.Booking.ATOMIC));
            Instance.await(() -> Workflows.find("transfer", "a").orElseThrow().state() == RunState.FAILED);
        } finally {
            Stores.of(environment).close();
        }
        assertThat(steps).containsExactly("charge", "book", "refund");
        assertThat(events.withCode(WorkflowCode.WORKFLOW_STEP_REPEATED)).isEmpty();
        assertThat(Program.sum(direct)).isZero();
    }
}
