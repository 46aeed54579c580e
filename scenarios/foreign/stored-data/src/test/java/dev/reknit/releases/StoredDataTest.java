package dev.reknit.releases;

import static dev.reknit.releases.Uuids.isPredictable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.samples.postgres.PostgresDatabase;
import dev.reknit.samples.postgres.PostgresServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The data that a release left when it was killed opens whole, and takes further writes. */
@Tag("integration")
class StoredDataTest {
    @TempDir
    Path folder;

    @EachRelease
    @Tag("smoke")
    void store_isRecoveredAndContinued(Release release) throws IOException {
        release.unpack("store", folder);
        String written;
        try (Application application = start(Setup.LOCKS)) {
            application.run("reknit verify reknit-store");
            written = checkAndWrite(application, release.expected("store"));
            assertThat(application.run("audit")).isEqualTo("[rewarded ann 97]");
            assertThat(application.run("reknit log reknit-store")).contains("\"nut\"", "\"egg\"");
        }
        try (Application application = start(Setup.LOCKS)) {
            assertThat(application.run("state")).isEqualTo(written);
            for (String mail : List.of("jam", "oil", "rye", "fig", "nut", "egg")) {
                assertThat(application.run("mail")).isEqualTo(mail);
            }
            assertThat(application.run("pay bob")).isEqualTo("38");
            application.run("checkpoint", "reknit verify reknit-store");
        }
    }

    @RecentReleases
    @SlowExcept(1)
    void backupsOfAStore_areRestoredAndContinued(Release release) throws IOException {
        release.unpack("backups", folder);
        String restore = "reknit restore backups --key-variable KEYS --to reknit-store --replace";
        String keys = "store.default.encryption=env:KEYS";
        try (Application application = start(keys)) {
            assertThat(application.run(restore + " --backup 1", "state")).isEqualTo(release.expected("backups-first"));
        }
        String written;
        String newest;
        try (Application application = start(Setup.backedUp())) {
            application.run(restore);
            written = checkAndWrite(application, release.expected("backups"));
            newest = application.run("backup");
        }
        Freeze.delete(folder.resolve("reknit-store"));
        try (Application application = start(keys)) {
            assertThat(application.run(
                            "reknit verify backups --key-variable KEYS", restore + " --backup " + newest, "state"))
                    .isEqualTo(written);
        }
    }

    @RecentReleases
    @SlowExcept(1)
    void backupsOfAStore_getANewKey(Release release) throws IOException {
        release.unpack("backups", folder);
        String next =
                "next = " + Base64.getEncoder().encodeToString("n".repeat(32).getBytes(StandardCharsets.UTF_8));
        writeKeys("both", "fixture = " + Base64.getEncoder().encodeToString(new byte[32]), next);
        writeKeys("next", next);
        String restore = "reknit restore backups --key-file next --to reknit-store --replace";
        try (Application application = start("store.default.encryption=file:next")) {
            application.run("reknit rekey backups --key-file both", "reknit verify backups --key-file next");
            assertThat(application.run(restore + " --backup 1", "state")).isEqualTo(release.expected("backups-first"));
        }
        try (Application application = start("store.default.encryption=file:next")) {
            assertThat(application.run(restore, "state")).isEqualTo(release.expected("backups"));
        }
    }

    private void writeKeys(String file, String... lines) throws IOException {
        Files.setPosixFilePermissions(
                Files.write(folder.resolve(file), List.of(lines)), PosixFilePermissions.fromString("rw-------"));
    }

    @RecentReleases
    void backupsOfAFolder_areRestoredAndContinued(Release release) throws IOException {
        release.unpack("backups", folder);
        Path files = folder.resolve("files");
        try (Application application = start()) {
            for (String repository : List.of("plain", "encrypted --key-variable KEYS")) {
                application.run("reknit restore " + repository + " --to files --replace");
                Files.writeString(files.resolve("note.txt"), "third");
                application.run("reknit backup files --name third --to " + repository, "reknit verify " + repository);
                for (String name : List.of("first", "second", "third")) {
                    Freeze.delete(files);
                    application.run("reknit restore " + repository + " --to files --backup " + name);
                    assertThat(files.resolve("note.txt")).hasContent(name);
                    assertThat(files.resolve("link")).isSymbolicLink().hasContent("unchanged\n".repeat(10_000));
                    assertThat(files.resolve("empty")).isEmptyDirectory();
                }
            }
        }
    }

    @RecentReleases
    void site_isTakenOver(Release release) throws IOException {
        release.unpack("site", folder);
        Freeze.delete(folder.resolve("reknit-store"));
        try (Application application = start(Setup.shipped())) {
            application.run("reknit takeover site --to reknit-store");
            checkAndWrite(application, release.expected("site"));
        }
    }

    @RecentReleases
    @SlowExcept(1)
    void primary_resumesShippingToItsStandby(Release release) throws IOException {
        release.unpack("site", folder);
        String written;
        try (Application application = start(Setup.shipped())) {
            written = checkAndWrite(application, release.expected("site"));
        }
        try (Application application = start("store.default.folder=standby", "store.default.ship.to=site")) {
            assertThat(application.run("reknit takeover site --to standby", "state"))
                    .isEqualTo(written);
        }
    }

    @RecentReleases
    void quorum_keepsItsValuesAndTokens(Release release) throws IOException {
        release.unpack("quorum", folder);
        checkQuorum(Setup.FOLDER_MEMBERS, release.expected("quorum-token"));
    }

    @EachRelease
    @SlowExcept(2)
    void cluster_recoversSnapshotsAndLaterEntries(Release release) throws IOException {
        release.unpack("cluster", folder);
        List<Integer> ports = RaftPorts.relocate(folder);
        try (Application a = start(Setup.member("a", ports));
                Application b = start(Setup.member("b", ports));
                Application c = start(Setup.member("c", ports))) {
            List<Application> members = List.of(a, b, c);
            for (Application each : members) {
                each.send("sessions");
            }
            for (Application each : members) {
                assertThat(each.receive()).isEqualTo(release.expected("cluster"));
            }
            assertThat(a.run("accounts")).isEqualTo("[dan 1]");
            checkToken(a, release.expected("cluster-token"));
            // The members upgrade their protocol in the background.
            String inputs = a.run("login eve");
            for (int left = 2_000; left > 0 && isPredictable(inputs); left--) {
                inputs = a.run("login eve");
            }
            assertThat(isPredictable(inputs)).isFalse();
            for (Application each : members) {
                assertThat(each.run("sessions")).contains("eve=" + inputs);
            }
        }
        assertThat(folder.resolve("reknit-store")).isDirectoryNotContaining("glob:**.aside");
    }

    @RecentReleases
    @SlowExcept(1)
    void clusterMember_isRecoveredIntoAStore(Release release) throws IOException {
        release.unpack("cluster", folder);
        try (Application application = start("store.default.folder=recovered", Setup.LOCKS)) {
            assertThat(application.run("reknit recover reknit-store/replica-a --to recovered", "sessions"))
                    .isEqualTo(release.expected("cluster"));
            assertThat(application.run("accounts")).isEqualTo("[dan 1]");
            application.run("checkpoint", "reknit verify recovered");
        }
    }

    @EachRelease
    @SlowExcept(2)
    void database_keepsStoresLocksDecisionsAndQuorum(Release release) throws Exception {
        assumeTrue(PostgresServer.isExpected());
        release.unpack("database", folder);
        try (PostgresDatabase server = new PostgresDatabase()) {
            Setup.connect(folder, server);
            Setup.execute(server, Files.readString(folder.resolve("tables.sql")));
            String written;
            try (Application application = startAfterLeases(server, false)) {
                checkToken(application, release.expected("database-token"));
                written = checkAndWrite(application, release.expected("database"));
            }
            try (Application application = startAfterLeases(server, false)) {
                assertThat(application.run("state")).isEqualTo(written);
            }
            try (Application application = startAfterLeases(server, true)) {
                assertThat(application.run("accounts")).isEqualTo("[ann 8, bob 9]");
                assertThat(application.run("deposit bob 1")).isEqualTo("10");
            }
            try (Application application = start()) {
                assertThat(application.run("connect", "accounts"))
                        .as("with the call in doubt")
                        .isEqualTo("[ann 20]");
                assertThat(application.run("book ann")).isEqualTo("30");
            }
            Freeze.delete(folder.resolve("a")); // The majority now needs the database.
            checkQuorum(Setup.MIXED_MEMBERS, release.expected("database-quorum-token"));
        }
    }

    /** Returns the state after further calls. */
    private static String checkAndWrite(Application application, String expected) throws IOException {
        assertThat(application.run("state")).isEqualTo(expected);
        assertThat(application.run("recovered")).isEqualTo("true");
        String ticket = application.run("order egg 0.30", "deposit bob 1", "ticket");
        assertThat(isPredictable(ticket)).isFalse();
        String written = application.run("state");
        assertThat(written).contains("egg 0.30 2030-01-02 OPEN", "bob 47", ticket);
        return written;
    }

    private void checkQuorum(String members, String token) throws IOException {
        try (Application application = start(Setup.quorum(members))) {
            assertThat(application.run("get active")).isEqualTo("south");
            assertThat(application.run("get mode")).isEqualTo("open");
            assertThat(application.run("set active west", "get active")).isEqualTo("west");
            checkToken(application, token);
        }
    }

    private static void checkToken(Application application, String last) throws IOException {
        assertThat(Long.parseLong(application.run("lock"))).isGreaterThan(Long.parseLong(last));
    }

    private Application startAfterLeases(PostgresDatabase server, boolean shared) throws IOException, SQLException {
        Setup.execute(server, "update reknit_lease set expires = 1 where expires > 0");
        return start(Setup.database(shared));
    }

    private Application start(String... settings) throws IOException {
        return new Application(Release.THIS_BUILD, folder, settings);
    }
}
