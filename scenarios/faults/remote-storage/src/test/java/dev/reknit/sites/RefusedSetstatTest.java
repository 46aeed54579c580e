package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntry;
import org.apache.sshd.common.file.virtualfs.VirtualFileSystemFactory;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.server.SshServer;
import org.apache.sshd.server.session.ServerSession;
import org.apache.sshd.sftp.SftpModuleProperties;
import org.apache.sshd.sftp.common.SftpConstants;
import org.apache.sshd.sftp.common.SftpException;
import org.apache.sshd.sftp.server.SftpEventListener;
import org.apache.sshd.sftp.server.SftpSubsystemFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An SFTP server that does not let clients change the attributes of files. */
@Tag("integration")
@Timeout(120)
class RefusedSetstatTest {
    @TempDir
    Path folder;

    private final AtomicInteger refusals = new AtomicInteger();

    @ParameterizedTest
    @ValueSource(ints = {SftpConstants.SSH_FX_PERMISSION_DENIED, SftpConstants.SSH_FX_OP_UNSUPPORTED})
    void firstBackupIntoSeveralNewFolders_isRestored(int status) throws Exception {
        KeyPair host = KeyUtils.generateKeyPair(KeyPairProvider.SSH_ED25519, 256);
        try (SshServer server = start(host, status)) {
            Path known = Files.writeString(
                    folder.resolve("known"),
                    "[127.0.0.1]:" + server.getPort() + " " + PublicKeyEntry.toString(host.getPublic()) + "\n");
            String address = "sftp://shop@127.0.0.1:" + server.getPort() + "/a/b/c/d/e/f/g/h?knownHosts=" + known
                    + "&passwordFile=" + Files.writeString(folder.resolve("password"), "right");
            Path data = Files.createDirectory(folder.resolve("data"));
            Files.writeString(data.resolve("orders"), "tea");

            reknit(0, "backup", data, "--to", address);
            reknit(0, "restore", address, "--to", folder.resolve("restored"));
        }

        assertThat(folder.resolve("restored/orders")).hasContent("tea");
        assertThat(refusals).hasValue(8);
    }

    private SshServer start(KeyPair host, int status) throws IOException {
        SftpSubsystemFactory sftp = new SftpSubsystemFactory();
        sftp.addSftpEventListener(new SftpEventListener() {
            @Override
            public void modifyingAttributes(ServerSession session, Path path, Map<String, ?> attributes)
                    throws IOException {
                if (!attributes.isEmpty()) {
                    refusals.incrementAndGet();
                    throw new SftpException(status, "SETSTAT is disabled");
                }
            }
        });
        SshServer server = SshServer.setUpDefaultServer();
        server.setHost("127.0.0.1");
        server.setKeyPairProvider(KeyPairProvider.wrap(host));
        server.setPasswordAuthenticator((name, password, session) -> password.equals("right"));
        server.setSubsystemFactories(List.of(sftp));
        server.setFileSystemFactory(new VirtualFileSystemFactory(Files.createDirectory(folder.resolve("served"))));
        CoreModuleProperties.TCP_NODELAY.set(server, true);
        SftpModuleProperties.SFTP_VERSION.set(server, 3); // That of OpenSSH.
        server.start();
        return server;
    }
}
