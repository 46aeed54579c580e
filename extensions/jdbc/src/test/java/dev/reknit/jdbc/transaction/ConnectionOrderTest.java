package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.JdbcStore;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Teller;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A call must take its connection before it locks an object. A database transaction holds its connection while it waits
 * for the object, so the opposite order would deadlock once the pool is exhausted. Here, calls with and without a
 * surrounding transaction compete for one object and a pool of one or two connections. Any deadlock fails a call.
 */
@Timeout(120)
@Tag("integration")
class ConnectionOrderTest {
    private static final int THREADS = 12;
    private static final int CALLS = Boolean.getBoolean("reknit.slow") ? 200 : 5;

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Environment.Binding bound = environment.bind();
    private final List<AutoCloseable> pools = new ArrayList<>();
    private String url;
    private JdbcTemplate jdbc;
    private TransactionTemplate spring;
    private Teller teller;

    /**
     * The configurations of the pool. Reknit can open an extra connection if a HikariCP pool is exhausted, which could
     * hide a wrong order with {@code HIKARI} and {@code SHARED_WITH_THE_STORE}. With the others, it cannot.
     */
    enum Pool {
        HIKARI,
        BEHIND_A_PROXY,
        SHARED_WITH_THE_STORE,
        SHARED_BEHIND_A_PROXY,
        JAKARTA
    }

    /** Returns the URL of an empty database. */
    String newUrl() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    private void start(Pool kind) throws Exception {
        url = newUrl();
        Program.createLedger(new DriverManagerDataSource(url));
        if (kind.name().endsWith("PROXY")) { // Creating the table can take a second connection, once.
            try (Connection connection = new DriverManagerDataSource(url).getConnection()) {
                DecisionTable.setUp(connection, true);
            }
        }
        boolean hasStore = kind == Pool.SHARED_WITH_THE_STORE || kind == Pool.SHARED_BEHIND_A_PROXY;
        DataSource pool = kind == Pool.JAKARTA ? Narayana.xa(url, 1) : hikari(hasStore ? 2 : 1);
        pools.add((AutoCloseable) pool);
        start(kind.name().endsWith("PROXY") ? new DelegatingDataSource(pool) : pool, hasStore);
        if (kind == Pool.JAKARTA) {
            JakartaTransactions transactions =
                    JakartaTransactions.of(Narayana.MANAGER, (AtomicDataSource) jdbc.getDataSource());
            spring = new TransactionTemplate(new JtaTransactionManager(transactions, transactions));
        }
    }

    private void start(DataSource pool, boolean hasStore) {
        AtomicDataSource database = AtomicDataSource.of(pool);
        Stores.of(environment)
                .bind(
                        "default",
                        hasStore
                                ? JdbcStore.open(pool, "default", FolderStoreSettings.DEFAULTS)
                                : FolderStore.open(new SimulatedDisk().open(), FolderStoreSettings.DEFAULTS));
        jdbc = new JdbcTemplate(database);
        spring = new TransactionTemplate(new DataSourceTransactionManager(database));
        teller = WovenClasses.make(Teller.class, "DurableTeller");
    }

    private HikariDataSource hikari(int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        return pool;
    }

    @AfterEach
    void end() throws Exception {
        Stores.of(environment).close();
        bound.close();
        for (AutoCloseable each : pools) {
            each.close();
        }
    }

    private void insert() {
        jdbc.update("insert into ledger values (1)");
    }

    private CompletableFuture<Void> onAnotherThread(Runnable task) {
        return CompletableFuture.runAsync(
                () -> {
                    try (Environment.Binding here = environment.bind()) {
                        task.run();
                    }
                },
                each -> new Thread(each).start());
    }

    /** Half of the threads make the call directly, and half in a transaction that has a connection already. */
    private void compete(Runnable call) {
        List<CompletableFuture<Void>> threads = new ArrayList<>();
        for (int thread = 0; thread < THREADS; thread++) {
            boolean isDirect = thread % 2 == 0;
            threads.add(onAnotherThread(() -> {
                for (int i = 0; i < CALLS; i++) {
                    if (isDirect) {
                        call.run();
                    } else {
                        spring.executeWithoutResult(status -> {
                            jdbc.execute("select 1");
                            call.run();
                        });
                    }
                }
            }));
        }
        threads.forEach(CompletableFuture::join);
    }

    private long rows() {
        return Program.sum(new DriverManagerDataSource(url));
    }

    @ParameterizedTest
    @EnumSource
    void competingAtomicCallsWithoutAnEarlierCall_allCommit(Pool pool) throws Exception {
        start(pool);
        compete(() -> teller.atomically(this::insert));
        assertThat(List.of(rows(), teller.calls())).containsOnly((long) THREADS * CALLS);
    }

    @ParameterizedTest
    @EnumSource(names = {"HIKARI", "BEHIND_A_PROXY", "JAKARTA"})
    void competingJournaledCallsThatQuery_allSucceed(Pool pool) throws Exception {
        start(pool);
        Runnable call = () -> teller.journaled(() -> jdbc.execute("select 1"));
        call.run();
        compete(call);
        assertThat(teller.calls()).isEqualTo(1 + THREADS * CALLS);
    }

    /** The first call uses no connection, so the second reserves none, and asks for one while it holds the object. */
    @Test
    void unreservedRequestWhileTheOnlyConnectionIsHeld_getsAnExtraConnection() throws Exception {
        start(Pool.HIKARI);
        teller.atomically(() -> {});
        CompletableFuture<Void> poolIsTaken = new CompletableFuture<>();
        List<CompletableFuture<Void>> rival = new ArrayList<>();
        teller.atomically(() -> {
            rival.add(onAnotherThread(() -> spring.executeWithoutResult(status -> {
                poolIsTaken.complete(null);
                teller.atomically(this::insert);
            })));
            poolIsTaken.join();
            insert();
        });
        rival.get(0).join();
        assertThat(rows()).isEqualTo(2);
    }

    @Test
    void methodThatChangesOnlyObjects_doesNotDependOnTheDatabase() {
        AtomicInteger requests = new AtomicInteger();
        start(
                new DelegatingDataSource(TestDatabase.emptyInMemory()) {
                    @Override
                    public Connection getConnection() throws SQLException {
                        requests.incrementAndGet();
                        throw new SQLException("the database is down", "08001");
                    }
                },
                false);
        for (int i = 0; i < 3; i++) {
            teller.atomically(() -> {});
        }
        assertThat(teller.calls()).isEqualTo(3);
        assertThat(requests).hasValue(1);
    }

    @Test
    void methodThatSelectsATenant_writesToTheDatabaseOfThatTenant() {
        Map<Object, Object> tenants = Map.of("ann", TestDatabase.emptyInMemory(), "bob", TestDatabase.emptyInMemory());
        tenants.values().forEach(each -> Program.createLedger((DataSource) each));
        String[] tenant = {"ann"};
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return tenant[0];
            }
        };
        router.setTargetDataSources(tenants);
        router.afterPropertiesSet();
        start(router, false);

        teller.atomically(() -> {
            tenant[0] = "bob";
            insert();
        });

        assertThat(Program.sum((DataSource) tenants.get("ann"))).isZero();
        assertThat(Program.sum((DataSource) tenants.get("bob"))).isOne();
    }
}
