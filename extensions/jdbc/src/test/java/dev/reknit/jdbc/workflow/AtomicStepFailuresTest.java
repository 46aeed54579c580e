package dev.reknit.jdbc.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Transfers;
import dev.reknit.jdbc.Transfers.Booking;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.Workflows;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Which failures of its SQL make an atomic step run again, and which are its outcome. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class AtomicStepFailuresTest {
    private static final String END_SESSION = "select pg_terminate_backend(pg_backend_pid())";
    private static PostgresServer server;

    enum Store {
        SHARED,
        DATABASE,
        FOLDER
    }

    private final String url = server.newSchemaUrl();
    private final JdbcTemplate direct = new JdbcTemplate(new DriverManagerDataSource(url));
    private final HikariDataSource pool = new HikariDataSource();
    private final Transfers transfers = WovenClasses.make(Transfers.class, "TransferFlow");
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final RecordedEvents events = new RecordedEvents();
    private Environment.Binding binding;
    private DataSource database;
    private JdbcTemplate sql;

    @TempDir
    private Path folder;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("deadlock_timeout=50ms");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void prepare() {
        direct.execute("create table account (name text primary key, entries int check (entries >= 0))");
        direct.execute("insert into account values ('a', 0), ('b', 0)");
        pool.setJdbcUrl(url);
        environment.add(events);
        binding = environment.bind();
    }

    @AfterEach
    void close() {
        Stores.of(environment).close();
        binding.close();
        pool.close();
    }

    /** @param booking gets the run's key, and whether this is the step's first execution */
    private void serve(Store store, BiConsumer<String, Boolean> booking) {
        if (store == Store.FOLDER) {
            environment.configuration().set("reknit.store.default.folder", folder.toString());
        } else {
            OrderNode.share(environment, pool, "1h");
            environment.configuration().set("reknit.store.default.shared", store == Store.SHARED ? "on" : "off");
        }
        database = AtomicDataSource.of(pool);
        sql = new JdbcTemplate(database);
        transfers.onStep((step, key) -> {
            steps.add(step + " " + key);
            if (step.equals("book")) {
                booking.accept(key, Collections.frequency(steps, "book " + key) == 1);
            }
        });
        Workflows.serve(transfers);
    }

    /** Runs one transfer, whose first booking meets a fault between its two updates. */
    private RunState transferWith(Store store, Booking booking, Executable fault) {
        serve(store, (key, isFirst) -> book("a", "b", isFirst ? fault : () -> {}));
        return transfer(booking);
    }

    private RunState transfer(Booking booking) {
        Workflows.start(() -> transfers.transfer("a", booking));
        return awaitEnd("a");
    }

    private void book(String from, String to, Executable between) {
        new TransactionTemplate(new DataSourceTransactionManager(database)).executeWithoutResult(status -> {
            sql.update("update account set entries = entries + 1 where name = ?", from);
            unchecked(between);
            sql.update("update account set entries = entries + 1 where name = ?", to);
        });
    }

    private static void unchecked(Executable task) {
        try {
            task.execute();
        } catch (RuntimeException e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static void restartServer() throws Exception {
        server.kill();
        server.start();
    }

    private static RunState awaitEnd(String key) {
        List<RunState> ends = List.of(RunState.DONE, RunState.FAILED, RunState.BLOCKED);
        Instance.await(() -> ends.contains(state(key)));
        return state(key);
    }

    private static RunState state(String key) {
        return Workflows.find("transfer", key).orElseThrow().state();
    }

    private void assertEntries(int each) {
        assertThat(direct.queryForList("select entries from account", Integer.class))
                .containsExactly(each, each);
    }

    private void assertBookedOnce(RunState end) {
        assertThat(end).isEqualTo(RunState.DONE);
        assertThat(steps).containsOnlyOnce("charge a").containsOnly("charge a", "book a");
        assertThat(Collections.frequency(steps, "book a")).isGreaterThan(1);
        assertEntries(1);
    }

    private void assertRefunded(RunState end) {
        assertThat(end).isEqualTo(RunState.FAILED);
        assertThat(steps).containsExactly("charge a", "book a", "refund a");
        assertEntries(0);
    }

    private static String raise(String state) {
        return "do $$ begin raise sqlstate '" + state + "'; end $$";
    }

    // ---- The step runs again

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "FOLDER"})
    void oppositeTransfersDeadlock_bothAreBookedOnce(Store store) {
        Phaser bothLocked = new Phaser(2);
        serve(
                store,
                (key, isFirst) -> book(key, key.equals("a") ? "b" : "a", () -> {
                    if (isFirst) {
                        bothLocked.arriveAndAwaitAdvance();
                    }
                }));
        Workflows.start(() -> transfers.transfer("b", Booking.ATOMIC));
        assertThat(List.of(transfer(Booking.ATOMIC), awaitEnd("b"))).containsOnly(RunState.DONE);
        assertThat(steps).hasSize(5).noneMatch(each -> each.startsWith("refund"));
        assertEntries(2);
    }

    @Test
    void serializationFailure_isBookedOnce() {
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        assertBookedOnce(transferWith(
                Store.FOLDER, Booking.ATOMIC, () -> direct.update("update account set entries = 0 where name = 'b'")));
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "DATABASE"})
    void databaseOfTheStoreRestarts_isBookedOnce(Store store) {
        assertBookedOnce(transferWith(store, Booking.ATOMIC, AtomicStepFailuresTest::restartServer));
    }

    @Test
    void connectionIsLostFourTimes_isBookedOnce() {
        serve(
                Store.DATABASE,
                (key, isFirst) -> book(
                        "a",
                        "b",
                        () -> sql.execute(Collections.frequency(steps, "book a") <= 4 ? END_SESSION : "select 1")));
        assertBookedOnce(transfer(Booking.ATOMIC));
        assertThat(events.withCode(WorkflowCode.WORKFLOW_STEP_REPEATED)).hasSize(4);
    }

    @Test
    void noConnectionAtTheBegin_isBookedOnce() throws Exception {
        try (FaultProxy proxy = new FaultProxy(server.port())) {
            serve(Store.SHARED, (key, isFirst) -> {
                proxy.setDown(isFirst);
                book("a", "b", () -> {});
            });
            database = AtomicDataSource.of(new DriverManagerDataSource(proxy.url(url)));
            sql = new JdbcTemplate(database);
            assertBookedOnce(transfer(Booking.ATOMIC));
        }
    }

    @Test
    void failedRollbackReplacesTheOutage_isBookedOnce() {
        Consumer<Boolean> plainJdbc = isFirst -> unchecked(() -> {
            try (Connection connection = database.getConnection()) {
                connection.setAutoCommit(false);
                try {
                    Program.run(connection, "update account set entries = entries + 1");
                    Program.run(connection, isFirst ? END_SESSION : "select 1");
                    connection.commit();
                } catch (SQLException failure) {
                    connection.rollback();
                    throw failure;
                }
            }
        });
        serve(Store.SHARED, (key, isFirst) -> plainJdbc.accept(isFirst));
        assertBookedOnce(transfer(Booking.ATOMIC));
    }

    // ---- The failure is the step's outcome

    @Test
    void violatedConstraint_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> sql.update("update account set entries = -1")));
    }

    @Test
    void ownExceptionDuringAnOutage_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> {
            restartServer();
            throw new IllegalArgumentException("declined");
        }));
    }

    @Test
    void ownExceptionInPlaceOfAnOutage_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> {
            assertThat(catchThrowable(() -> sql.execute(END_SESSION))).isNotNull();
            throw new IllegalArgumentException("declined");
        }));
    }

    @Test
    void lockThatIsNotAwaited_refunds() throws SQLException {
        try (Connection holder = pool.getConnection()) {
            holder.setAutoCommit(false);
            Program.run(holder, "select from account where name = 'b' for update");
            assertRefunded(transferWith(
                    Store.SHARED, Booking.ATOMIC, () -> sql.execute("select from account for update nowait")));
        }
    }

    @Test
    void outageOfAnotherConnection_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> direct.execute(END_SESSION)));
    }

    /** A foreign table reports the outage of its server this way. */
    @Test
    void connectionErrorInAWorkingSession_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> sql.execute(raise("08006"))));
    }

    /** The server answers both with 08P01. */
    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"select $1::int", "select 'a\0b'"})
    void malformedRequest_refunds(String statement) {
        assertRefunded(transferWith(Store.DATABASE, Booking.ATOMIC, () -> sql.execute(statement)));
    }

    /** The extension dblink reports a missing connection this way. */
    @Test
    void missingConnectionToAnotherServer_refunds() {
        assertRefunded(transferWith(Store.DATABASE, Booking.ATOMIC, () -> sql.execute(raise("08003"))));
    }

    @Test
    void statementAlwaysOutlastsTheSocketTimeout_refundsAtTheFifthLoss() {
        serve(
                Store.SHARED,
                (key, isFirst) -> unchecked(() -> {
                    try (Connection connection = database.getConnection()) {
                        Program.run(connection, "update account set entries = entries + 1");
                        connection.setNetworkTimeout(Runnable::run, 50);
                        Program.run(connection, "select pg_sleep(1)");
                    }
                }));
        assertThat(transfer(Booking.ATOMIC)).isEqualTo(RunState.FAILED);
        assertThat(steps).containsExactly("charge a", "book a", "book a", "book a", "book a", "book a", "refund a");
        assertEntries(0);
    }

    @Test
    void outageOfADatabaseWithoutTheStore_refunds() {
        assertRefunded(transferWith(Store.FOLDER, Booking.ATOMIC, () -> sql.execute(END_SESSION)));
    }

    @Test
    void conflictInASecondAtomicDataSource_refunds() {
        JdbcTemplate other = new JdbcTemplate(AtomicDataSource.of(new DriverManagerDataSource(server.newSchemaUrl())));
        assertRefunded(transferWith(Store.SHARED, Booking.ATOMIC, () -> other.execute(raise("40001"))));
    }

    @Test
    void stepThatIsNotAtomic_refunds() {
        assertRefunded(transferWith(Store.SHARED, Booking.NOT_ATOMIC, () -> sql.execute(raise("40P01"))));
    }

    @Test
    void fallback_keepsItsEffect() {
        assertThat(transferWith(Store.SHARED, Booking.ATOMIC_WITH_FALLBACK, () -> sql.execute(raise("40P01"))))
                .isEqualTo(RunState.DONE);
        assertThat(steps).containsExactly("charge a", "book a", "defer a");
        assertEntries(0);
    }
}
