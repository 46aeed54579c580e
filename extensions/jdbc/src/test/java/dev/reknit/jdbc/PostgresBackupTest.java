package dev.reknit.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Backups;
import dev.reknit.runtime.store.Stores;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.testkit.ReknitTest;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Stores in PostgreSQL, backed up hot and cold, and restored there. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(120)
@ReknitTest
@Tag("integration")
class PostgresBackupTest {
    private final LongBinaryOperator deposits = WovenClasses.make(LongBinaryOperator.class, "Deposits");

    private static String reknit(Object... arguments) {
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        assertThat(Reknit.run(
                        out, out, Stream.of(arguments).map(String::valueOf).toArray(String[]::new)))
                .as("%s", said)
                .isZero();
        return said.toString();
    }

    @Test
    void store_isRestoredCompletelyOrByObject(@TempDir Path above, Environment environment) throws Exception {
        Path backups = above.resolve("backups");
        try (PostgresDatabase database = new PostgresDatabase();
                Stores stores = Stores.of(environment)) {
            String url = database.url();
            Map.of("type", "jdbc", "url", url, "backup.to", backups.toString())
                    .forEach((word, value) -> environment.configuration().set("reknit.store.default." + word, value));
            assertThat(deposit(5)).containsExactly(5L, 5L);
            Backups.now();
            deposit(10);
            stores.close();
            assertThat(reknit("backup", url, "--to", backups, "--kind", "differential", "--json"))
                    .contains("differential");
            reknit("restore", backups, "Account", "owner 1", "--to", url, "--replace", "--backup", 1);
            assertThat(deposit(1)).containsExactly(6L, 16L);
            stores.close();
            reknit("restore", backups, "--to", url, "--replace");
            assertThat(deposit(2)).containsExactly(17L, 17L);
            stores.close();
            reknit("restore", backups, "--to", url, "--replace", "--backup", 1);
            assertThat(deposit(2)).containsExactly(7L, 7L);
            stores.close();

            environment.configuration().set("reknit.store.default.backup.to", "");
            environment.configuration().set("reknit.store.default.shared", "on");
            environment.configuration().set("reknit.store.default.name", "carts");
            deposit(3);
            // Earlier releases have backed up each object by itself.
            List<String> places = new StoreLocation(url + "#carts")
                    .objects().values().stream()
                            .map(each -> each.text().replaceAll(".*#", ""))
                            .toList();
            places.forEach(each -> reknit("backup", url + "#" + each, "--to", backups));
            assertThat(places).hasSize(2).doesNotHaveDuplicates();
            deposit(4);
            stores.close();
            for (int i = 0; i < 2; i++) {
                reknit("restore", backups, "--backup", 6 + i, "--to", url + "#" + places.get(i), "--replace");
            }
            assertThat(deposit(1)).containsExactly(4L, 4L);
        }
    }

    private List<Long> deposit(long amount) {
        return List.of(deposits.applyAsLong(1, amount), deposits.applyAsLong(2, amount));
    }
}
