package dev.reknit.jdbc.workflow;

import dev.reknit.samples.postgres.PostgresDatabase;
import java.time.Duration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A new schema in which a test can advance the database's clock, for all processes that use its URL. */
final class VirtualTimeSchema {
    final String url;
    final JdbcTemplate sql;

    VirtualTimeSchema(PostgresDatabase server) {
        url = server.newSchemaUrl() + ",pg_catalog"; // The schema's functions hide those of the catalog.
        sql = new JdbcTemplate(new DriverManagerDataSource(url));
        sql.execute("create table clock as select interval '0' as ahead");
        sql.execute("create function clock_timestamp() returns timestamptz language sql"
                + " as 'select pg_catalog.clock_timestamp() + ahead from clock'");
    }

    protected void advance(Duration time) {
        sql.update("update clock set ahead = ahead + cast(? as interval)", time.toString());
    }
}
