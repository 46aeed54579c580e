package dev.reknit.jdbc;

import dev.reknit.samples.postgres.MySqlServer;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The tests of MySQL on MariaDB. */
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class MariaDbTest extends MySqlTest {
    @Override
    protected MySqlServer newServer() throws Exception {
        return MySqlServer.mariaDb();
    }
}
