package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.runtime.Environment;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.workflow.DeployedNode;
import dev.reknit.workflow.DeployedNode.Code;
import dev.reknit.workflow.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Replaces three processes one by one with code that inserts a step, and then rolls that back. Nobody retries a run.
 *
 * <p>Each run reserves, waits for its payment, and ships. The inserted step is {@code screen}: {@code PATCHED} guards
 * it with {@code Workflows.patched}, {@code PATCH_DISABLED} disables that patch, and {@code UNGUARDED} has no guard.
 */
@Tag("integration")
@Timeout(1200)
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class RollingDeploymentTest {
    /** The number of runs that the load keeps waiting for their payment. */
    private static final int UNPAID = 20;

    private final Deque<NodeProcess> serving = new ArrayDeque<>();
    private final List<NodeProcess> launched = new ArrayList<>();
    private VirtualTimeSchema schema;
    private int started;
    private int paid;

    static final class Node {
        private Node() {}

        public static void main(String[] arguments) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(arguments[0]);
            pool.setMaximumPoolSize(8);
            OrderNode.share(Environment.system(), pool, "1h");
            JdbcTemplate sql = new JdbcTemplate(AtomicDataSource.of(pool));
            DeployedNode.serve(
                    Code.valueOf(arguments[1]),
                    (key, step) -> sql.update("insert into effect values (?, ?)", key, step));
        }
    }

    @AfterEach
    void killAll() throws InterruptedException {
        for (NodeProcess each : launched) {
            each.kill();
        }
    }

    /** The manual's rule. No run is ever blocked, and no instance outlives its turn. */
    @Test
    void patchAndItsRollbackUnderLoad_blockNoRun() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            schema = new VirtualTimeSchema(database);
            schema.sql.execute("create table effect (key varchar, step varchar)");
            for (int i = 0; i < 3; i++) {
                launch(Code.OLD).await("ready", 1);
            }
            load(30);
            for (Code next : List.of(Code.PATCHED, Code.PATCH_DISABLED)) {
                for (int i = 0; i < 3; i++) {
                    replaceOldest(next);
                }
            }
            payAll();
            Instance.await(() -> count("reknit_run where state not in ('DONE', 'BLOCKED')") == 0);

            assertThat(count("reknit_run where state = 'DONE'")).isEqualTo(started);
            assertThat(count("reknit_step where kind = 'BLOCK'")).isZero();
            assertThat(count("effect where step = 'screen'"))
                    .isPositive()
                    .isLessThan(started)
                    .isEqualTo(count("reknit_step where kind = 'PATCH'"));
            assertThat(count("effect where step <> 'screen'")).isEqualTo(2L * started);
            assertThat(count("(select distinct * from effect) e")).isEqualTo(count("effect"));
            System.out.println(started + " runs, " + count("effect where step = 'screen'") + " with the patch");
            killAll();
        }
    }

    @Test
    void deploymentAndRollbackUnderLoad_endAllRuns() throws Exception {
        try (PostgresDatabase database = new PostgresDatabase()) {
            schema = new VirtualTimeSchema(database);
            schema.sql.execute("create table effect (key varchar, step varchar)");
            for (int i = 0; i < 3; i++) {
                launch(Code.OLD).await("ready", 1);
            }
            load(30);
            for (int i = 0; i < 3; i++) {
                replaceOldest(Code.UNGUARDED);
            }
            awaitUnderTime(() -> count("reknit_run where state = 'BLOCKED'") > 0);

            replaceOldest(Code.OLD);
            replaceOldest(Code.OLD);
            // Only the changed code can finish the runs that have its step, so its last instance stays until they end.
            payAll();
            awaitUnderTime(() -> count("reknit_run where state <> 'DONE'") == 0);
            retireOldest();
            launch(Code.OLD).await("ready", 1);
            load(30);
            payAll();
            awaitUnderTime(() -> count("reknit_run where state <> 'DONE'") == 0);

            assertThat(count("reknit_run")).isEqualTo(started);
            assertThat(count("effect where step = 'screen'")).isPositive();
            assertThat(count("effect where step in ('reserve', 'ship')")).isEqualTo(2L * started);
            assertThat(count("effect where step = 'undo'")).isZero();
            assertThat(count("(select distinct * from effect) e")).isEqualTo(count("effect"));
            System.out.println(
                    started + " runs, " + count("(select distinct run from reknit_step where kind = 'BLOCK') b")
                            + " of them blocked meanwhile");
            killAll();
        }
    }

    private NodeProcess launch(Code code) throws IOException {
        NodeProcess node = new NodeProcess(
                System.getProperty("java.class.path"), List.of(Node.class.getName(), schema.url, code.name()));
        launched.add(node);
        serving.addLast(node);
        return node;
    }

    /** Orders keep arriving while the oldest process drains and its successor starts. */
    private void replaceOldest(Code code) throws IOException {
        NodeProcess oldest = serving.removeFirst();
        oldest.send("exit");
        load(15);
        oldest.await("drained", 1);
        NodeProcess successor = launch(code);
        serving.removeLast();
        load(15);
        successor.await("ready", 1);
        serving.addLast(successor);
        load(15);
    }

    private void retireOldest() {
        NodeProcess oldest = serving.removeFirst();
        oldest.send("exit");
        oldest.await("drained", 1);
    }

    private void load(int orders) {
        for (int i = 0; i < orders; i++) {
            ask("start k" + started, started++);
            if (started - paid > UNPAID) {
                ask("pay k" + paid, paid++ + 1);
            }
        }
    }

    private void payAll() {
        while (paid < started) {
            ask("pay k" + paid, paid++);
        }
    }

    private void ask(String command, int turn) {
        assertThat(List.copyOf(serving).get(turn % serving.size()).ask(command)).isEqualTo("done");
    }

    /** Lets the delays between automatic retries pass in virtual time. The leases stay valid. */
    private void awaitUnderTime(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
            schema.sql.update(
                    "update reknit_lease set expires = expires + 300000 where expires > 0 and expires < ?",
                    Leases.FENCED);
            schema.advance(Duration.ofMinutes(5));
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }

    private long count(String rows) {
        return schema.sql.queryForObject("select count(*) from " + rows, Long.class);
    }
}
