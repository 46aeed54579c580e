package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.LockTimeoutException;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A shared store on a real server, with its locks, timeouts and pools. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class PostgresSharedTest {
    private static final List<HikariDataSource> POOLS = new ArrayList<>();
    private static PostgresDatabase server;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void closePools() {
        POOLS.forEach(HikariDataSource::close);
        POOLS.clear();
    }

    private static HikariDataSource pool(String url, int size) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(size);
        pool.setMinimumIdle(0);
        POOLS.add(pool);
        return pool;
    }

    private static DataSource newSchema() {
        return pool(server.newSchemaUrl(), 16);
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Calls extends SharedObjectsTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class CatchUp extends CatchUpTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    class Finals extends SharedFinalsTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Reads extends CommittedReadsTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    class Transactions extends SharedTransactionsTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    class Outboxes extends SharedOutboxTest {
        @Override
        protected DataSource newDatabase() {
            return newSchema();
        }
    }

    @Test
    void pausedCall_losesItsLockAfterTheLease_andCannotCommit() {
        DataSource database = newSchema();
        try (SharedNode one = new SharedNode(database).set("lease", "1s").pause();
                SharedNode other = new SharedNode(database)) {
            Wallet.Rich here = one.get("ann");
            here.add(1);
            assertThatThrownBy(() -> here.atomically(() -> {
                        here.add(2);
                        assertThat(other.start(() -> other.get("ann").add(4)).join())
                                .isEqualTo(5);
                    }))
                    .isInstanceOf(StoreException.class);
            assertThat(here.amounts()).containsExactly(1L, 4L);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void slowCall_keepsItsLockBeyondTheLease() {
        DataSource database = newSchema();
        try (SharedNode one = new SharedNode(database).set("lease", "2s");
                SharedNode other = new SharedNode(database).set("timeout", "3s")) {
            Wallet.Rich here = one.get("ann");
            here.add(1);
            here.atomically(() -> {
                here.add(2);
                assertThatThrownBy(other.start(() -> other.get("ann").add(4))::join)
                        .hasCauseInstanceOf(LockTimeoutException.class);
            });
            assertThat(other.get("ann").amounts()).containsExactly(1L, 2L);
        }
    }

    /** Direct and surrounded atomic calls, journaled calls that use the pool themselves, and getters. */
    @Test
    void smallPoolOfStoreAndApplication_servesManyThreads() {
        HikariDataSource pool = pool(server.newSchemaUrl(), 3);
        Program.createLedger(pool);
        try (SharedNode node = new SharedNode(pool)) {
            DataSources.of(node.environment).register(DataSources.DEFAULT, pool);
            DataSource source = node.call(() -> AtomicDataSource.of(pool));
            TransactionTemplate transactions = new TransactionTemplate(new DataSourceTransactionManager(source));
            IntStream.range(0, 12)
                    .mapToObj(thread -> node.start(() -> {
                        for (int i = 0; i < 5; i++) {
                            String from = "key " + (thread + i) % 4;
                            Runnable transfer = () -> node.transfer(
                                    from,
                                    "bank",
                                    () -> new JdbcTemplate(source).update("insert into ledger values (1)"));
                            switch (thread % 3) {
                                case 0 -> transfer.run();
                                case 1 -> transactions.executeWithoutResult(status -> transfer.run());
                                default -> node.get("own " + thread).changing(() -> Program.sum(pool));
                            }
                            node.get(from).size();
                        }
                        return true;
                    }))
                    .toList()
                    .forEach(CompletableFuture::join);
            assertThat(node.get("bank").add(0)).isEqualTo(40).isEqualTo(Program.sum(pool));
        }
    }
}
