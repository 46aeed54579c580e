package dev.reknit.jdbc.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.Wire;
import dev.reknit.jdbc.folder.PiggybackedTailsTest;
import dev.reknit.jdbc.shared.SurroundingTransactionTest;
import dev.reknit.samples.postgres.FaultProxy;
import dev.reknit.samples.postgres.PostgresServer;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.sql.Connection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Transactions of rows and objects on PostgreSQL. */
@Tag("integration")
class PostgresTransactionsTest {
    private static PostgresServer server;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(PostgresServer.isExpected());
        server = new PostgresServer("max_prepared_transactions=8");
    }

    @AfterAll
    static void stop() {
        if (server != null) {
            server.close();
        }
    }

    @Nested
    class State extends TransactionStateTest {
        @Override
        protected String newUrl() {
            return server.newSchemaUrl();
        }
    }

    @Nested
    class Surrounding extends SurroundingTransactionTest {
        @Override
        protected String newUrl() {
            return server.newSchemaUrl();
        }
    }

    @Nested
    class OneCommit extends PiggybackedTailsTest {
        @Override
        protected PostgresServer server() {
            return server;
        }
    }

    @Nested
    class SeveralResources extends SeveralResourcesTest {
        @Override
        String newUrl() {
            return server.newSchemaUrl();
        }

        @Override
        boolean abortsOnFailure() {
            return true;
        }
    }

    @Nested
    class SmallPool extends ConnectionOrderTest {
        @Override
        String newUrl() {
            return server.newSchemaUrl();
        }
    }

    @Test
    void silentCommit_endsAtTheTimeoutWithAnUnknownOutcome() throws Exception {
        String url = server.newSchemaUrl();
        Program.createLedger(new DriverManagerDataSource(url));
        try (FaultProxy proxy = new FaultProxy(server.port());
                Program program = new Program(new SimulatedDisk().open(), TestDatabase.emptyInMemory())) {
            program.environment.configuration().set("reknit.jdbc.commitTimeout", "1s");
            Wire wire = new Wire(new DriverManagerDataSource(proxy.url(url)));
            try (Connection connection = AtomicDataSource.of(wire).getConnection()) {
                connection.setAutoCommit(false);
                Program.run(connection, "insert into ledger values (1)");
                program.till.atomically(() -> {});
                wire.before(wire.messages() + 2, proxy::silence);
                assertThatThrownBy(connection::commit).hasFieldOrPropertyWithValue("SQLState", "08007");
            }
        }
    }
}
