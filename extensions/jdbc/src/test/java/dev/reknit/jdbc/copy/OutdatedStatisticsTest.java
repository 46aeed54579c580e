package dev.reknit.jdbc.copy;

import static dev.reknit.jdbc.Instance.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.Dispatch;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The rows that a copy reads in tables that PostgreSQL believes to be empty, although they hold a store. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class OutdatedStatisticsTest {
    private static final int OBJECTS = 300;

    @TempDir
    Path root;

    @Test
    void copies_readAFewRowsForEachObject() throws Exception {
        try (PostgresServer server = new PostgresServer("autovacuum=off")) {
            String url = server.newSchemaUrl();
            JdbcTemplate sql = new JdbcTemplate(new DriverManagerDataSource(url));
            sql.execute(Files.readString(Path.of("src/main/resources/dev/reknit/jdbc/schema-postgresql.sql")));
            sql.execute("begin; insert into reknit_lease values (0, '', 0, '', '', 0);"
                    + " insert into reknit_file values (0, 0, '', 0); insert into reknit_piece values (0, 0, 0, 0, '');"
                    + " rollback");
            sql.execute("vacuum (analyze, truncate false) reknit_lease, reknit_file, reknit_piece, reknit_object");
            String source = folderStore().toString();

            reknit("copy", source, url, "--shared");
            long ofFirst = rowsRead(sql);
            reknit("copy", url, root.resolve("back").toString());
            long ofBack = rowsRead(sql) - ofFirst;
            reknit("copy", source, url, "--shared");
            long ofSecond = rowsRead(sql) - ofFirst - ofBack;

            System.out.println("Rows read: " + ofFirst + ", " + ofBack + " and " + ofSecond);
            assertThat(ofBack).isBetween((long) OBJECTS, 20L * OBJECTS);
            assertThat(ofSecond).isBetween((long) OBJECTS, 20L * OBJECTS);
        }
    }

    private Path folderStore() {
        Path folder = root.resolve("source");
        Class<?> type = WovenClasses.load("DatedOrders");
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.configuration().set("reknit.store.default.folder", folder.toString());
        try (Environment.Binding bound = environment.bind()) {
            for (int i = 0; i < OBJECTS; i++) {
                ((Dispatch) Checkpoints.get(type, "key " + i)).open();
            }
            Stores.of(environment).close();
        }
        return folder;
    }

    private static void reknit(String... arguments) {
        PrintWriter out = new PrintWriter(System.out, true);
        assertThat(Reknit.run(out, out, arguments)).isZero();
    }

    private static long rowsRead(JdbcTemplate sql) {
        // A session publishes its counters when it ends.
        await(() -> sql.queryForObject(
                "select count(*) = 1 from pg_stat_activity where backend_type = 'client backend'", Boolean.class));
        return sql.queryForObject(
                "select (select sum(seq_tup_read) from pg_stat_user_tables)"
                        + " + (select sum(idx_tup_read) from pg_stat_user_indexes)",
                Long.class);
    }
}
