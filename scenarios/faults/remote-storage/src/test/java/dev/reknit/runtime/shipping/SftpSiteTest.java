package dev.reknit.runtime.shipping;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.sites.DamageContract;
import dev.reknit.sites.RepositoryContract;
import dev.reknit.sites.ShippingContract;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.function.IntPredicate;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.apache.sshd.common.file.virtualfs.VirtualFileSystemFactory;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.session.ServerSession;
import org.apache.sshd.sftp.SftpModuleProperties;
import org.apache.sshd.sftp.server.FileHandle;
import org.apache.sshd.sftp.server.SftpEventListener;
import org.apache.sshd.sftp.server.SftpSubsystemFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs the contract tests of sites against an SFTP server in this process, and tests logins and failures. */
class SftpSiteTest extends SiteContract {
    @TempDir
    static Path above;

    private static SshServer server;
    private static KeyPair user;
    private static int folders;

    @BeforeAll
    static void start() throws Exception {
        KeyPair host = KeyUtils.generateKeyPair(KeyPairProvider.SSH_ED25519, 256);
        user = KeyUtils.generateKeyPair(KeyPairProvider.SSH_ED25519, 256);
        server = SshServer.setUpDefaultServer();
        server.setHost("127.0.0.1");
        // The client knows only the second key, which it would not ask for by itself.
        server.setKeyPairProvider(
                KeyPairProvider.wrap(KeyUtils.generateKeyPair(KeyPairProvider.ECDSA_SHA2_NISTP256, 256), host));
        server.setPublickeyAuthenticator((name, key, session) -> KeyUtils.compareKeys(key, user.getPublic()));
        server.setPasswordAuthenticator((name, password, session) -> password.equals("right"));
        server.setSubsystemFactories(List.of(new SftpSubsystemFactory()));
        server.setFileSystemFactory(new VirtualFileSystemFactory(Files.createDirectory(above.resolve("served"))));
        CoreModuleProperties.TCP_NODELAY.set(server, true);
        SftpModuleProperties.SFTP_VERSION.set(server, 3); // That of OpenSSH.
        server.start();
        know("known", host);
        try (OutputStream out = Files.newOutputStream(above.resolve("key"))) {
            OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(user, "", null, out);
        }
    }

    /** Writes a file of known hosts that has one key for the server. */
    private static void know(String file, KeyPair key) throws IOException {
        Files.writeString(
                above.resolve(file),
                "[127.0.0.1]:" + server.getPort() + " " + PublicKeyEntry.toString(key.getPublic()) + "\n");
    }

    @AfterAll
    static void stop() throws IOException {
        server.stop(true);
    }

    private static String address(String known, String login) {
        return "sftp://shop@127.0.0.1:" + server.getPort() + "/sites/" + ++folders + "?knownHosts="
                + above.resolve(known) + "&" + login + "=" + above.resolve(login);
    }

    @Override
    String address() {
        return address("known", "key");
    }

    @Override
    int sample() {
        return 37;
    }

    @Nested
    class AsRepository extends RepositoryContract {
        @Override
        protected String address() {
            return SftpSiteTest.this.address();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "logs in for each command")
    class AsOnlyCopy extends ShippingContract {
        @Override
        protected String address() {
            return SftpSiteTest.this.address();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "logs in for each command")
    class WithDamage extends DamageContract {
        @Override
        protected String address() {
            return SftpSiteTest.this.address();
        }
    }

    @Test
    void unknownOrChangedHostKey_isRejected() throws IOException {
        know("changed", user);
        Files.writeString(above.resolve("empty"), "");
        for (String each : List.of("changed", "empty")) {
            try (Site other = Site.at(address(each, "key"), null)) {
                assertThatThrownBy(other::list)
                        .hasMessageContainingAll("the key of the server, SHA256:", "is not in " + above.resolve(each));
            }
        }
        assertThat(above.resolve("empty")).isEmptyFile();
    }

    @Test
    void password_isReadFromAFileOnly() throws IOException {
        Files.writeString(above.resolve("passwordFile"), "wrong\n");
        try (Site other = Site.at(address("known", "passwordFile"), null)) {
            assertThatThrownBy(other::list).hasMessageContaining("shop cannot log in");
            Files.writeString(above.resolve("passwordFile"), "right\n");
            assertThat(other.list()).isEmpty();
        }
        assertThatThrownBy(() -> Site.at(address().replace("shop@", "shop:right@"), null))
                .hasMessage("allowed: sftp://…, without a password in it");
    }

    @Test
    void brokenConnection_isReplaced() throws IOException {
        for (var each : server.getActiveSessions()) {
            each.close(true).await();
        }
        try {
            site.list();
        } catch (IOException notNoticedBefore) {
            // The next one has a new connection.
        }
        assertThat(site.create("one", new byte[1])).isTrue();
    }

    @Test
    void replaceOnAFullDisk_keepsTheOldObjectAndLeavesNoOther() throws IOException {
        SftpSubsystemFactory sftp =
                (SftpSubsystemFactory) server.getSubsystemFactories().get(0);
        SftpEventListener fullDisk = rejectingWrites(length -> length > 2);
        sftp.addSftpEventListener(fullDisk);
        try {
            for (String extension : List.of("fsync@openssh.com=1", "posix-rename@openssh.com=1")) {
                SftpModuleProperties.OPENSSH_EXTENSIONS.set(server, extension);
                try (Site full = Site.at(address(), null)) {
                    full.prepare();
                    full.replace("one", new byte[1]);
                    full.replace("one", new byte[2]);

                    assertThatThrownBy(() -> full.replace("one", new byte[3])).isInstanceOf(IOException.class);

                    assertThat(full.read("one")).as(extension).hasSize(2);
                    assertThat(full.list()).as(extension).containsExactly("one");
                }
            }
        } finally {
            SftpModuleProperties.OPENSSH_EXTENSIONS.remove(server);
            sftp.removeSftpEventListener(fullDisk);
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "waits for the retries")
    void forgetOnAFullDisk_freesSpace(@TempDir Path data) throws IOException {
        String repository = address();
        for (String each : List.of("one", "two", "three")) {
            reknit(0, "backup", Files.writeString(data.resolve("file"), each), "--to", repository);
        }
        SftpSubsystemFactory sftp =
                (SftpSubsystemFactory) server.getSubsystemFactories().get(0);
        SftpEventListener fullDisk = rejectingWrites(length -> length > 0);
        sftp.addSftpEventListener(fullDisk);
        try (Site full = Site.at(repository, null)) {
            reknit(0, "forget", repository, 1, 3);
            assertThat(full.list()).filteredOn(each -> each.endsWith(".pack")).hasSize(1);
        } finally {
            sftp.removeSftpEventListener(fullDisk);
        }
        reknit(0, "restore", repository, "--to", data.resolve("again"));
        assertThat(data.resolve("again")).hasContent("two");
    }

    private static SftpEventListener rejectingWrites(IntPredicate ofLength) {
        return new SftpEventListener() {
            @Override
            public void writing(
                    ServerSession session, String id, FileHandle file, long at, byte[] data, int from, int length)
                    throws IOException {
                if (ofLength.test(length)) {
                    throw new IOException("No space left on device");
                }
            }
        };
    }
}
