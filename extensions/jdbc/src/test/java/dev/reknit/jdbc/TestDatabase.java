package dev.reknit.jdbc;

import dev.reknit.jdbc.connection.Connections;
import dev.reknit.jdbc.connection.Database;
import dev.reknit.jdbc.folder.JdbcFolder;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;

/** A database for one test. Its clock, and those of the processes that use it, advance only on request. */
public final class TestDatabase {
    public static final long LEASE_MILLIS = 9_000;

    private static final String NOW = "(select ms from test_time)";

    public final VirtualTime time = VirtualTime.autoAdvancing();
    public final RecordedEvents events = new RecordedEvents();
    public final Environment environment = new Environment(time, time, null);
    public final Wire wire;
    private final DataSource source;

    private TestDatabase(DataSource source) {
        this.source = source;
        this.wire = new Wire(source);
        environment.add(events);
        run("create table test_time (ms bigint not null)", "insert into test_time values (1000000)");
    }

    /** Creates an empty database in this JVM. */
    public static TestDatabase inMemory() {
        return new TestDatabase(emptyInMemory());
    }

    public static DataSource emptyInMemory() {
        JdbcDataSource source = new JdbcDataSource();
        source.setUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        return source;
    }

    static TestDatabase of(DataSource source) {
        return new TestDatabase(source);
    }

    public void run(String... statements) {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            for (String each : statements) {
                statement.execute(each);
            }
        } catch (SQLException e) {
            throw new AssertionError(e);
        }
    }

    /** Advances the time in the database only. */
    public void pass(Duration by) {
        run("update test_time set ms = ms + " + by.toMillis());
    }

    /** Connects as a process would. */
    public Database connect() {
        try (Environment.Binding bound = environment.bind()) {
            return Database.of(Connections.borrowed(wire), "jdbc:test", 30_000, null)
                    .connect()
                    .withNow(NOW);
        }
    }

    /** Opens a store as a process would. */
    public JdbcFolder open() {
        return JdbcFolder.open(connect(), "test", LEASE_MILLIS);
    }
}
