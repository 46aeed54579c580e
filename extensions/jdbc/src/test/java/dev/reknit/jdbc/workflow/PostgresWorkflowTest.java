package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockTimeoutException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.JdbcRunStoreProvider;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.lease.Leases;
import dev.reknit.jdbc.shared.JdbcSharedStore;
import dev.reknit.jdbc.shared.SharedNode;
import dev.reknit.jdbc.sql.Dialect;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.MessageSuite;
import dev.reknit.workflow.OperationSuite;
import dev.reknit.workflow.RecipeSuite;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.SchedulingSuite;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.operator.Operations;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Workflows in a shared store. A lease expires only when a test says so.
 *
 * <p>Most nested classes run a suite of the workflow module on PostgreSQL. An {@code OrderNode} stands for one process.
 * Its workflows have three steps, whose effects the tests record as rows of the table {@code effect}.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@org.junit.jupiter.api.Timeout(180)
@Tag("integration")
class PostgresWorkflowTest {
    private static PostgresServer server;

    private final String url = server.newSchemaUrl();
    private final DataSource direct = new DriverManagerDataSource(url);
    private final JdbcTemplate sql = new JdbcTemplate(direct);

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void createTable() {
        sql.execute("create table effect (key varchar, step int)");
    }

    private long count(String rows) {
        return sql.queryForObject("select count(*) from " + rows, Long.class);
    }

    private static Environment sharing(DataSource database) {
        return OrderNode.share(new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null), database, "1h");
    }

    private static Environment sharing(String url) {
        DataSource database = new DriverManagerDataSource(url);
        Environment environment = sharing(database);
        environment.configuration().set("reknit.store.default.url", url);
        try (Environment.Binding here = environment.bind()) {
            AtomicDataSource.of(database);
        }
        return environment;
    }

    @Test
    void ownerFrozenInAStep_isReplacedAndCommitsNoRow() {
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        try (OrderNode first = new OrderNode(url, 3)) {
            first.orders.onStep((key, step) -> {
                first.insert(key, step);
                frozen.complete(true);
                thawed.join();
            });
            CompletableFuture<Long> call = first.place("a", 5);
            CompletableFuture.anyOf(frozen, call).join();
            sql.update("update reknit_lease set expires = 1 where name like 'process %'");
            try (OrderNode second = new OrderNode(url, 3)) {
                Instance.await(() -> count("reknit_run where state = 'DONE'") == 1);
            } finally {
                thawed.complete(true);
            }
            assertThat(call.join()).isEqualTo(5);
        }
        assertThat(count("effect")).isEqualTo(3);
    }

    @Test
    void poolOfTwo_servesFiftyRunsWhileStepsHang() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        AtomicInteger hanging = new AtomicInteger();
        try (OrderNode node = new OrderNode(url, 2)) {
            node.orders.onStep((key, step) -> {
                if (key.startsWith("hang")) {
                    hanging.incrementAndGet();
                    end.join();
                }
                node.insert(key, step);
            });
            List.of("hang1", "hang2").forEach(key -> node.call(() -> Workflows.start(() -> node.orders.announce(key))));
            Instance.await(() -> hanging.get() == 2);
            IntStream.range(0, 50).forEach(i -> node.start("k" + i));
            Instance.await(() -> count("reknit_run where state = 'DONE'") == 50);
            assertThat(count("effect")).isEqualTo(150);
            end.complete(true);
        }
    }

    @Test
    void start_commitsOrRollsBackWithTheTransaction() throws SQLException {
        try (OrderNode node = new OrderNode(url, 3);
                Connection connection = node.database.getConnection()) {
            connection.setAutoCommit(false);
            node.start("rolled back");
            connection.rollback();
            node.start("committed");
            node.start("committed");
            assertThat(count("reknit_run")).isZero();
            connection.commit();
            Instance.await(() -> count("reknit_run where state = 'DONE'") == 1);
            assertThat(sql.queryForList("select key from reknit_run", String.class))
                    .containsExactly("committed");
        }
    }

    @Test
    void lockTimeoutInAnAtomicStep_isNoOutcome() {
        AtomicInteger attempts = new AtomicInteger();
        try (OrderNode node = new OrderNode(url, 3)) {
            node.orders.onStep((key, step) -> {
                node.insert(key, step);
                if (attempts.incrementAndGet() == 1) {
                    throw new LockTimeoutException("busy");
                }
            });
            assertThat(node.place("a", 5).join()).isEqualTo(5);
        }
        assertThat(count("effect")).isEqualTo(3);
    }

    @Test
    void stepWithItsOwnCommit_isRecorded() {
        try (OrderNode node = new OrderNode(url, 3)) {
            node.orders.onStep((key, step) -> {
                try (Connection connection = node.database.getConnection()) {
                    connection.setAutoCommit(false);
                    Program.run(connection, "insert into effect values ('a', 1)");
                    connection.commit();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertThat(node.place("a", 5).join()).isEqualTo(5);
        }
        assertThat(count("effect")).isEqualTo(3);
    }

    @Test
    void atomicStepWithAReadOnlyHint_isRecorded() {
        try (OrderNode node = new OrderNode(url, 3)) {
            node.orders.onStep((key, step) -> {
                try (Connection connection = node.database.getConnection()) {
                    connection.setReadOnly(true);
                    Program.run(connection, "select 1");
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            });
            assertThat(node.place("a", 5).join()).isEqualTo(5);
        }
        assertThat(count("reknit_step where kind = 'RESULT'")).isEqualTo(3);
    }

    @Test
    void objectOfAnotherNode_movesToTheStep() {
        Supplier<Wallet> wallet = () -> (Wallet) Checkpoints.get(SharedNode.WALLET, "w");
        try (OrderNode first = new OrderNode(url, 4);
                OrderNode second = new OrderNode(url, 4)) {
            for (OrderNode each : List.of(first, second)) {
                each.orders.onStep((key, step) -> wallet.get().add(1));
            }
            first.place("a", 1).join();
            second.place("b", 1).join();
            assertThat(first.<List<Long>>call(() -> wallet.get().amounts())).hasSize(6);
        }
    }

    @Test
    void stepThatChangesAFolderOrASecondDatabase_isRefused(@TempDir Path folder) {
        try (OrderNode node = new OrderNode(url, 4)) {
            node.environment.configuration().set("reknit.store.local.folder", folder.toString());
            Runnable counter = node.call(() -> WovenClasses.make(Runnable.class, "LocalCounter"));
            node.orders.onStep((key, step) -> counter.run());
            assertThatThrownBy(node.place("a", 1)::join).hasStackTraceContaining("Keep the object in a shared store");
            assertThat(counter).hasToString("0");

            DataSource other = node.call(() -> AtomicDataSource.of(new DriverManagerDataSource(server.newSchemaUrl())));
            Program.createLedger(other);
            node.orders.onStep((key, step) -> Program.run(other, "insert into ledger values (1)"));
            assertThatThrownBy(node.place("b", 1)::join).hasStackTraceContaining("another database");
            assertThat(Program.sum(other)).isZero();
        }
        assertThat(count("reknit_step where kind = 'RESULT'")).isZero();
    }

    @Nested
    class Suite extends dev.reknit.workflow.WorkflowSuite {
        @Override
        protected Environment environment() {
            return sharing(url);
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Unshared extends dev.reknit.workflow.WorkflowSuite {
        @Override
        protected Environment environment() {
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            environment.configuration().set("reknit.store.default.type", "jdbc");
            environment.configuration().set("reknit.store.default.url", url);
            return environment;
        }
    }

    @Nested
    class Scheduling extends SchedulingSuite {
        private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

        @Override
        protected Environment environment() {
            return sharing(schema.url);
        }

        @Override
        protected void advance(Duration time) {
            pass(schema, time);
        }
    }

    @Nested
    class Messages extends MessageSuite {
        private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

        @Test
        void keyThatPostgresWouldAlter_isRejected() {
            for (String key : List.of("a\uD800", "a\0")) {
                assertThatThrownBy(() -> Workflows.send("approve", key, "approval", "yes"))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("A key of approve contains");
                assertThatThrownBy(() -> Workflows.find("approve", key)).isInstanceOf(IllegalArgumentException.class);
            }
            assertThat(Workflows.find("approve", "a\uD83D\uDE00")).isEmpty();
        }

        @Override
        protected Environment environment() {
            return sharing(schema.url);
        }

        @Override
        protected void advance(Duration time) {
            pass(schema, time);
        }
    }

    @Nested
    class Operating extends OperationSuite {
        private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

        @Override
        protected Environment environment() {
            return sharing(schema.url);
        }

        @Override
        protected void advance(Duration time) {
            pass(schema, time);
        }
    }

    @Nested
    class ManualRecipes extends RecipeSuite {
        private final VirtualTimeSchema schema = new VirtualTimeSchema(server);

        @Override
        protected Environment environment() {
            return sharing(schema.url);
        }

        @Override
        protected void advance(Duration time) {
            pass(schema, time);
        }
    }

    @Nested
    class InVirtualTime extends dev.reknit.workflow.VirtualTimeSuite {
        @Override
        protected void configure(Environment empty) {
            shareInVirtualTime(empty);
        }
    }

    @Nested
    class Changes extends dev.reknit.workflow.ChangeSuite {
        @Override
        protected void configure(Environment empty) {
            shareInVirtualTime(empty);
        }
    }

    @Nested
    class Resuming extends dev.reknit.workflow.ResumptionSuite {
        @Override
        protected void configure(Environment empty) {
            shareInVirtualTime(empty);
        }
    }

    @Nested
    class Failing extends dev.reknit.workflow.FailureSuite {
        @Override
        protected void configure(Environment empty) {
            shareInVirtualTime(empty);
        }
    }

    private void shareInVirtualTime(Environment environment) {
        OrderNode.share(environment, direct, "1h");
        environment.configuration().set("reknit.store.default.url", url);
        try (Environment.Binding here = environment.bind()) {
            AtomicDataSource.of(direct);
        }
    }

    /** Extends the leases too, because their renewal follows the real clock. */
    private static void pass(VirtualTimeSchema schema, Duration time) {
        schema.sql.update(
                "update reknit_lease set expires = expires + ? where expires > 0 and expires < ?",
                time.toMillis(),
                Leases.FENCED);
        schema.advance(time);
        Engines.stores().get("default").claim(Set.of(), 1, false); // A poll reads the clock.
    }

    @Nested
    class Contract extends RunStoreContract {
        private final Wire wire = new Wire(direct);
        private final Deque<Runnable> closing = new ArrayDeque<>();

        @BeforeEach
        void openStore() {
            store = open(sharing(wire));
        }

        private RunStore open(Environment environment) {
            try (Environment.Binding here = environment.bind()) {
                RunStore opened = new JdbcRunStoreProvider().open("default");
                closing.push(Stores.of(environment)::close);
                closing.push(opened::close);
                return opened;
            }
        }

        @AfterEach
        void close() {
            closing.forEach(Runnable::run);
        }

        @Override
        protected void beginSuspect(String key, long due) {
            super.beginSuspect(key, due);
            sql.update("update reknit_run set claims = ? where key = ?", StoredRun.SUSPECT_CLAIMS, key);
        }

        @Test
        void expiredOwner_isFenced() {
            StoredRun run = begin("a", RunState.RUNNING);
            RunStore other = open(sharing(direct));
            assertThat(other.claim(SERVED, 1, true)).isEmpty();
            sql.update("update reknit_lease set expires = 1 where name in (select owner from reknit_run)");
            assertThat(other.claim(SERVED, 1, true)).hasSize(1);
            assertThatThrownBy(() -> store.record(run, record(1), RunState.RUNNING))
                    .isInstanceOf(FencedException.class);
        }

        @Test
        void allLeasesExpireAtOnce_theNextOwnerKeepsTheRun() {
            begin("a", RunState.RUNNING);
            RunStore other = open(sharing(direct));
            sql.update("update reknit_lease set expires = 1");

            assertThat(other.claim(SERVED, 1, true)).hasSize(1);
            assertThat(store.claim(SERVED, 1, true)).isEmpty();
        }

        @Test
        void lostAnswers_loseAndRepeatNothing() {
            for (int message = 1; message <= 6; message++) {
                wire.cutAt(wire.messages() + message, true);
                begin("k" + message, RunState.WAITING);
                StoredRun run = store.claim(SERVED, 9, true).get(0);
                store.record(run, record(1), RunState.RUNNING);
                store.release(run, RunState.DONE, NEVER, "", record(2));
                assertThat(store.history(run)).hasSize(3);
            }
        }

        @Test
        void databaseAnHourAhead_decidesWhatIsDue() {
            long due = store.now() + 3_000_000;
            store.release(begin("a", RunState.RUNNING), RunState.WAITING, due, "", null);
            Environment environment = sharing(direct);
            RunStore other = open(environment);
            assertThat(other.claim(SERVED, 1, true)).isEmpty();
            JdbcSharedStore shared = (JdbcSharedStore) Stores.of(environment).shared("default", null);
            shared.database().withNow("(" + Dialect.POSTGRESQL.now() + " + 3600000)");
            assertThat(other.claim(SERVED, 1, true)).hasSize(1);
            assertThat(other.now()).isGreaterThan(due);
        }

        @Test
        void encryptedPayload_needsItsKeyAndRow() {
            RunStore withoutKeys = store;
            assertThat(new JdbcRunStoreProvider().locate(url + "#other", null)).isNull();
            store = new JdbcRunStoreProvider().locate(url, new OneKey("first"));
            closing.push(store::close);
            StoredRun run = begin("a", RunState.WAITING);
            assertThat(store.history(run).get(0).payload()).isEqualTo(record(0).payload());
            assertThatThrownBy(() -> withoutKeys.history(run)).hasMessageContaining("encryption key first");
            sql.update("update reknit_step set number = 1");
            assertThatThrownBy(() -> store.history(run)).hasMessageContaining("does not fit");
        }

        private RunStore.Message message(String text) {
            return new RunStore.Message(
                    UUID.randomUUID(), "order", "a", "topic", 1, NEVER, text.getBytes(StandardCharsets.UTF_8));
        }

        @Test
        void message_isEncrypted() {
            RunStore withoutKeys = store;
            store = new JdbcRunStoreProvider().locate(url, new OneKey("first"));
            closing.push(store::close);
            StoredRun run = begin("a", RunState.WAITING);
            store.inbox().send(message("secret"));

            assertThat(store.inbox().next(run, "topic", 1, Set.of()).payload())
                    .asString()
                    .isEqualTo("secret");
            assertThat(count("reknit_message where position('secret' in payload) > 0"))
                    .isZero();
            assertThatThrownBy(() -> withoutKeys.inbox().next(run, "topic", 1, Set.of()))
                    .hasMessageContaining("encryption key first");
        }

        @Test
        void messageWhoseAnswerIsLost_isAcceptedOnce() {
            store.inbox().send(message("creates the table"));
            for (int message = 1; message <= 2; message++) {
                wire.cutAt(wire.messages() + message, true);
                assertThat(store.inbox().send(message("m" + message))).isEqualTo(Delivery.ACCEPTED);
                assertThat(count("reknit_message")).isEqualTo(1 + message);
            }
        }

        @Test
        void messageThatCommitsWhileItsRunIsExecuting_wakesItAfterTheRelease() {
            StoredRun run = begin("a", RunState.RUNNING);
            store.inbox().send(message("m"));
            assertThat(store.inbox().wakeReceivers()).isFalse();
            store.release(run, RunState.WAITING, NEVER, StoredRun.RECEIVING + "topic", null);
            assertThat(store.claim(SERVED, 1, true)).isEmpty();

            assertThat(store.inbox().wakeReceivers()).isTrue();
            assertThat(store.claim(SERVED, 1, true)).hasSize(1);
            assertThat(store.inbox().wakeReceivers()).isFalse();
        }

        @Test
        void runOfADeadOwner_isShownAsStranded() {
            begin("a", RunState.RUNNING);
            Operations operator = new Operations(store);
            assertThat(store.index().find("order", "a").owner()).startsWith("process ");
            sql.update("update reknit_lease set expires = 1 where name in (select owner from reknit_run)");
            assertThat(operator.report("order", "a").summary().activity()).isEqualTo(RunReader.Activity.STRANDED);
        }

        @Test
        void schemaWithoutTheNewerTables_servesAllButMessages_ifNoneMayBeCreated() {
            Environment environment = sharing(new DriverManagerDataSource(url));
            environment.configuration().set("reknit.jdbc.createTables", "off");
            store = open(environment);
            StoredRun run = begin("a", RunState.RUNNING);
            store.index().publish(Set.of(new RunStore.SlowStep(run.id(), run.epoch(), "step", 1)));
            assertThat(store.index().find("order", "a").step()).isNull();
            store.release(run, RunState.DONE, 0, "", null);
            assertThat(store.inbox().wakeReceivers()).isFalse();
            assertThat(store.purge(9) + store.inbox().purge(9)).isOne();

            assertThatThrownBy(() -> store.inbox().send(message("m")))
                    .hasMessageContaining("schema-postgresql-workflows.sql");
        }

        @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
        @Test
        void millionEndedRuns_slowNoClaim() throws Exception {
            claimTwenty("before");
            sql.update(
                    "insert into reknit_run select id, 'order', n, lpad(n::text, 32, '0')::uuid, 1, 'DONE', 0, 0, 0, 1, 0,"
                            + " false, '', '', 0 from reknit_run_store, generate_series(1, 1000000) n");
            claimTwenty("after");
            sql.execute("analyze reknit_run");
            claimTwenty("analyzed");
            Instance.await(() -> statistic("n_tup_upd") >= 60);
            assertThat(statistic("seq_tup_read + idx_tup_fetch"))
                    .as("rows read")
                    .isLessThan(10_000);
            assertThat(store.purge(500)).isEqualTo(500);
        }

        @Test
        void backlogOfAnotherWorkflow_isNotRead() throws Exception {
            sql.update(
                    "insert into reknit_run select id, 'backlog', n, lpad(n::text, 32, '0')::uuid, 1, 'WAITING', 0, 0, 0, 0, 0,"
                            + " false, '', '', 0 from reknit_run_store, generate_series(1, 20000) n");
            claimTwenty("before");
            sql.execute("analyze reknit_run");
            claimTwenty("analyzed");
            assertThat(store.claim(Set.of("backlog#1", "order#1"), 2, true)).hasSize(2);

            Instance.await(() -> statistic("n_tup_upd") >= 42);
            assertThat(statistic("seq_tup_read + idx_tup_fetch"))
                    .as("rows read")
                    .isLessThan(2_000);
        }

        @Test
        void indexOfAnEarlierRelease_isReplacedAtTheStart() {
            sql.execute("drop index reknit_run_due; create index reknit_run_active on reknit_run (store, due)");
            begin("a", RunState.WAITING);
            assertThat(store.claim(SERVED, 1, true)).hasSize(1);

            open(sharing(direct));

            assertThat(sql.queryForList(
                            "select indexname from pg_indexes where schemaname = current_schema and tablename = 'reknit_run'",
                            String.class))
                    .contains("reknit_run_due")
                    .doesNotContain("reknit_run_active");
        }

        private void claimTwenty(String prefix) {
            for (int i = 0; i < 20; i++) {
                begin(prefix + i, RunState.WAITING);
                assertThat(store.claim(SERVED, 32, true)).hasSize(1);
            }
        }

        private long statistic(String expression) {
            return sql.queryForObject(
                    "select " + expression + " from pg_stat_user_tables where relid = 'reknit_run'::regclass",
                    Long.class);
        }
    }

    private record OneKey(String currentId) implements KeyProvider {
        @Override
        public SecretKey key(String id) {
            return new SecretKeySpec(new byte[32], "AES");
        }
    }
}
