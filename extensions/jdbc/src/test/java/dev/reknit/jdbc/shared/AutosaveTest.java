package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.jdbc.DataSources;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.connection.OpenTransaction;
import dev.reknit.jdbc.sql.Sql;
import dev.reknit.jdbc.sql.SqlTexts;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a timeout, a transaction sets both its isolation level and its lock timeout. That holds with each
 * {@code autosave} mode of the PostgreSQL driver, which sets savepoints of its own before statements.
 */
@EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
@Timeout(300)
@Tag("integration")
class AutosaveTest {
    private static PostgresDatabase server;

    private final String url = server.newSchemaUrl();
    private final HikariDataSource pool = new HikariDataSource();

    @BeforeAll
    static void startServer() throws Exception {
        server = new PostgresDatabase();
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void closePool() {
        pool.close();
    }

    private void connect(String autosave, String isolation) {
        pool.setJdbcUrl(url + "&autosave=" + autosave);
        pool.setMinimumIdle(0);
        pool.setTransactionIsolation(isolation);
    }

    private Connection lock(String table) throws SQLException {
        Connection locker = DriverManager.getConnection(url);
        locker.setAutoCommit(false);
        Sql.execute(locker, "lock table " + table);
        return locker;
    }

    @ParameterizedTest
    @CsvSource({"conservative, TRANSACTION_REPEATABLE_READ", "always, TRANSACTION_SERIALIZABLE"})
    void changesAfterATimeout_succeed(String autosave, String isolation) throws SQLException {
        connect(autosave, isolation);
        try (SharedNode node = new SharedNode(pool).set("timeout", "2s")) {
            DataSources.of(node.environment).register(DataSources.DEFAULT, pool);
            Wallet wallet = node.get("ann");
            node.call(() -> wallet.add(1));
            try (Connection locker = lock("reknit_piece")) {
                assertThatThrownBy(wallet::size).isInstanceOf(StoreException.class);
                locker.rollback();
            }

            // The driver prepares a statement in the server at its fifth use.
            for (int i = 2; i < 10; i++) {
                assertThat(node.call(() -> wallet.add(1))).isEqualTo(i);
                assertThat(node.call(() -> node.get("new " + wallet.size()).add(1)))
                        .isPositive();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"never", "conservative", "always"})
    void lockingStatementAfterATimeout_hasALockTimeout(String autosave) throws Exception {
        connect(autosave, "TRANSACTION_REPEATABLE_READ");
        try (Database database =
                Database.of(Connections.borrowed(pool), null, 30_000, null).connect()) {
            database.execute((connection, again) -> Sql.update(connection, "create table counter (n int)"));
            try (Connection locker = lock("counter")) {
                assertThatThrownBy(() -> database.once(200)
                                .execute((connection, again) -> Sql.update(connection, "delete from counter")))
                        .isInstanceOf(IOException.class);
                locker.rollback();
            }

            try (OpenTransaction transaction = database.open(60_000)) {
                List<String> settings = transaction.run(true, 0, (connection, again) -> settings(connection));
                assertThat(settings.get(0)).isEqualTo("read committed");
                assertThat(settings.get(1)).isNotEqualTo("0");
            }
        }
    }

    private static List<String> settings(Connection connection) throws SQLException {
        String query = "select current_setting('transaction_isolation'), current_setting('lock_timeout')";
        try (PreparedStatement statement =
                connection.prepareStatement(SqlTexts.joined(List.of(OpenTransaction.READ_COMMITTED, query)))) {
            assertThat(statement.execute()).isFalse();
            assertThat(statement.getMoreResults()).isTrue();
            ResultSet row = statement.getResultSet();
            assertThat(row.next()).isTrue();
            return List.of(row.getString(1), row.getString(2));
        }
    }
}
