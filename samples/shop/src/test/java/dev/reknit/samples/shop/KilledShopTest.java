package dev.reknit.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.client.RestClient;

/**
 * The shop is killed while an order waits for a row that the test has locked. After a restart, it completes that order
 * once.
 */
@Timeout(600)
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
class KilledShopTest {
    @TempDir
    Path folder;

    private Process shop;
    private RestClient customer;

    @Test
    void killedDuringAnOrder_finishesItOnceAfterTheRestart() throws Exception {
        try (PostgresServer database = new PostgresServer();
                Connection other = database.connect()) {
            JdbcTemplate rows = new JdbcTemplate(new DriverManagerDataSource(database.url()));
            start(database);
            other.setAutoCommit(false);
            other.createStatement().execute("select * from article for update");
            CompletableFuture<String> interrupted = CompletableFuture.supplyAsync(() -> order("A"));
            await(() -> !rows.queryForList("select 1 from pg_locks where not granted")
                    .isEmpty());
            kill();
            assertThat(interrupted).failsWithin(Duration.ofMinutes(1));
            other.rollback();
            assertThat(rows.queryForList("select 1 from sale")).isEmpty();

            start(database);

            await(() -> !rows.queryForList("select 1 from sale").isEmpty());
            assertThat(order("A")).contains("\"visit\":1", "\"sold\":1");
            assertThat(order("B")).contains("\"visit\":2", "\"sold\":2");
        }
    }

    private void start(PostgresServer database) throws IOException {
        Path log = folder.resolve("log");
        shop = ChildJvm.java()
                .main(
                        Shop.class,
                        "--server.port=0",
                        "--shop.customers=false",
                        "--shop.folder=" + folder,
                        "--shop.database=" + database.url())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Matcher port = Pattern.compile("started on port (\\d+) ").matcher("");
        await(() -> port.reset(Files.readString(log)).find() || !shop.isAlive());
        assertThat(shop.isAlive()).as(Files.readString(log)).isTrue();
        customer = RestClient.create("http://127.0.0.1:" + port.group(1));
    }

    @AfterEach
    void kill() throws InterruptedException {
        if (shop != null) {
            shop.destroyForcibly().waitFor();
        }
    }

    private String order(String id) {
        return customer.post().uri("/orders/tea?id=" + id).retrieve().body(String.class);
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(3)).until(condition);
    }
}
