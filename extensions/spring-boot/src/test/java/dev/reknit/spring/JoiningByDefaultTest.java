package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.Atomic;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.LockTimeoutException;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.AtomicDataSource;
import io.r2dbc.h2.H2ConnectionFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Rows and objects commit and roll back together, although the application sets no property for that. */
@Tag("integration")
@Timeout(120)
class JoiningByDefaultTest {
    private static final String SETTING = "joinTransactions = off";

    @TempDir
    Path folder;

    @Checkpointed
    static class Sales {
        private int count;

        @Journaled
        void sell() {
            count++;
        }

        @Atomic(lockTimeout = 50)
        void sellAnd(Runnable rest) {
            count++;
            rest.run();
        }

        int count() {
            return count;
        }
    }

    @Checkpointed
    static class Visits {
        private int count;

        @Journaled
        int visit() {
            return ++count;
        }
    }

    /** The primary bean around a pool that is a bean too. */
    enum Outer {
        LAZY(LazyConnectionDataSourceProxy::new),
        TRANSACTION_AWARE(TransactionAwareDataSourceProxy::new),
        ADAPTER(DelegatingDataSource::new),
        ROUTER(Router::new),
        WRAPPED_BY_THE_APPLICATION(AtomicDataSource::of);

        @SuppressWarnings("ImmutableEnumChecker")
        private final Function<DataSource, DataSource> around;

        Outer(Function<DataSource, DataSource> around) {
            this.around = around;
        }
    }

    static class Router extends AbstractRoutingDataSource {
        Router(DataSource only) {
            setTargetDataSources(Map.of("north", only));
        }

        @Override
        protected Object determineCurrentLookupKey() {
            return "north";
        }
    }

    private ApplicationContextRunner application(String... pools) {
        return withStore("folder", pools);
    }

    private ApplicationContextRunner withStore(String type, String... pools) {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class))
                .withBean(Sales.class, Sales::new)
                .withBean(Visits.class, Visits::new)
                .withPropertyValues(
                        "reknit.stores.default." + (type.equals("jdbc") ? "type=jdbc" : "folder=" + folder));
        for (String each : pools) {
            runner = runner.withBean(each, HikariDataSource.class, JoiningByDefaultTest::newPool);
        }
        return runner;
    }

    private static HikariDataSource newPool() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        pool.setMinimumIdle(0);
        new JdbcTemplate(pool).execute("create table booking (n int)");
        return pool;
    }

    private static TransactionTemplate transactions(DataSource database) {
        return new TransactionTemplate(new DataSourceTransactionManager(database));
    }

    private static void rollBack(TransactionTemplate transactions, Runnable task) {
        transactions.executeWithoutResult(status -> {
            task.run();
            status.setRollbackOnly();
        });
    }

    /** Makes three sales that fail and three that succeed, each with a row. */
    private static void assertTogether(ApplicationContext context, DataSource database) {
        Sales sales = context.getBean(Sales.class);
        JdbcTemplate jdbc = new JdbcTemplate(database);
        int before = sales.count();
        Runnable atomic = () -> sales.sellAnd(() -> Rows.insert(jdbc));
        Runnable journaled = () -> {
            sales.sell();
            Rows.insert(jdbc);
        };

        assertThatThrownBy(() -> sales.sellAnd(() -> {
                    Rows.insert(jdbc);
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
        rollBack(transactions(database), atomic);
        rollBack(transactions(database), journaled);
        assertThat(List.of(sales.count() - before, Rows.take(jdbc))).containsOnly(0);

        atomic.run();
        transactions(database).executeWithoutResult(status -> atomic.run());
        transactions(database).executeWithoutResult(status -> journaled.run());
        assertThat(List.of(sales.count() - before, Rows.take(jdbc))).containsOnly(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"folder", "jdbc"})
    void onePool_joins_andKeepsItsClass(String type) {
        withStore(type, "pool").run(context -> {
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            assertTogether(context, pool);
            assertThat(pool.getHikariPoolMXBean().getTotalConnections()).isPositive();
        });
    }

    @ParameterizedTest
    @EnumSource
    void beanAroundAPool_joinsOnce(Outer outer) {
        withStore("jdbc", "pool")
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(
                                "outer",
                                DataSource.class,
                                () -> outer.around.apply(context.getBean("pool", DataSource.class)),
                                definition -> definition.setPrimary(true)))
                .run(context -> {
                    assertTogether(context, context.getBean("outer", DataSource.class));
                    assertTogether(context, context.getBean("pool", DataSource.class));
                });
    }

    @Test
    void severalPoolsWithoutAPrimaryOne_eachJoins() {
        application("orders", "audit").run(context -> {
            assertTogether(context, context.getBean("orders", DataSource.class));
            assertTogether(context, context.getBean("audit", DataSource.class));
        });
    }

    @Test
    void writeToAnotherDatabaseInATransaction_commitsByItself_butNotInAnAtomicCall() {
        application("orders", "audit").run(context -> {
            Sales sales = context.getBean(Sales.class);
            DataSource orders = context.getBean("orders", DataSource.class);
            JdbcTemplate audit = new JdbcTemplate(context.getBean("audit", DataSource.class));

            rollBack(transactions(orders), () -> {
                Rows.insert(new JdbcTemplate(orders));
                sales.sell();
                Rows.insert(audit);
            });
            assertThatThrownBy(() -> sales.sellAnd(() -> {
                        Rows.insert(new JdbcTemplate(orders));
                        Rows.insert(audit);
                    }))
                    .hasStackTraceContaining("another database");

            assertThat(List.of(sales.count(), Rows.take(new JdbcTemplate(orders)), Rows.take(audit)))
                    .containsExactly(0, 0, 1);
        });
    }

    @Test
    void poolThatNoCallUses_isNeverAsked() {
        application("orders")
                .withBean("unused", HikariDataSource.class, HikariDataSource::new)
                .run(context -> {
                    assertTogether(context, context.getBean("orders", DataSource.class));
                    assertThat(context.getBean("unused", HikariDataSource.class).isRunning())
                            .isFalse();
                });
    }

    @Test
    void noDataSource_starts() {
        application().run(context -> {
            context.getBean(Sales.class).sellAnd(() -> {});
            assertThat(context.getBean(Visits.class).visit()).isOne();
        });
    }

    @ParameterizedTest
    @CsvSource({"true, DataSource bean", "false, reknit-jdbc"})
    void transactionThatCannotBeJoined_rejectsCalls_unlessItOnlyReads(boolean hasJar, String remedy) {
        try (HikariDataSource pool = newPool()) {
            application()
                    .withClassLoader(hasJar ? getClass().getClassLoader() : new FilteredClassLoader("dev.reknit.jdbc"))
                    .withBean(DataSourceTransactionManager.class, () -> new DataSourceTransactionManager(pool))
                    .run(context -> {
                        Sales sales = context.getBean(Sales.class);
                        TransactionTemplate transactions = transactions(pool);
                        assertThatThrownBy(() -> rollBack(transactions, sales::sell))
                                .isInstanceOf(RefusedCallException.class)
                                .hasMessageContainingAll(remedy, SETTING);
                        transactions.setReadOnly(true);
                        transactions.executeWithoutResult(status -> sales.sell());
                        assertThat(sales.count()).isOne();
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reknit.stores.default.join-transactions=off", "reknit.jdbc.atomic=false"})
    void switchedOff_callOutlastsARollback(String property) {
        application("pool").withPropertyValues(property).run(context -> {
            Sales sales = context.getBean(Sales.class);
            rollBack(transactions(context.getBean(DataSource.class)), sales::sell);
            assertThat(sales.count()).isOne();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
    void callApartFromTheTransaction_commitsByItself_untilThatHasUsedAnObject(int propagation) {
        application("pool").run(context -> {
            Sales sales = context.getBean(Sales.class);
            Visits visits = context.getBean(Visits.class);
            TransactionTemplate outer = transactions(context.getBean(DataSource.class));
            TransactionTemplate apart = new TransactionTemplate(outer.getTransactionManager());
            apart.setPropagationBehavior(propagation);

            rollBack(outer, () -> {
                apart.executeWithoutResult(status -> visits.visit());
                sales.sell();
                assertThatThrownBy(() -> apart.executeWithoutResult(status -> visits.visit()))
                        .hasMessageContaining(SETTING);
            });

            assertThat(List.of(sales.count(), visits.visit())).containsExactly(0, 2);
        });
    }

    @Test
    void callInAReadOnlyTransactionOrAfterTheCommit_isStored() {
        application("pool").run(context -> {
            Sales sales = context.getBean(Sales.class);
            TransactionTemplate transactions = transactions(context.getBean(DataSource.class));
            transactions.executeWithoutResult(status ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            sales.sell();
                        }
                    }));
            transactions.setReadOnly(true);
            transactions.executeWithoutResult(status -> sales.sell());
        });
        application("pool")
                .run(restarted ->
                        assertThat(restarted.getBean(Sales.class).count()).isEqualTo(2));
    }

    @Test
    void transactionThatWaitsForAUserOfItsObject_namesTheSetting() {
        application("pool").run(context -> {
            Sales sales = context.getBean(Sales.class);
            rollBack(transactions(context.getBean(DataSource.class)), () -> {
                sales.sell();
                assertThatThrownBy(onThread(() -> sales.sellAnd(() -> {}))::join)
                        .cause()
                        .isInstanceOfAny(LockTimeoutException.class, CheckpointDeadlockException.class)
                        .hasMessageContaining(SETTING);
            });
        });
    }

    @Test
    void transactionsInOppositeOrders_nameTheSetting() {
        application("pool").run(context -> {
            TransactionTemplate transactions = transactions(context.getBean(DataSource.class));
            List<Runnable> calls = List.of(context.getBean(Sales.class)::sell, context.getBean(Visits.class)::visit);
            Phaser bothLocked = new Phaser(2);

            CompletableFuture<?>[] both = Stream.of(0, 1)
                    .map(first -> onThread(() -> rollBack(transactions, () -> {
                        calls.get(first).run();
                        bothLocked.arriveAndAwaitAdvance();
                        calls.get(1 - first).run();
                    })))
                    .toArray(CompletableFuture<?>[]::new);

            assertThatThrownBy(CompletableFuture.allOf(both)::join)
                    .cause()
                    .isInstanceOf(CheckpointDeadlockException.class)
                    .hasMessageContaining(SETTING);
        });
    }

    private static CompletableFuture<Void> onThread(Runnable task) {
        return CompletableFuture.runAsync(task, each -> new Thread(each).start());
    }

    @Test
    void reactiveTransactions_failTheStart_unlessTheStoreCommitsByItself() {
        ApplicationContextRunner reactive = application()
                .withBean(
                        R2dbcTransactionManager.class,
                        () -> new R2dbcTransactionManager(H2ConnectionFactory.inMemory("reactive")));

        reactive.run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll("ReactiveTransactionManager", SETTING));
        reactive.withPropertyValues("reknit.stores.default.join-transactions=off")
                .run(context -> {
                    Visits visits = context.getBean(Visits.class);
                    TransactionalOperator transaction =
                            TransactionalOperator.create(context.getBean(R2dbcTransactionManager.class));
                    assertThat(transaction
                                    .transactional(Mono.just(1))
                                    .map(_ -> visits.visit())
                                    .block())
                            .isOne();
                });
    }
}
