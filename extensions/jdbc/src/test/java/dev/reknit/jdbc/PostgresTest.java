package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.jdbc.folder.JdbcFolderTest;
import dev.reknit.jdbc.folder.JdbcStoreContractTest;
import dev.reknit.jdbc.lease.JdbcLeaseStoreTest;
import dev.reknit.jdbc.lease.LockHolder;
import dev.reknit.jdbc.shared.SharedChaos;
import dev.reknit.jdbc.shared.SharedCosts;
import dev.reknit.jdbc.shared.SharedMigrationTest;
import dev.reknit.jdbc.shared.SharedStoreTest;
import dev.reknit.jdbc.transaction.AtomicCrashTest;
import dev.reknit.jdbc.transaction.AtomicDataSourceTest;
import dev.reknit.jdbc.transaction.DecisionTable;
import dev.reknit.jdbc.transaction.Decisions;
import dev.reknit.jdbc.transaction.JakartaTransactionsTest;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreLockedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGConnectionPoolDataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the suites of database stores and locks on a real PostgreSQL server, and tests paused and killed processes. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class PostgresTest {
    private static final List<JdbcConnectionPool> POOLS = new ArrayList<>();
    private static PostgresServer server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() throws Exception {
        server.close();
    }

    private static TestDatabase database() {
        return TestDatabase.of(newSchema());
    }

    /** A pool of connections to a new schema. */
    private static JdbcConnectionPool newSchema() {
        PGConnectionPoolDataSource source = new PGConnectionPoolDataSource();
        source.setUrl(server.newSchemaUrl());
        JdbcConnectionPool pool = JdbcConnectionPool.create(source);
        POOLS.add(pool);
        return pool;
    }

    @AfterEach
    void closePools() {
        POOLS.forEach(JdbcConnectionPool::dispose);
        POOLS.clear();
    }

    private static void run(String sql) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.url());
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Nested
    class Log extends JdbcStoreContractTest.Log {
        public Log() {
            super(database(), JdbcStoreContractTest.ENCRYPTED_AND_COMPRESSED);
        }
    }

    @Nested
    class Snapshots extends JdbcStoreContractTest.Snapshots {
        public Snapshots() {
            super(database(), JdbcStoreContractTest.PLAIN);
        }
    }

    @Nested
    class Files extends JdbcFolderTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }

        @Override
        protected JdbcFolderTest another() {
            closePools(); // A whole sweep has more pools than the server has connections.
            return new Files();
        }

        @Override
        protected int step() {
            return Boolean.getBoolean("reknit.slow") ? 1 : 11;
        }
    }

    @Nested
    class RowsAndObjects extends AtomicDataSourceTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    class Jakarta extends JakartaTransactionsTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    class Crashes extends AtomicCrashTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }

        @Override
        protected int step() {
            return Boolean.getBoolean("reknit.slow") ? 1 : 11;
        }
    }

    @Nested
    class Shared extends SharedStoreTest {
        @Override
        protected String newUrl() {
            return server.newSchemaUrl();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Migration extends SharedMigrationTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }
    }

    @Nested
    class Costs extends SharedCosts {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Chaos extends SharedChaos {
        @Override
        protected String newUrl() {
            return server.newSchemaUrl();
        }
    }

    @Nested
    class Locks extends JdbcLeaseStoreTest {
        @Override
        protected TestDatabase newDatabase() {
            return database();
        }
    }

    @Test
    void processThatWasPaused_writesNothingMore() throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        StoreUser.configure(environment, server.url(), "paused", "1s");
        try (StoreUser other = StoreUser.start(server.url(), "paused", "1s");
                Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            assertThat(other.append(1)).isEqualTo("done");
            assertThatThrownBy(() -> stores.named("default"))
                    .isInstanceOf(StoreLockedException.class)
                    .hasMessageContaining("is open already, by process ");
            other.signal("STOP");
            Store store = stores.named("default");
            long unused = store.append(1, buffer -> buffer.putInt(2), Durability.SYNC);
            other.signal("CONT");
            assertThat(other.append(3))
                    .contains("the store is open in another process now, process "
                            + ProcessHandle.current().pid());
            assertThat(numbers(store)).containsExactly(1, 2);
        }
    }

    @Test
    void pausedHolderOfALock_isFencedFromTheStoreAndTheRow(@TempDir Path folder) throws Exception {
        String url = server.newSchemaUrl();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        LockHolder.configure(environment, url);
        try (Connection connection = DriverManager.getConnection(url);
                StoreUser other = StoreUser.start(LockHolder.class, url, folder.toString());
                Environment.Binding bound = environment.bind();
                LeaseRegistry leases = LeaseRegistry.of(environment)) {
            Program.run(connection, "create table report as select cast(0 as bigint) as token");
            assertThat(other.append(1)).isEqualTo("store true, row true");
            other.signal("STOP");
            assertThat(LockHolder.REPORT.call(() -> LockHolder.write(connection)))
                    .isTrue();
            other.signal("CONT");
            for (int i = 0; i < 20; i++) {
                assertThat(other.append(1)).isEqualTo("store false, row false");
            }
            assertThat(other.append(0)).contains("the lock was lost while the method ran");
        }
    }

    @Test
    void abortRow_staysUntilTheOldSessionHasEnded() throws Exception {
        run("create database alone");
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(server.url().replace("/postgres?", "/alone?"));
        JdbcTemplate rows = new JdbcTemplate(database);
        String count = "select count(*) from reknit_decision where id <> 'database'";
        try (Connection old = database.getConnection()) {
            assertThat(Decisions.borrow(database, 30_000)
                            .<Boolean>execute((own, again) ->
                                    DecisionTable.setUp(own, true).resolve(own, UUID.randomUUID(), List.of())))
                    .isFalse();
            rows.update("update reknit_decision set written = written - 60000"); // Without the margin for clocks.
            startAndUse(database);
            assertThat(rows.queryForObject(count, int.class)).isOne();
        }
        // The server takes a moment to end a session.
        for (int starts = 0; rows.queryForObject(count, int.class) > 0; starts++) {
            assertThat(starts).isLessThan(100);
            startAndUse(database);
        }
    }

    private static void startAndUse(DataSource database) {
        try (Program program = new Program(new SimulatedDisk().open(), database)) {
            program.till.atomically(() -> Program.run(program.database, "select 1"));
        }
    }

    @Test
    void atomicMethod_mayChangeTheSchema_butNotContinueAfterAFailedStatement() {
        DataSource database = newSchema();
        Program.createLedger(database);
        try (Program program = new Program(new SimulatedDisk().open(), database)) {
            program.till.atomically(() -> {
                program.pay(1);
                Program.run(program.database, "set local search_path = tenant");
            });
            assertThatThrownBy(() -> program.till.atomically(() -> {
                        program.enter(2);
                        assertThatThrownBy(() -> program.enter(1000)).hasMessageContaining("constraint");
                    }))
                    .hasMessageContaining("was rolled back");
        }
        assertThat(Program.sum(database)).isOne();
    }

    /** Each kill comes while the process writes. */
    @Test
    void processAndServerKilledInTurn_loseNothingAcknowledged() throws Exception {
        List<Integer> acknowledged = new ArrayList<>();
        int rounds = Boolean.getBoolean("reknit.slow") ? 6 : 2;
        for (int round = 0; round < rounds; round++) {
            try (StoreUser user = StoreUser.start(server.url(), "tortured", "1s")) {
                for (int i = 0; i < 30; i++) {
                    int number = acknowledged.size();
                    if (i == 20 && round % 2 == 0) {
                        server.kill();
                        server.start();
                    }
                    assertThat(user.append(number)).isEqualTo("done");
                    acknowledged.add(number);
                }
                user.begin(acknowledged.size());
            }
            Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
            StoreUser.configure(environment, server.url(), "tortured", "1s");
            try (Environment.Binding bound = environment.bind();
                    Stores stores = Stores.of(environment)) {
                List<Integer> found = numbers(stores.named("default"));
                assertThat(found).startsWith(acknowledged.toArray(new Integer[0]));
                acknowledged = new ArrayList<>(found); // The last record may be present too.
            }
        }
    }

    @Test
    void leaseOfAKilledProcess_isTakenAtOnceOnTheSameHost() throws Exception {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        StoreUser.configure(environment, server.url(), "gone", "1h");
        try (StoreUser other = StoreUser.start(server.url(), "gone", "1h")) {
            assertThat(other.append(1)).isEqualTo("done");
        }
        try (Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            assertThat(numbers(stores.named("default"))).containsExactly(1);
        }
    }

    private static Environment configured(String user, String name) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.type", "jdbc");
        environment.configuration().set("reknit.store.default.url", server.url(user));
        environment.configuration().set("reknit.store.default.name", name);
        return environment;
    }

    private static List<Integer> numbers(Store store) {
        List<Integer> numbers = new ArrayList<>();
        store.read(store.first(), (position, type, data) -> numbers.add(data.getInt()));
        return numbers;
    }

    /**
     * A server can be configured to acknowledge before it writes to disk, and then loses buffered data when it is
     * killed.
     */
    @Test
    @Tag("smoke")
    void killedServer_keepsAcknowledgedRecords_andTheStoreResumes() throws Exception {
        run("alter database postgres set synchronous_commit = off");
        Environment environment = configured("postgres", "killed");
        try (Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            Store store = stores.named("default");
            List<Integer> acknowledged = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                for (int i = 0; i < 20; i++) {
                    int number = acknowledged.size();
                    long unused = store.append(1, buffer -> buffer.putInt(number), Durability.SYNC);
                    acknowledged.add(number);
                }
                server.kill();
                server.start();
                assertThat(numbers(store)).isEqualTo(acknowledged);
            }
        } finally {
            run("alter database postgres reset synchronous_commit");
        }
    }

    @Test
    void sessionsThatAreEnded_areOpenedAgain() throws Exception {
        Environment environment = configured("postgres", "ended");
        try (Environment.Binding bound = environment.bind();
                Stores stores = Stores.of(environment)) {
            Store store = stores.named("default");
            for (int i = 0; i < 5; i++) {
                int number = i;
                long unused = store.append(1, buffer -> buffer.putInt(number), Durability.SYNC);
                run("select pg_terminate_backend(pid) from pg_stat_activity where pid <> pg_backend_pid()"
                        + " and backend_type = 'client backend'");
            }
            assertThat(numbers(store)).containsExactly(0, 1, 2, 3, 4);
        }
    }

    /** Its database locks would block the next holder for as long as its connection stays open. */
    @Test
    void holderThatIsPausedWithinATransaction_isReplaced() throws Exception {
        TestDatabase database = database();
        JdbcFolder paused = database.open();
        CountDownLatch within = new CountDownLatch(1);
        CompletableFuture<Boolean> replaced = new CompletableFuture<>();
        List<IOException> thrown = new ArrayList<>();
        Thread thread = new Thread(() -> {
            try {
                paused.chain().change(connection -> {
                    within.countDown();
                    replaced.join();
                });
            } catch (IOException e) {
                thrown.add(e);
            }
        });
        thread.start();
        within.await();
        database.pass(Duration.ofSeconds(10));
        try (Folder next = database.open()) {
            replaced.complete(true);
            thread.join();
            assertThat(thrown)
                    .singleElement()
                    .satisfies(
                            each -> assertThat(each).hasMessageContaining("the store is open in another process now"));
            assertThat(next.list()).isEmpty();
        }
    }

    @Test
    void userWithoutPrivileges_getsAnErrorThatNamesThem() throws Exception {
        run("create role guest login");
        Environment environment = configured("guest", "guest");
        assertThatThrownBy(() -> environment.call(() -> Stores.of(environment).named("default")))
                .isInstanceOf(StoreException.class)
                .hasMessageMatching(
                        "Cannot open the store in .*permission denied for .*[.] Grant the user select, insert, .*");
    }

    @Test
    void databaseThatIsMissing_isNamed() {
        Environment environment = configured("postgres", "missing");
        environment.configuration().set("reknit.store.default.url", server.url().replace("/postgres?", "/shop?"));
        assertThatThrownBy(() -> environment.call(() -> Stores.of(environment).named("default")))
                .hasMessageContaining("database \"shop\" does not exist. Create the database, or correct the url");
    }
}
