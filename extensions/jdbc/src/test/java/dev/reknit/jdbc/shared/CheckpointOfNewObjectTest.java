package dev.reknit.jdbc.shared;

import static dev.reknit.jdbc.shared.CustomerProcess.cities;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.jdbc.Customer;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** An object that begins with a checkpoint can be loaded, also if an earlier release has written it. */
@Timeout(120)
@Tag("integration")
class CheckpointOfNewObjectTest {
    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    private final DataSource database = new DriverManagerDataSource(url);

    private static String reknit(String... arguments) {
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed, true);
        assertThat(Reknit.run(out, out, arguments)).as("%s", printed).isZero();
        return printed.toString();
    }

    @Test
    void checkpoint_hasAPositionThatChangesCanBuildOn() {
        try (SharedNode one = new SharedNode(database);
                SharedNode other = new SharedNode(database)) {
            Customer ann = one.customer(SharedNode.CUSTOMER, "ann");
            Checkpoints.checkpoint(ann);
            assertThat(reknit("export", url)).contains("York").doesNotContain("\"position\":0");

            ann.open("Bath");
            assertThat(cities(other.customer(SharedNode.CUSTOMER, "ann"))).containsExactly("York", "Bath");
        }
    }

    @Test
    void checkpointsAtPositionZero_areRecoveredExportedAndCopied(@TempDir Path folder) {
        new JdbcTemplate(database).execute("runscript from 'classpath:/checkpoints-at-zero.sql'");

        assertThat(reknit("export", url)).hasLineCount(4).contains("Bath", "Hull", "Wells");
        assertThat(reknit("log", url, "PlainCustomer", "ann")).contains("Bath").doesNotContain("damaged");
        reknit("verify", url);
        reknit("copy", url, folder.toString());

        assertUsable(() -> new SharedNode(database));
        assertUsable(() -> SharedNode.inFolder(folder));
    }

    private static void assertUsable(Supplier<SharedNode> start) {
        Map<String, String> expected = Map.of(
                "ann",
                "[York, Bath, Ely, Ripon]",
                "bob",
                "[Hull, Ripon]",
                "cem",
                "[York, Ripon]",
                "dora",
                "[York, Wells, Ripon]");
        try (SharedNode node = start.get()) {
            expected.keySet()
                    .forEach(key -> node.customer(SharedNode.CUSTOMER, key).open("Ripon"));
        }
        try (SharedNode node = start.get()) {
            expected.forEach((key, cities) ->
                    assertThat(cities(node.customer(SharedNode.CUSTOMER, key))).hasToString(cities));
        }
    }
}
