package dev.reknit.jdbc.copy;

import static dev.reknit.jdbc.Instance.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.JdbcFolderLocator;
import dev.reknit.jdbc.folder.ObjectName;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** What {@code verify} prints for a shared store, and what it costs the server. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class SharedVerifyTest {
    private static PostgresServer server;

    private final String url = server.newSchemaUrl();
    private final String store = url + "#shared";
    private final SingleConnectionDataSource connection = new SingleConnectionDataSource(url, true);
    private final JdbcTemplate sql = new JdbcTemplate(connection);

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer("autovacuum=off");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void disconnect() {
        connection.destroy();
    }

    private void fill(int objects) {
        try (Service service = new Service(store)) {
            for (int i = 0; i < objects; i++) {
                service.wallet("key " + i).add(1);
            }
        }
    }

    private static String reknit(int code, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(Reknit.run(out, out, arguments)).as("%s", text).isEqualTo(code);
        return text.toString();
    }

    /** A session publishes its counters when it ends. */
    private long statistic(String query) {
        await(() -> sql.queryForObject(
                "select count(*) = 1 from pg_stat_activity where backend_type = 'client backend'", Boolean.class));
        return sql.queryForObject(query, Long.class);
    }

    @Test
    void intactObjects_shareTheirConnectionsAndTheirSummary() {
        fill(30);
        String sessions = "select sum(sessions) from pg_stat_database";
        long before = statistic(sessions);

        assertThat(reknit(0, "verify", store).lines()).containsExactly("30 objects", "Nothing is wrong.");

        assertThat(statistic(sessions) - before).isBetween(1L, 10L);
        assertThat(reknit(0, "verify", store, "--json").lines())
                .hasSize(30)
                .allMatch(each -> each.contains("\"damaged\":false"));
    }

    @Test
    void damagedObject_isNamedAlone() {
        fill(3);
        sql.update("update reknit_piece set data = set_byte(data, 20, get_byte(data, 20) # 1) where position = 0"
                + " and folder = (select id from reknit_lease where name like '%/key%1')");

        assertThat(reknit(1, "verify", store))
                .contains("\"key 1\": ", "DAMAGED", "reknit repair", "3 objects; 1 damaged")
                .doesNotContain("key 0", "key 2", "Nothing is wrong.");
    }

    @Test
    void fileLargerThanTheHeap_isStreamed() throws Exception {
        fill(2);
        // The unused end of a segment reads as zeros.
        assertThat(sql.update("update reknit_file set size = 40000000 where name like '%.log'"
                        + " and folder = (select max(folder) from reknit_file)"))
                .isOne();

        Process process = ChildJvm.java()
                .options("-Xmx32m")
                .main(Reknit.class, "verify", store)
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .contains("2 objects", "Nothing is wrong.");
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void listing_readsEachRowOnce_althoughTheStatisticsShowEmptyTables() throws IOException {
        sql.execute(Files.readString(Path.of("src/main/resources/dev/reknit/jdbc/schema-postgresql.sql")));
        String rows = "insert into reknit_lease select n, '" + ObjectName.PREFIX + "shared/Note/' || n, 0, '', '', 0"
                + " from generate_series(1, 1001) n;"
                + " insert into reknit_file select n, 0, '', 0 from generate_series(1, 1000) n";
        sql.execute("begin; " + rows + "; rollback");
        sql.execute("vacuum (analyze, truncate false) reknit_lease, reknit_file");
        sql.execute(rows);

        assertThat(new JdbcFolderLocator().objects(store)).hasSize(1_000);

        String own = " where schemaname = current_schema()";
        assertThat(statistic("select (select sum(seq_tup_read) from pg_stat_user_tables" + own
                        + ") + (select sum(idx_tup_read) from pg_stat_user_indexes" + own + ")"))
                .isBetween(2_000L, 5_000L);
    }
}
