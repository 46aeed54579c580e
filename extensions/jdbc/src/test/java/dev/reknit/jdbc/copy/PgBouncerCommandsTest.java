package dev.reknit.jdbc.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cli.Reknit;
import dev.reknit.cli.location.StoreLocation;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.runtime.store.internal.SharedStoreLocator;
import dev.reknit.samples.postgres.PgBouncer;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Behind PgBouncer, each transaction of a command may get another session, which the application uses too. */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class PgBouncerCommandsTest {
    private static final int SESSIONS = 4;
    private static PostgresServer server;

    private PgBouncer bouncer;

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresServer();
        create("ann");
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @BeforeEach
    void startBouncer() throws Exception {
        bouncer = new PgBouncer(server.port());
        assertThat(isolationLevels(SESSIONS)).containsOnly("read committed");
    }

    @AfterEach
    void stopBouncer() {
        bouncer.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"verify", "export"})
    void command_leavesTheIsolationLevelOfTheApplication(String command) throws SQLException {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);

        assertThat(Reknit.run(out, out, command, bouncer.url() + "#shared"))
                .as("%s", text)
                .isZero();

        assertThat(isolationLevels(SESSIONS)).containsOnly("read committed");
    }

    @Test
    void reader_seesNoLaterCommit() {
        try (SharedStoreLocator.Transaction reader = new StoreLocation(bouncer.url() + "#shared").readShared()) {
            assertThat(reader.objects()).hasSize(1);
            create("bob");
            assertThat(reader.objects()).hasSize(1);
        }
    }

    private static void create(String key) {
        try (Service service = new Service(server.url() + "#shared")) {
            service.wallet(key).add(1);
        }
    }

    /** Returns the levels of concurrent transactions, each of which occupies a session. */
    private List<String> isolationLevels(int transactions) throws SQLException {
        try (Connection connection = DriverManager.getConnection(bouncer.url())) {
            connection.setAutoCommit(false);
            List<String> levels = new ArrayList<>(Sql.run(connection, "show transaction_isolation"));
            if (transactions > 1) {
                levels.addAll(isolationLevels(transactions - 1));
            }
            connection.rollback();
            return levels;
        }
    }
}
