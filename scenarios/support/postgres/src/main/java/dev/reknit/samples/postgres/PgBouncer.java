package dev.reknit.samples.postgres;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A PgBouncer in transaction mode, in front of all databases of a PostgreSQL server. */
public final class PgBouncer implements AutoCloseable {
    private final ServerProcess process = new ServerProcess("pgbouncer");

    /**
     * Starts PgBouncer in front of the given loopback port, which belongs to a running {@link PostgresServer} or to a
     * {@link FaultProxy} for such a server.
     */
    public PgBouncer(int serverPort) throws IOException, InterruptedException {
        Path settings = Files.write(
                process.file("pgbouncer.ini"),
                List.of(
                        "[databases]",
                        "* = host=127.0.0.1 user=postgres port=" + serverPort,
                        "[pgbouncer]",
                        "listen_addr = 127.0.0.1",
                        "listen_port = " + process.port(),
                        "unix_socket_dir =",
                        "auth_type = any",
                        "pool_mode = transaction",
                        "server_round_robin = 1",
                        "server_login_retry = 1",
                        "ignore_startup_parameters = extra_float_digits"));
        process.start(List.of("" + Installation.fromDebian("pgbouncer", "pgbouncer"), "" + settings), url());
    }

    /** Returns the URL of the default database. */
    public String url() {
        return url("postgres");
    }

    /** Returns the URL of a database. PgBouncer does not pass {@code currentSchema} on. */
    public String url(String database) {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/" + database + "?user=postgres&prepareThreshold=0";
    }

    /** Returns its loopback port. */
    public int port() {
        return process.port();
    }

    @Override
    public void close() {
        process.close();
    }
}
