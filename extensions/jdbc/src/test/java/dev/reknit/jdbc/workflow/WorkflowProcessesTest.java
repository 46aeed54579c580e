package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Instance;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Processes that serve workflows while they are killed, paused and terminated. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@org.junit.jupiter.api.Timeout(1200)
@Tag("integration")
class WorkflowProcessesTest {
    private static final int RUNS = 10_000;
    private static final int BATCH = RUNS / 8;

    private final List<Process> processes = new ArrayList<>();
    private PostgresServer server;
    private String url;
    private JdbcTemplate sql;

    @TempDir
    Path folder;

    @BeforeEach
    void startServer() throws Exception {
        server = new PostgresServer();
        url = server.newSchemaUrl();
        sql = new JdbcTemplate(new DriverManagerDataSource(url));
        sql.execute("create table effect (key varchar, step int)");
    }

    @AfterEach
    void stop() {
        processes.forEach(each -> each.destroyForcibly().onExit().join());
        server.close();
    }

    @Test
    void killsPausesAndADatabaseCrash_everyAtomicStepActsOnce() throws Exception {
        enqueue(node -> IntStream.range(0, RUNS).parallel().forEach(i -> node.start("k" + i)));
        sql.update("update reknit_run set due = ?", Long.MAX_VALUE);
        Process[] nodes = {launch(), launch(), launch()};
        for (int fault = 1; fault <= 7; fault++) {
            makeDue(BATCH); // Each fault has runs to interrupt, however long the last one took.
            awaitEnded((fault - 1) * BATCH + BATCH / 4);
            Process victim = nodes[fault % 3];
            if (fault == 7) {
                server.kill();
                server.start();
            } else if (fault % 2 == 0) {
                victim.destroyForcibly().waitFor();
                nodes[fault % 3] = launch();
            } else {
                ChildJvm.signal(victim, "STOP");
                sql.execute("select pg_sleep(4)");
                ChildJvm.signal(victim, "CONT");
            }
        }
        makeDue(RUNS);
        awaitEnded(RUNS);
        assertThat(count("reknit_run where epoch > 1"))
                .as("runs that were taken over")
                .isPositive();
        assertThat(sql.queryForList("select distinct state, reason from reknit_run where state <> 'DONE'"))
                .isEmpty();
        assertThat(count("effect")).isEqualTo(3L * RUNS);
        assertThat(count("(select distinct * from effect) e")).isEqualTo(3L * RUNS);
    }

    @Test
    void terminationInALongStep_keepsTheLeaseUntilTheStepIsRecorded() throws Exception {
        enqueue(node -> node.call(() -> Workflows.start(() -> node.orders.announce("slow"))));
        Process first = launch();
        Instance.await(() -> count("effect") == 1);
        ChildJvm.signal(first, "TERM");
        try (OrderNode second = new OrderNode(url, 3)) {
            awaitEnded(1);
        }
        assertThat(count("effect")).isEqualTo(3);
        assertThat(sql.queryForList("select kind from reknit_step order by number", String.class))
                .containsExactly("START", "RESULT", "RESULT", "RESULT", "END");
    }

    private void enqueue(Consumer<OrderNode> starts) {
        try (OrderNode node = new OrderNode(url, 4)) {
            sql.update("update reknit_run_store set paused = true");
            starts.accept(node);
        }
        sql.update("update reknit_run_store set paused = false");
    }

    private void makeDue(int runs) {
        sql.update(
                "update reknit_run set due = 0 where id in (select id from reknit_run where due = ? limit ?)",
                Long.MAX_VALUE,
                runs);
    }

    /** Returns once the process serves, since it cannot start while the database is down. */
    private Process launch() throws IOException {
        Process process = ChildJvm.java()
                .options("-Djava.io.tmpdir=" + folder)
                .main(OrderNode.class, url)
                .redirectError(folder.resolve(processes.size() + ".log").toFile())
                .start();
        processes.add(process);
        assertThat(process.inputReader().readLine()).isEqualTo("serving");
        return process;
    }

    private void awaitEnded(int runs) throws InterruptedException {
        while (count("reknit_run where state not in ('RUNNING', 'WAITING', 'UNDOING')") < runs) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private long count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Long.class);
    }
}
