package dev.reknit.jdbc.drivers;

import dev.reknit.samples.postgres.MySqlServer;
import dev.reknit.samples.postgres.PostgresServer;
import java.util.function.Supplier;

/**
 * A running database server of any vendor.
 *
 * @param newUrl creates an empty database or schema, and returns its URL
 * @param options for the URL: they keep requests readable for a proxy, and reconnections short
 */
record Server(int port, Supplier<String> newUrl, String options, Runnable kill, Start start, Runnable close) {
    interface Start {
        void run() throws Exception;
    }

    static Server of(PostgresServer server) {
        return new Server(
                server.port(), server::newSchemaUrl, "&prepareThreshold=0", server::kill, server::start, server::close);
    }

    static Server of(MySqlServer server, String options) {
        return new Server(
                server.port(),
                server::newDatabaseUrl,
                options + "&retriesAllDown=2",
                server::kill,
                server::start,
                server::close);
    }

    /** Returns a URL with two hosts, both of which lead to the address of the given one. */
    static String withTwoHosts(String url) {
        return url.replaceFirst("127.0.0.1(:[0-9]+)", "$0,localhost$1").replace("mariadb:", "mariadb:sequential:");
    }
}
