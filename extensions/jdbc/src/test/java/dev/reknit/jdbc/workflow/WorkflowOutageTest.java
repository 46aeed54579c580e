package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Orders;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Runs in a shared store whose database fails or is unreachable. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class WorkflowOutageTest {
    private static PostgresServer server;

    private final DataSource direct = new DriverManagerDataSource(server.newSchemaUrl());
    private final JdbcTemplate sql = new JdbcTemplate(direct);
    private final Wire wire = new Wire(direct);
    private final Orders orders = WovenClasses.make(Orders.class, "OrderFlow");
    private final Environment environment =
            OrderNode.share(new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null), wire, "1h");
    private final List<String> stepKeys = new CopyOnWriteArrayList<>();
    private Environment.Binding binding;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void prepare() {
        sql.execute("create table effect (key varchar, step int)");
        orders.onStep((key, step) -> stepKeys.add(Workflows.stepKey()));
        binding = environment.bind();
    }

    @AfterEach
    void close() {
        Stores.of(environment).close();
        binding.close();
    }

    private static Object await(String name, String key) {
        return Workflows.find(name, key).orElseThrow().await(Duration.ofMinutes(2));
    }

    private long count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Long.class);
    }

    @Test
    void outageAfterAStep_doesNotRepeatIt() {
        Workflows.serve(orders);
        orders.onStep((key, step) -> {
            stepKeys.add(Workflows.stepKey());
            if (stepKeys.size() == 2) {
                sql.execute("alter table reknit_step rename to unavailable");
            }
        });
        assertThatThrownBy(() -> orders.announce("a")).hasMessageContaining("continues without this caller");
        sql.execute("alter table unavailable rename to reknit_step");
        await("announce", "a");
        assertThat(stepKeys).hasSize(3).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unansweredCommitOfAnAtomicStep_actsOnce(boolean committed) {
        Wire application = new Wire(direct);
        JdbcTemplate rows = new JdbcTemplate(AtomicDataSource.of(application));
        Workflows.serve(orders);
        orders.onStep((key, step) -> {
            rows.update("insert into effect values (?, ?)", key, step);
            stepKeys.add(Workflows.stepKey());
            if (stepKeys.size() == 2) {
                application.beforeCommit(() -> application.cutAt(application.messages(), committed));
            }
        });
        assertThatThrownBy(() -> orders.place("a", 5)).hasMessageContaining("continues without this caller");
        assertThat(await("place", "a")).isEqualTo(5L);
        assertThat(stepKeys).hasSize(committed ? 3 : 4);
        assertThat(sql.queryForList("select step from effect", Integer.class)).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void databaseCrashWhileRunsResume_allEnd() throws Exception {
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        CompletableFuture<Boolean> crashed = new CompletableFuture<>();
        Engines.register(orders);
        IntStream.range(0, 10).forEach(i -> Workflows.start(() -> orders.announce("k" + i)));
        Stores.of(environment).close();
        orders.onStep((key, step) -> {
            stepKeys.add(Workflows.stepKey());
            resumed.complete(true);
            crashed.join();
        });
        Workflows.serve(orders);
        resumed.get();
        server.kill();
        crashed.complete(true);
        server.start();

        IntStream.range(0, 10).forEach(i -> await("announce", "k" + i));
        assertThat(stepKeys).hasSize(30).doesNotHaveDuplicates();
    }

    /** The purge is one statement, which a locked record stops halfway. */
    @Test
    void crashDuringAPurge_leavesTheRunCompleteOrAbsent_andItsKeyIsNewAfterTheNextPurge() throws Exception {
        Engines.register(orders);
        orders.announce("a");
        Stores.of(environment).close();
        sql.update("update reknit_run set due = 0");
        try (Connection blocker = direct.getConnection()) {
            blocker.setAutoCommit(false);
            Program.run(blocker, "update reknit_step set attempt = attempt where number = 3");
            Engines.register(orders);
            Instance.await(() -> count("pg_stat_activity where wait_event_type = 'Lock'") > 0);
            wire.setDown(true);
            server.kill();
        }
        server.start();
        assertThat(List.of(count("reknit_run"), count("reknit_step"))).isIn(List.of(1L, 5L), List.of(0L, 0L));

        wire.setDown(false);
        Instance.await(() -> count("reknit_run") == 0);
        assertThat(count("reknit_step")).isZero();
        orders.announce("a");
        assertThat(stepKeys).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void atomicStepWithoutAnAtomicDataSource_blocksBeforeItActs() {
        Workflows.serve(orders);
        assertThatThrownBy(() -> orders.place("a", 5)).hasMessageContainingAll("blocked", "AtomicDataSource.of");
        assertThat(stepKeys).isEmpty();
    }
}
