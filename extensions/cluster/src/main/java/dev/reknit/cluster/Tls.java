package dev.reknit.cluster;

import dev.reknit.runtime.store.StoreSettings;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.security.TlsConf;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/** Reads how members prove to each other that they are members: by a shared secret, or by certificates. Either way they talk by TLS, and both ends are checked. */
final class Tls {
    private static final String SECRET = "secret";
    private static final String CERTIFICATE = "certificate";
    private static final String PRIVATE_KEY = "privateKey";
    private static final String TRUST = "trust";
    static final Set<String> WORDS = Set.of(SECRET, CERTIFICATE, PRIVATE_KEY, TRUST);

    /** Whoever connects gets something to try guesses on. */
    private static final int SHORTEST_SECRET = 32;

    private Tls() {}

    /** Null if nothing is configured. */
    static @Nullable GrpcTlsConfig of(StoreSettings settings) {
        boolean bySecret = !settings.text(SECRET, "").isEmpty();
        boolean byCertificates = Stream.of(CERTIFICATE, PRIVATE_KEY, TRUST)
                .anyMatch(each -> !settings.text(each, "").isEmpty());
        GrpcTlsConfig.Builder tls =
                GrpcTlsConfig.newBuilder().setMutualTls(true).setSslProvider(SslProvider.JDK);
        if (bySecret && byCertificates) {
            throw new IllegalArgumentException(
                    "Store " + settings.name() + " has a secret and certificates; allowed: one of the two");
        } else if (bySecret) {
            SharedSecret secret = new SharedSecret(secret(settings));
            return tls.setKeyManager(secret.keys())
                    .setTrustManager(secret)
                    .setProtocols("TLSv1.3")
                    .build();
        } else if (byCertificates) {
            return tls.setKeyCertificates(new TlsConf.CertificatesConf(file(settings, CERTIFICATE)))
                    .setPrivateKey(new TlsConf.PrivateKeyConf(file(settings, PRIVATE_KEY)))
                    .setTrustCertificates(new TlsConf.CertificatesConf(file(settings, TRUST)))
                    .build();
        }
        return null;
    }

    private static File file(StoreSettings settings, String word) {
        File file = settings.path(word, "").toFile();
        if (!file.isFile() || !file.canRead()) {
            throw settings.refused(
                    word,
                    "reknit.store." + settings.name() + "." + word
                            + " names no file that can be read; allowed: a PEM file for each of certificate, privateKey and trust");
        }
        return file;
    }

    private static String secret(StoreSettings settings) {
        String place = settings.text(SECRET, "");
        String name = place.substring(place.indexOf(':') + 1);
        Path file = settings.fileReference(SECRET);
        String secret;
        if (place.startsWith("variable:")) {
            secret = System.getenv().getOrDefault(name, "").strip();
        } else if (file != null) {
            try {
                secret = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
            } catch (IOException unreadable) {
                throw settings.refused(SECRET, "the file cannot be read: " + unreadable);
            }
        } else { // The message must not have the value.
            throw new IllegalArgumentException("reknit.store." + settings.name()
                    + ".secret says where the secret is; allowed: file:<path>, variable:<environment variable>");
        }
        if (secret.length() < SHORTEST_SECRET) {
            throw settings.refused(
                    SECRET,
                    "it has " + secret.length() + " characters; allowed: " + SHORTEST_SECRET
                            + " or more, such as those of: openssl rand -hex 32");
        }
        return secret;
    }
}
