package dev.reknit.samples.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * A PostgreSQL server with its own data folder and loopback port. It can be killed and restarted, and ends with the JVM
 * at the latest. It runs with {@code fsync=off} by default, because the writes of a killed process survive in the page
 * cache.
 */
public final class PostgresServer extends PostgresDatabase {
    private final Path programs;
    private final List<String> settings;
    private final ServerProcess process;
    private final int port;

    /**
     * Creates an empty database, and returns when its server answers.
     *
     * @param settings of the server, such as {@code max_prepared_transactions=16}
     * @throws IOException if there is no PostgreSQL and none can be installed, or it does not start
     */
    public PostgresServer(String... settings) throws IOException, InterruptedException {
        this(
                List.of(settings),
                "initdb",
                "--username=postgres",
                "--auth=trust",
                "--encoding=UTF8",
                "--no-locale",
                "--no-sync");
    }

    /**
     * Creates the data folder and starts the server.
     *
     * @param creates the PostgreSQL program that creates the data folder
     */
    private PostgresServer(List<String> settings, String creates, String... arguments)
            throws IOException, InterruptedException {
        programs = Installation.programs();
        ServerProcess created = new ServerProcess("postgres");
        super(created.port(), "postgres");
        this.settings = settings;
        process = created;
        port = created.port();
        process.run(command(creates, arguments));
        start();
    }

    /** Starts a read-only, asynchronous standby. */
    public PostgresServer startStandby() throws IOException, InterruptedException {
        return new PostgresServer(
                settings,
                "pg_basebackup",
                "-h",
                "127.0.0.1",
                "-p",
                "" + port,
                "-U",
                "postgres",
                "-R",
                "-c",
                "fast",
                "--no-sync");
    }

    /** Starts a standby that has every commit that this server acknowledges. */
    public PostgresServer startSynchronousStandby() throws IOException, InterruptedException, SQLException {
        PostgresServer standby = startStandby();
        set("synchronous_standby_names", "*");
        await("exists (select from pg_stat_replication where sync_state = 'sync')");
        return standby;
    }

    /** Waits until this standby has replayed all commits of its primary. */
    public void catchUpWith(PostgresServer primary) throws SQLException {
        await("pg_last_wal_replay_lsn() >= '" + primary.select("pg_current_wal_flush_lsn()") + "'");
    }

    /** Disconnects this standby from its primary, so that a failover loses all later commits. */
    public void stopReplication() throws SQLException {
        set("primary_conninfo", "");
        await("not exists (select from pg_stat_wal_receiver)");
    }

    /** Makes this standby a primary. */
    public void promote() throws IOException, InterruptedException {
        process.run(command("pg_ctl", "promote"));
    }

    /** Terminates all client sessions. The server stays up. */
    public void endSessions() throws SQLException {
        String unused = select("count(pg_terminate_backend(pid)) from pg_stat_activity"
                + " where pid <> pg_backend_pid() and backend_type = 'client backend'");
    }

    private void set(String name, String value) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute("alter system set " + name + " = '" + value + "'");
            statement.execute("select pg_reload_conf()");
        }
    }

    private void await(String condition) throws SQLException {
        while (!"t".equals(select(condition))) {
            String unused = select("pg_sleep(0.02)");
        }
    }

    private String select(String expression) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select " + expression)) {
            rows.next();
            return rows.getString(1);
        }
    }

    /** Returns its loopback port. */
    public int port() {
        return port;
    }

    /** Returns a URL that connects to whichever of two servers is writable. */
    public String urlWith(PostgresServer other) {
        return "jdbc:postgresql://127.0.0.1:" + port + ",127.0.0.1:" + other.port
                + "/postgres?user=postgres&targetServerType=primary&connectTimeout=5";
    }

    /**
     * Returns whether the PostgreSQL tests should run, and reports on the build's console if they are skipped. They
     * always run in the slow tier and when {@code REKNIT_POSTGRES} is {@code required}, as in CI; in those cases they
     * fail if PostgreSQL is missing.
     */
    public static boolean isExpected() throws InterruptedException {
        try {
            return Boolean.getBoolean("reknit.slow")
                    || "required".equals(System.getenv("REKNIT_POSTGRES"))
                    || Files.isDirectory(Installation.programs());
        } catch (IOException none) {
            SkippedTests.report("PostgreSQL", String.valueOf(none.getMessage()));
            return false;
        }
    }

    private List<String> command(String program, String... arguments) {
        List<String> command =
                new ArrayList<>(List.of("" + programs.resolve(program), "-D", "" + process.file("data")));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Restarts the server on the same port after {@link #kill()}. */
    public void start() throws IOException, InterruptedException {
        List<String> arguments =
                new ArrayList<>(List.of("-h", "127.0.0.1", "-p", "" + port, "-k", "", "-c", "fsync=off"));
        settings.forEach(each -> arguments.addAll(List.of("-c", each)));
        process.start(command("postgres", arguments.toArray(String[]::new)), url());
    }

    /** Returns the URL for another user. */
    public String url(String user) {
        return urlOf("postgres", user);
    }

    /** Kills all server processes at once, as if the machine had failed. */
    public void kill() {
        process.kill();
    }

    /** Stops the server, and deletes its data. */
    @Override
    public void close() {
        process.close();
    }
}
