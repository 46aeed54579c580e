package dev.reknit.samples.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;

/** A MariaDB or MySQL server with its own data and loopback port. Its driver must be on the class path. */
public final class MySqlServer implements AutoCloseable {
    private final ServerProcess process;
    private final String scheme;
    private final Path program;
    private final String option;

    private MySqlServer(String scheme, Path program, String option) throws IOException {
        this.process = new ServerProcess(scheme);
        this.scheme = scheme;
        this.program = program;
        this.option = option;
    }

    /** Starts Debian's MariaDB, without accounts. */
    public static MySqlServer mariaDb() throws IOException, InterruptedException {
        MySqlServer server = new MySqlServer("mariadb", mariaDbProgram(), "--skip-grant-tables");
        server.process.run(List.of("mkdir", "data"));
        server.process.run(server.command("--bootstrap"));
        server.start();
        return server;
    }

    /** Starts conda-forge's MySQL. */
    public static MySqlServer mySql() throws IOException, InterruptedException {
        MySqlServer server = new MySqlServer("mysql", mySqlProgram(), "--loose-mysqlx=off");
        server.process.run(server.command("--initialize-insecure"));
        server.start();
        return server;
    }

    private static Path mariaDbProgram() throws IOException, InterruptedException {
        return Installation.fromDebian("mariadb-server-core", "mariadbd");
    }

    private static Path mySqlProgram() throws IOException, InterruptedException {
        return Installation.fromCondaForge("mysql-server", "mysqld").resolve("mysqld");
    }

    /** As {@link PostgresServer#isExpected}, for MariaDB and the variable {@code REKNIT_MYSQL}. */
    public static boolean isMariaDbExpected() throws Exception {
        return isExpected("MariaDB", MySqlServer::mariaDbProgram);
    }

    /** As {@link PostgresServer#isExpected}, for MySQL and the variable {@code REKNIT_MYSQL}. */
    public static boolean isMySqlExpected() throws Exception {
        return isExpected("MySQL", MySqlServer::mySqlProgram);
    }

    private static boolean isExpected(String name, Callable<Path> program) throws Exception {
        try {
            return Boolean.getBoolean("reknit.slow")
                    || "required".equals(System.getenv("REKNIT_MYSQL"))
                    || Files.isExecutable(program.call());
        } catch (IOException none) {
            SkippedTests.report(name, String.valueOf(none.getMessage()));
            return false;
        }
    }

    private List<String> command(String last) {
        return List.of(
                "" + program,
                "--no-defaults",
                "--datadir=" + process.file("data"),
                "--socket=" + process.file("socket"),
                "--bind-address=127.0.0.1",
                "--port=" + port(),
                last);
    }

    /** Restarts the server on the same port after {@link #kill()}. */
    public void start() throws IOException, InterruptedException {
        process.start(command(option), url(""));
    }

    /** Returns its loopback port. */
    public int port() {
        return process.port();
    }

    private String url(String database) {
        String withoutTls = scheme.equals("mariadb") ? "&sslMode=disable" : ""; // That server has no certificate.
        return "jdbc:" + scheme + "://127.0.0.1:" + port() + "/" + database + "?user=root" + withoutTls;
    }

    /** Creates an empty database, and returns its URL. */
    public String newDatabaseUrl() {
        String name = "d" + UUID.randomUUID().toString().replace("-", "");
        execute("create database " + name);
        return url(name);
    }

    /** Executes a statement as the superuser. */
    public void execute(String sql) {
        try (Connection connection = DriverManager.getConnection(url(""));
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            throw new IllegalStateException(sql + " failed", e);
        }
    }

    /** Kills its process. */
    public void kill() {
        process.kill();
    }

    @Override
    public void close() {
        process.close();
    }
}
