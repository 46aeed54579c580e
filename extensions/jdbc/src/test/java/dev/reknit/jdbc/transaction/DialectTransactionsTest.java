package dev.reknit.jdbc.transaction;

import dev.reknit.jdbc.shared.SurroundingTransactionTest;
import dev.reknit.samples.postgres.MySqlServer;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Transactions of rows and objects on the databases other than PostgreSQL. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
@Tag("integration")
class DialectTransactionsTest {
    private static MySqlServer mariaDb;
    private static MySqlServer mySql;

    @BeforeAll
    static void start() throws Exception {
        mariaDb = MySqlServer.mariaDb();
        mySql = MySqlServer.mySql();
    }

    @AfterAll
    static void stop() {
        Stream.of(mariaDb, mySql).filter(Objects::nonNull).forEach(MySqlServer::close);
    }

    @Nested
    class H2 extends TransactionStateTest {
        @Override
        protected String newUrl() {
            return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        }
    }

    @Nested
    class MariaDb extends TransactionStateTest {
        @Override
        protected String newUrl() {
            return mariaDb.newDatabaseUrl();
        }
    }

    @Nested
    class SurroundingInMariaDb extends SurroundingTransactionTest {
        @Override
        protected String newUrl() {
            return mariaDb.newDatabaseUrl();
        }
    }

    @Nested
    class SurroundingInMySql extends SurroundingTransactionTest {
        @Override
        protected String newUrl() {
            return mySql.newDatabaseUrl();
        }
    }

    @Nested
    class MySql extends TransactionStateTest {
        @Override
        protected String newUrl() {
            return mySql.newDatabaseUrl();
        }
    }
}
