package dev.reknit.samples.postgres;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A database for a test. All instances of a JVM share one server, which starts at the first use. A test that stops,
 * configures or observes a whole server creates a {@link PostgresServer} instead.
 */
public sealed class PostgresDatabase implements AutoCloseable permits PostgresServer {
    private static @Nullable PostgresServer shared;

    private final int port;
    private final String name;

    /**
     * Creates an empty database.
     *
     * @throws IOException if there is no PostgreSQL and none can be installed, or it does not start
     */
    public PostgresDatabase() throws IOException, InterruptedException {
        this(sharedServer().port(), uniqueName());
        sharedServer().execute("create database " + name);
    }

    PostgresDatabase(int port, String name) {
        this.port = port;
        this.name = name;
    }

    private static synchronized PostgresServer sharedServer() throws IOException, InterruptedException {
        if (shared == null) {
            shared = new PostgresServer();
        }
        return shared;
    }

    private static String uniqueName() {
        return "s" + UUID.randomUUID().toString().replace("-", "");
    }

    /** Returns a new superuser connection. */
    public final Connection connect() throws SQLException {
        return DriverManager.getConnection(url());
    }

    /** Returns the URL for the superuser, who needs no password. */
    public final String url() {
        return urlOf(name, "postgres");
    }

    final String urlOf(String database, String user) {
        return "jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + user;
    }

    /** Creates a schema, and returns its URL. */
    public final String newSchemaUrl() {
        String schema = uniqueName();
        execute("create schema " + schema);
        return url() + "&currentSchema=" + schema;
    }

    final void execute(String sql) {
        execute(url(), sql);
    }

    private static void execute(String url, String sql) {
        try (Connection connection = DriverManager.getConnection(url)) {
            boolean unused = connection.createStatement().execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot " + sql + " in " + url, e);
        }
    }

    /** Ends the sessions of the database, and deletes it. */
    @Override
    public void close() {
        execute(urlOf("postgres", "postgres"), "drop database if exists " + name + " with (force)");
    }
}
