package dev.reknit.sftp;

import dev.reknit.runtime.shipping.SiteAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.sshd.client.SshClient;
import org.apache.sshd.client.config.hosts.HostConfigEntryResolver;
import org.apache.sshd.client.config.hosts.KnownHostEntry;
import org.apache.sshd.client.keyverifier.KnownHostsServerKeyVerifier;
import org.apache.sshd.client.keyverifier.RejectAllServerKeyVerifier;
import org.apache.sshd.client.keyverifier.ServerKeyVerifier;
import org.apache.sshd.client.session.ClientSession;
import org.apache.sshd.common.config.keys.FilePasswordProvider;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.keyprovider.FileKeyPairProvider;
import org.apache.sshd.common.keyprovider.KeyIdentityProvider;
import org.apache.sshd.core.CoreModuleProperties;
import org.apache.sshd.sftp.client.SftpClient;
import org.apache.sshd.sftp.client.SftpClientFactory;
import org.jspecify.annotations.Nullable;

/**
 * An SFTP session with a server whose host key is known. It uses only the files that the address names, never the
 * user's SSH configuration, default keys or agent. Not thread-safe.
 */
record SftpConnection(SshClient client, SftpClient sftp) {
    static final String KEY = "key";
    static final String PASSWORD = "passwordFile";
    static final String KNOWN_HOSTS = "knownHosts";

    private static final int PORT = 22;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Throws {@link IllegalArgumentException} if the address is incomplete or names a file that cannot be read. */
    static void check(SiteAddress address) {
        URI uri = address.uri();
        if (uri.getHost() == null || uri.getUserInfo() == null || uri.getPath().isEmpty()) {
            throw new IllegalArgumentException("allowed: sftp://USER@HOST[:PORT]/FOLDER?key=FILE&knownHosts=FILE");
        }
        if (uri.getRawPath().matches("/~(/.*)?")) {
            throw new IllegalArgumentException(
                    "an SFTP server does not expand ~; write the full path, or %7E for a folder that is named ~");
        }
        address.required(KNOWN_HOSTS, "/etc/ssh/ssh_known_hosts");
        if (!address.parameters().containsKey(PASSWORD)) {
            address.required(KEY, "/etc/shop/id_ed25519");
        }
        address.parameters().keySet().forEach(name -> {
            Path file = Objects.requireNonNull(address.file(name));
            if (!Files.isReadable(file)) {
                // The message omits a relative path, because the value may be the secret itself instead of a file name.
                throw new IllegalArgumentException(name + "=" + (file.isAbsolute() ? file : "…")
                        + " cannot be read; name a file that this user can read");
            }
        });
    }

    static SftpConnection open(SiteAddress address) throws IOException {
        URI uri = address.uri();
        int port = uri.getPort() < 0 ? PORT : uri.getPort();
        Path knownHosts = Objects.requireNonNull(address.file(KNOWN_HOSTS));
        AtomicReference<@Nullable PublicKey> refused = new AtomicReference<>();
        ServerKeyVerifier verifier = new KnownHostsServerKeyVerifier(RejectAllServerKeyVerifier.INSTANCE, knownHosts);
        SshClient client = SshClient.setUpDefaultClient();
        client.setServerKeyVerifier((session, remote, key) -> {
            boolean isKnown = verifier.verifyServerKey(session, remote, key);
            refused.set(isKnown ? null : key);
            return isKnown;
        });
        client.setHostConfigEntryResolver(HostConfigEntryResolver.EMPTY);
        CoreModuleProperties.NIO_WORKERS.set(client, 1);
        CoreModuleProperties.TCP_NODELAY.set(client, true);
        CoreModuleProperties.IDLE_TIMEOUT.set(client, TIMEOUT); // The idle timeout also serves as the response timeout.
        try {
            preferKnownKeys(client, knownHosts, uri.getHost(), port);
            identify(client, address);
            client.start();
            ClientSession session = client.connect(uri.getUserInfo(), uri.getHost(), port)
                    .verify(TIMEOUT)
                    .getSession();
            session.auth().verify(TIMEOUT);
            return new SftpConnection(client, SftpClientFactory.instance().createSftpClient(session));
        } catch (IOException | RuntimeException e) {
            client.stop();
            PublicKey key = refused.get();
            throw new IOException(
                    key == null
                            ? uri.getUserInfo() + " cannot log in: " + e.getMessage()
                            : "the key of the server, " + KeyUtils.getFingerPrint(key) + ", is not in " + knownHosts
                                    + "; if it is the right one, add it there",
                    e);
        }
    }

    /**
     * Prefers the key types in the known-hosts file, because a server presents the first requested type for which it
     * has a key.
     */
    private static void preferKnownKeys(SshClient client, Path knownHosts, String host, int port) throws IOException {
        Set<String> types = KnownHostEntry.readKnownHostEntries(knownHosts).stream()
                .filter(each -> each.isHostMatch(host, port))
                .map(each -> each.getKeyEntry().getKeyType())
                .collect(Collectors.toSet());
        client.setSignatureFactories(client.getSignatureFactories().stream()
                .sorted(Comparator.comparing(each -> !types.contains(KeyUtils.getCanonicalKeyType(each.getName()))))
                .toList());
    }

    /** Configures the credentials. If the address names a key, the password is that key's passphrase. */
    private static void identify(SshClient client, SiteAddress address) throws IOException {
        Path passwordFile = address.file(PASSWORD);
        String password = passwordFile == null
                ? ""
                : Files.readString(passwordFile).lines().findFirst().orElse("");
        Path key = address.file(KEY);
        if (key == null) {
            client.setKeyIdentityProvider(KeyIdentityProvider.EMPTY_KEYS_PROVIDER);
            client.addPasswordIdentity(password);
        } else {
            FileKeyPairProvider keys = new FileKeyPairProvider(key);
            keys.setPasswordFinder(FilePasswordProvider.of(password));
            client.setKeyIdentityProvider(keys);
        }
    }

    void close() {
        client.stop();
    }
}
