package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.JakartaTransactions;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.transaction.Narayana;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Calls on a shared store that wait for a connection or for another process, and then succeed. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class WaitingCallsTest {
    /** Who begins the application's transaction. */
    enum Owner {
        ATOMIC_METHOD,
        SPRING,
        JAKARTA
    }

    private static PostgresServer server;

    private final DataSource admin = new DriverManagerDataSource(server.url());

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    private long count(String query) {
        return new JdbcTemplate(admin).queryForObject("select count(*) from " + query, long.class);
    }

    private HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    /** Returns a way to run tasks in transactions of the application. */
    private static Consumer<Runnable> transactions(SharedNode node, DataSource pool, Owner owner) {
        return node.call(() -> {
            AtomicDataSource source = AtomicDataSource.of(owner == Owner.JAKARTA ? Narayana.enlisting(pool) : pool);
            if (owner == Owner.ATOMIC_METHOD) {
                return Runnable::run;
            }
            JakartaTransactions jakarta =
                    owner == Owner.JAKARTA ? JakartaTransactions.of(Narayana.MANAGER, source) : null;
            TransactionTemplate spring = new TransactionTemplate(
                    jakarta == null
                            ? new DataSourceTransactionManager(source)
                            : new JtaTransactionManager(jakarta, jakarta));
            return task -> spring.executeWithoutResult(status -> task.run());
        });
    }

    /** To the server, a process whose traffic is dropped is paused. One of its calls holds a row, and three wait. */
    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void pausedProcess_delaysTheOthersByLessThanItsLease(Owner owner) throws Exception {
        String url = server.newSchemaUrl();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        try (FaultProxy proxy = new FaultProxy(server.port());
                HikariDataSource direct = pool(url);
                HikariDataSource proxied = pool(proxy.url(url));
                SharedNode paused = new SharedNode(direct).set("lease", "6s");
                SharedNode other = new SharedNode(direct).set("timeout", "6s")) {
            Consumer<Runnable> transactions = transactions(paused, proxied, owner);
            other.get("ann").add(1);
            List<CompletableFuture<Boolean>> calls = new ArrayList<>();
            Semaphore entered = new Semaphore(0);
            for (int i = 0; i < 4; i++) {
                String from = "payer " + i;
                other.get(from).add(0);
                calls.add(paused.start(() -> {
                    transactions.accept(() -> paused.get(from).atomically(() -> {
                        paused.get("ann").add(100);
                        entered.release();
                        resumed.join();
                    }));
                    return true;
                }));
                entered.acquire(i == 0 ? 1 : 0);
            }
            Instance.await(() -> count("pg_locks where not granted") == 3);

            proxy.silence();
            try {
                assertThat(other.get("ann").add(2)).isEqualTo(3);
            } finally {
                proxy.reset();
                resumed.complete(true);
            }

            calls.forEach(each -> assertThatThrownBy(each::join).isInstanceOf(CompletionException.class));
            assertThat(paused.get("ann").amounts()).containsExactly(1L, 2L);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SPRING", "JAKARTA"})
    @SlowExcept(1)
    void slowCallsInTheApplicationsTransaction_keepTheirLocks_alsoAfterAWait(Owner owner) {
        try (HikariDataSource pool = pool(server.newSchemaUrl());
                SharedNode node = new SharedNode(pool).set("lease", "4s").set("timeout", "1s")) {
            Consumer<Runnable> transactions = transactions(node, pool, owner);
            node.get("ann").add(0);
            Supplier<Boolean> slowCall = () -> {
                transactions.accept(() -> node.get("ann").atomically(() -> {
                    node.get("ann").add(1);
                    Program.run(admin, "select pg_sleep(2.5)");
                }));
                return true;
            };
            List.of(node.start(slowCall), node.start(slowCall)).forEach(CompletableFuture::join);
            assertThat(node.get("ann").amounts()).containsExactly(0L, 1L, 1L);
        }
    }

    @Test
    void callsBeyondTheLimitOfConnections_wait_andIdleConnectionsAreClosed() {
        Program.run(admin, "create role limited login connection limit 7; create schema authorization limited");
        try (SharedNode one = new SharedNode(admin).set("url", server.url("limited"));
                SharedNode other = new SharedNode(admin).set("url", server.url("limited"))) {
            List<SharedNode> nodes = List.of(one, other);
            nodes.forEach(each -> each.get("first").add(1));
            Semaphore entered = new Semaphore(0);
            CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();
            List<CompletableFuture<Long>> calls = IntStream.range(0, 20)
                    .mapToObj(i -> nodes.get(i % 2).start(() -> {
                        SharedNode node = nodes.get(i % 2);
                        node.get("own " + i).changing(() -> {
                            entered.release();
                            mayReturn.join();
                            node.get("second " + i).add(1);
                        });
                        node.transfer("own " + i, "new " + i, () -> {});
                        return node.get("new " + i).add(0);
                    }))
                    .toList();

            entered.acquireUninterruptibly(2);
            Instance.await(() -> count("pg_stat_activity where usename = 'limited'") == 7);
            // The calls hold their connections beyond the deadline of one attempt.
            Program.run(admin, "select pg_sleep(3)");
            mayReturn.complete(true);

            assertThat(calls).extracting(CompletableFuture::join).containsOnly(1L);
            Instance.await(() -> count("pg_stat_activity where usename = 'limited'") <= 4);
        }
    }
}
