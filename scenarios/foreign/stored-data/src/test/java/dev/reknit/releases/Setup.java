package dev.reknit.releases;

import com.acme.released.Console;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The settings with which fixtures are both written and opened. */
final class Setup {
    static final String SERVICE_FILE = "service.conf";
    static final String LOCKS = "locks.folder=locks";
    static final String FOLDER_MEMBERS = "a,b,c";
    static final String MIXED_MEMBERS = "a,b," + Console.DATABASE;

    private Setup() {}

    static String[] backedUp() {
        return new String[] {
            LOCKS,
            "store.default.encryption=env:KEYS",
            "store.default.compression=on",
            "store.default.backup.to=backups",
            "store.default.backup.every=24h"
        };
    }

    static String[] shipped() {
        return new String[] {LOCKS, "store.default.ship.to=site", "store.default.ship.maxLoss=0s"};
    }

    static String[] shippedAndBackedUp(String folder) {
        return new String[] {
            "store.default.folder=" + folder,
            "store.default.backup.to=backups",
            "store.default.backup.every=24h",
            "store.default.ship.to=site",
            "store.default.ship.maxLoss=0s"
        };
    }

    static String[] compacted() {
        return new String[] {
            "store.default.maxLogBytes=131072",
            "store.default.backup.to=backups",
            "store.default.backup.every=24h",
            "store.default.ship.to=site",
            "store.default.ship.maxLoss=0s"
        };
    }

    static String[] quorum(String members) {
        return new String[] {"locks.type=quorum", "locks.members=" + members, "locks.lease=3s"};
    }

    static String[] database(boolean shared) {
        return new String[] {
            "store.default.type=jdbc",
            "store.default.url=" + Console.DATABASE,
            "store.default.name=" + (shared ? "shared" : "default"),
            "store.default.shared=" + (shared ? "on" : "off"),
            "locks.type=jdbc",
            "locks.url=" + Console.DATABASE
        };
    }

    static String[] member(String name, List<Integer> ports) {
        return new String[] {
            "store.default.type=cluster",
            "store.default.members=a=%d,b=%d,c=%d".formatted(ports.get(0), ports.get(1), ports.get(2)),
            "store.default.member=" + name,
            "store.default.snapshotEvery=50",
            "store.default.timeout=2m",
            "locks.type=cluster"
        };
    }

    static List<Integer> freePorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback)) {
            return List.of(a.getLocalPort(), b.getLocalPort(), c.getLocalPort());
        }
    }

    /** Points {@link Console#DATABASE} at a server, for applications in a folder. */
    static void connect(Path folder, PostgresDatabase server) throws IOException {
        URI url = URI.create(server.url().substring("jdbc:".length()));
        Files.writeString(
                folder.resolve(SERVICE_FILE),
                "[fixture]\nhost=127.0.0.1\nport=" + url.getPort() + "\ndbname="
                        + url.getPath().substring(1) + "\nuser=postgres\n");
    }

    static void execute(PostgresDatabase server, String sql) throws SQLException {
        try (Connection connection = server.connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
