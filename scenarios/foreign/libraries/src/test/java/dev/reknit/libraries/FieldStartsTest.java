package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.libraries.Program.Way;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Final fields get their saved values and added fields those of their initializers, or the start is rejected with a
 * remedy. Release a7a41f09 wrote the stores, by running release 1 of the program {@code fields} under its agent with the
 * argument {@code create}, and then {@code write}.
 */
@Tag("integration")
class FieldStartsTest {
    private static final String MAIN = "Fields";

    private static final List<String> WHOLE = List.of(
            "Account Ann [gold] 1",
            "Voucher true",
            "Shop 2",
            "Bridge 5",
            "Hall [256]",
            "Directory [ann]",
            "Catalog [null true {} 3]",
            "Inbox [true]",
            "Archive 700",
            "Ledger 800",
            "Index 4 true",
            "Receipts 10");

    /** The remedy that each rejection names. */
    private static final Map<String, String> REMEDIES = Map.of(
            "Bridge", "com.acme.Bridge.toll another value than the saved one. Mark the field @Ephemeral",
            "Directory", "recoverFinals = true",
            "Inbox", "onDivergence = OnDivergence.LOG",
            "Index", "initializeAddedFields = true",
            "Receipts", "set it in an @AfterRecovery method");

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    @SlowExcept(1)
    void storeInAFolder_isWholeOrRejected(Way way) throws Exception {
        EarlierStoresTest.unpack("a7a41f09-fields", folder);

        upgrade(way, /* isInDatabase= */ false);
    }

    @ParameterizedTest
    @CsvSource({"shared, on", "own, off"})
    @SlowExcept(1)
    void storeInPostgres_isWholeOrRejected(String name, String shared) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        try (PostgresDatabase database = new PostgresDatabase()) {
            StartsTest.restore("a7a41f09-fields-database", database, folder, name, shared);

            upgrade(Way.BUILD, /* isInDatabase= */ true);
        }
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

        Program advised = release(way, 3, isInDatabase);
        assertThat(advised.run(MAIN, "show")).isEqualTo(WHOLE);
        assertThat(advised.run(MAIN, "show")).isEqualTo(WHOLE);
    }

    /** The replay of a call whose argument has gained a field logs a divergence. */
    private Program release(Way way, int number, boolean isInDatabase) throws IOException {
        Program program = Program.release(way, folder, "fields", number).loggingErrors();
        assertThat(program.problems()).noneMatch(each -> each.startsWith("ERROR"));
        return isInDatabase ? program.withDatabase() : program;
    }
}
