package dev.reknit.libraries;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A start with changed classes either recovers all data, or is rejected with a remedy that does. Release a7a41f09 wrote
 * the stores, by running release 1 of the program {@code starts} under its agent with the argument {@code write}.
 */
@Tag("integration")
class StartsTest {
    private static final String MAIN = "Starts";
    private static final String PASSWORD = "sesame";

    private static final List<String> WHOLE = List.of(
            "Logins [5]",
            "Tickets [3]",
            "Frames 7",
            "Tags [a, A, b]",
            "Bank {ann=5}",
            "Orders [3]",
            "Prices EUR",
            "Tolls 4",
            "Basket [tea]",
            "Meter 1",
            "Trimmed 1",
            "Swapped 1",
            "Unrelated 0");

    /** The remedy that each rejection names. */
    private static final Map<String, String> REMEDIES = Map.of(
            "Frames",
            "journal = JournalMode.CALLS",
            "Tags",
            "Restore the former equals",
            "Bank",
            "@FormerNames(\"cents\")",
            "Orders",
            "@FormerNames(\"qty\")",
            "Prices",
            "@FormerNames(\"unit\")",
            "Tolls",
            "@FormerNames(\"fee\")",
            "Basket",
            "@FormerNames(\"com.acme.Basket\")",
            "Meter",
            "com.acme.Meter",
            "Swapped",
            "acceptLoss = com.acme.Swapped.note",
            "Unrelated",
            "that no class recovers");

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void storeInAFolder_isWholeOrRejected(Way way) throws Exception {
        EarlierStoresTest.unpack("a7a41f09-starts", folder);

        upgrade(way, /* isInDatabase= */ false);

        for (Path each : Program.files(folder.resolve("reknit-store"))) {
            assertThat(each).content(ISO_8859_1).doesNotContain(PASSWORD);
        }
    }

    @ParameterizedTest
    @CsvSource({"shared, on", "own, off"})
    @SlowExcept(1)
    void storeInPostgres_isWholeOrRejected(String name, String shared) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase database = new PostgresDatabase();
                Connection connection = database.connect();
                Statement statement = connection.createStatement()) {
            restore("a7a41f09-starts-database", database, folder, name, shared);

            upgrade(Way.BUILD, /* isInDatabase= */ true);

            ResultSet pieces = statement.executeQuery("select data from public.reknit_piece");
            while (pieces.next()) {
                assertThat(new String(pieces.getBytes(1), ISO_8859_1)).doesNotContain(PASSWORD);
            }
        }
    }

    /** Restores the dump of a database, and lets the programs in a folder use one of its stores. */
    static void restore(String fixture, PostgresDatabase database, Path folder, String name, String shared)
            throws IOException, SQLException {
        try (Connection connection = database.connect();
                Statement statement = connection.createStatement();
                FileSystem dump = FileSystems.newFileSystem(Path.of("src/test/resources", fixture + ".zip"))) {
            statement.execute(Files.readString(dump.getPath("tables.sql")));
            statement.execute("update public.reknit_lease set expires = 1 where expires between 1 and 9e12");
        }
        Files.write(
                folder.resolve("reknit.properties"),
                List.of(
                        "reknit.store.default.type = jdbc",
                        "reknit.store.default.url = " + database.url(),
                        "reknit.store.default.name = " + name,
                        "reknit.store.default.shared = " + shared));
    }

    private void upgrade(Way way, boolean isInDatabase) throws Exception {
        assertThat(release(way, 2, isInDatabase).run(MAIN, "show")).zipSatisfy(WHOLE, (line, whole) -> {
            String name = whole.substring(0, whole.indexOf(' '));
            if (REMEDIES.containsKey(name)) {
                assertThat(line).startsWith(name + " rejected: ").contains(REMEDIES.get(name));
            } else {
                assertThat(line).isEqualTo(whole);
            }
        });

        Files.writeString(
                folder.resolve("reknit.properties"),
                "reknit.store.default.acceptLoss = com.acme.Swapped.note\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
        Program advised = release(way, 3, isInDatabase);
        assertThat(advised.run(MAIN, "show")).isEqualTo(WHOLE);
        advised.run(MAIN, "login");
        assertThat(advised.run(MAIN, "count", "until saved")).containsExactly("false");
        assertThat(advised.run(MAIN, "count")).containsExactly("true");
        assertThat(advised.run(MAIN, "show")).startsWith("Logins [5, 11]", "Tickets [3, 11]");
    }

    /** The class with a buffer logs that it gets no checkpoint. */
    private Program release(Way way, int number, boolean isInDatabase) throws IOException {
        Program program = Program.release(way, folder, "starts", number).loggingErrors();
        assertThat(program.problems()).noneMatch(each -> each.startsWith("ERROR"));
        return isInDatabase ? program.withDatabase() : program;
    }
}
