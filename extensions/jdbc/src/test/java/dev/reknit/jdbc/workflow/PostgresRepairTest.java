package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.JdbcRunStoreProvider;
import dev.reknit.jdbc.Orders;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.RepairSuite;
import dev.reknit.workflow.StoreOutageSuite;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** An operator's repairs, and outages within steps, in a database. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Tag("integration")
@Timeout(180)
class PostgresRepairTest {
    @AutoClose
    private static PostgresServer server;

    @AutoClose
    private final HikariDataSource pool = new HikariDataSource();

    private final Wire wire = new Wire(pool);

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @BeforeEach
    void createSchema() {
        pool.setJdbcUrl(server.newSchemaUrl());
        pool.setMinimumIdle(0);
    }

    private static Environment inRealTime() {
        return new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    }

    /** Skips the pauses between attempts, so that an outage outlasts the store's timeout at once. */
    private Environment withShortOutages() {
        Clock clock = new Clock() {
            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public void sleep(long nanos) throws InterruptedException {
                SystemTime.INSTANCE.sleep(wire.isDown() ? 0 : nanos);
            }
        };
        return new Environment(clock, SystemTime.INSTANCE, null);
    }

    @Nested
    class Repairs extends RepairSuite {
        @Override
        protected void configure(Environment empty) {
            OrderNode.share(empty, pool, "1h");
        }
    }

    @Nested
    class Outages extends StoreOutageSuite {
        @Override
        protected Environment environment() throws Exception {
            Environment environment = OrderNode.share(withShortOutages(), wire, "1h");
            environment.call(() -> AtomicDataSource.of(wire));
            return environment;
        }

        @Override
        protected void setDown(boolean down) {
            wire.setDown(down);
        }
    }

    /** Runs a test with an application that resumes no run by itself, and an operator whose connection can fail. */
    private void withOperator(BiConsumer<Orders, Operations> test) throws Exception {
        Environment environment = OrderNode.share(inRealTime(), pool, "1h");
        Environment other = OrderNode.share(inRealTime(), wire, "1h");
        try (Environment.Binding here = environment.bind();
                RunStore store = other.call(() -> new JdbcRunStoreProvider().open("default"))) {
            Orders orders = WovenClasses.make(Orders.class, "OrderFlow");
            Engines.register(orders);
            Workflows.send("announce", "k", "note", 1);
            test.accept(orders, new Operations(store));
        } finally {
            Stores.of(other).close();
            Stores.of(environment).close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unansweredCommit_takesEffectOnce(boolean committed) throws Exception {
        withOperator((orders, operator) -> {
            List<Integer> steps = new ArrayList<>();
            orders.onStep((key, step) -> {
                steps.add(step);
                Objects.requireNonNull(step == 2 ? null : key);
            });
            assertThatThrownBy(() -> orders.announce("k")).hasMessageContaining("blocked");
            Workflows.send("announce", "k", "other", 2);
            wire.beforeCommit(() -> wire.cutAt(wire.messages(), committed));
            operator.discard(
                    "announce",
                    "k",
                    operator.pending("announce", "k", false).get(0).id());
            assertThat(operator.unread("announce", "k"))
                    .extracting(RunReader.Unread::name)
                    .containsExactly("other");
            wire.beforeCommit(() -> wire.cutAt(wire.messages(), committed));
            operator.complete(
                    "announce",
                    "k",
                    operator.find("announce", "k").records().get(2).name(),
                    null,
                    false);
            orders.announce("k");
            assertThat(steps).containsExactly(1, 2, 3);
        });
    }

    @Test
    void startOfARun_waitsForADiscardOfItsKey() throws Exception {
        withOperator((orders, operator) -> {
            Environment environment = Environment.current();
            FutureTask<WorkflowRun> start =
                    new FutureTask<>(() -> environment.call(() -> Workflows.start(() -> orders.announce("k"))));
            String waits = "select count(*) > 0 from pg_stat_activity where wait_event_type = 'Lock'";
            wire.beforeCommit(() -> {
                new Thread(start).start();
                Instance.await(() -> start.isDone() || new JdbcTemplate(pool).queryForObject(waits, Boolean.class));
                assertThat(start).isNotDone();
            });
            operator.discard(
                    "announce",
                    "k",
                    operator.pending("announce", "k", false).get(0).id());
            assertThat(start).succeedsWithin(Duration.ofMinutes(1));
        });
    }

    @Test
    void outageThatAlsoFailsSpringsRollback_repeatsTheStep() {
        Environment environment = OrderNode.share(inRealTime(), pool, "1h");
        try (Environment.Binding here = environment.bind()) {
            TransactionTemplate transaction =
                    new TransactionTemplate(new DataSourceTransactionManager(AtomicDataSource.of(wire)));
            Orders orders = WovenClasses.make(Orders.class, "OrderFlow");
            List<Integer> steps = new ArrayList<>();
            orders.onStep((key, step) -> transaction.executeWithoutResult(status -> {
                steps.add(step);
                wire.setDown(steps.size() == 2);
                Workflows.send("announce", "other", "note", step);
            }));
            Engines.register(orders);
            assertThatThrownBy(() -> orders.announce("k"))
                    .hasMessageContaining("continues without this caller")
                    .hasCauseInstanceOf(TransactionSystemException.class);
            wire.setDown(false);
            orders.announce("k");
            assertThat(steps).containsExactly(1, 2, 2, 3);
        } finally {
            Stores.of(environment).close();
        }
    }

    @Test
    void outageOfAnUnsharedDatabase_repeatsTheStep() {
        Environment environment = OrderNode.share(withShortOutages(), wire, "1h");
        environment.configuration().set("reknit.store.default.shared", "off");
        try (Environment.Binding here = environment.bind()) {
            Orders orders = WovenClasses.make(Orders.class, "OrderFlow");
            List<String> keys = new CopyOnWriteArrayList<>();
            orders.onStep((key, step) -> {
                keys.add(Workflows.stepKey());
                wire.setDown(keys.size() == 1);
                try {
                    Workflows.send("announce", "other", "note", step, Workflows.stepKey());
                } finally {
                    wire.setDown(false);
                }
            });
            Workflows.serve(orders);
            assertThatThrownBy(() -> orders.announce("k")).hasMessageContaining("continues without this caller");
            Instance.await(() -> keys.size() == 4);
            orders.announce("k");
            assertThat(keys.get(1)).isEqualTo(keys.get(0));
            assertThat(new Operations(Engines.stores().get("default")).unread("announce", "other"))
                    .hasSize(3);
        } finally {
            Stores.of(environment).close();
        }
    }
}
