package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.Instance;
import dev.reknit.jdbc.Program;
import dev.reknit.samples.postgres.PostgresServer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Calls on a shared store that wait for a connection or for another process, and then succeed. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(180)
@Tag("integration")
class WaitingCallsTest {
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
