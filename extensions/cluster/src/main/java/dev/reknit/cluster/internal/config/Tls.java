package dev.reknit.cluster.internal.config;

import dev.reknit.runtime.store.StoreSettings;
import java.net.InetSocketAddress;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509KeyManager;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between members, from a shared secret or from PEM files. Reloaded credentials apply to new connections;
 * established ones continue.
 */
public final class Tls {
    public static final Set<String> PROPERTIES = Set.of(
            SharedSecret.SECRET, SharedSecret.SECONDARY, PemFiles.CERTIFICATE, PemFiles.PRIVATE_KEY, PemFiles.TRUST);

    private static final Duration LONGEST_WARNING = Duration.ofDays(14);

    private final Credentials credentials;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private final GrpcTlsConfig config;
    private Identity identity;

    /** A private key with its certificate chain, leaf first. */
    record Identity(PrivateKey key, List<X509Certificate> chain) {}

    /** A source of credentials. One thread at a time loads it. */
    interface Credentials {
        /**
         * Reads the source and updates {@link #trust}. Returns the same instance until the source changes.
         *
         * @throws IllegalArgumentException if the source is invalid; nothing has changed then
         */
        Identity load();

        X509ExtendedTrustManager trust();
    }

    private Tls(Credentials credentials, GrpcTlsConfig.Builder builder) {
        this.credentials = credentials;
        identity = present(credentials.load());
        config = builder.setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setKeyManager(keys)
                .setTrustManager(credentials.trust())
                .build();
    }

    /**
     * Returns the TLS configuration of a store, or null if it needs none.
     *
     * @throws IllegalArgumentException if the member listens on a network without credentials or {@code secret = none}
     */
    static @Nullable Tls of(StoreSettings settings, InetSocketAddress bind) {
        boolean isOpen = settings.text(SharedSecret.SECRET, "").equals("none");
        boolean bySecret =
                isAnySet(settings, SharedSecret.SECONDARY) || (!isOpen && isAnySet(settings, SharedSecret.SECRET));
        boolean byCertificates = isAnySet(settings, PemFiles.CERTIFICATE, PemFiles.PRIVATE_KEY, PemFiles.TRUST);
        if (bySecret && byCertificates) {
            throw new IllegalArgumentException(
                    "Store " + settings.name() + " has a secret and certificates; allowed: one of the two");
        } else if (bySecret) {
            return new Tls(
                    new SharedSecret(settings), GrpcTlsConfig.newBuilder().setProtocols("TLSv1.3"));
        }
        // An address that does not resolve fails when the member binds it.
        if (!byCertificates
                && !isOpen
                && !bind.isUnresolved()
                && !bind.getAddress().isLoopbackAddress()) {
            throw new IllegalArgumentException("Store " + settings.name() + " would let anyone who reaches " + bind
                    + " read and change all objects. Set reknit.store." + settings.name() + "." + SharedSecret.SECRET
                    + " to file:<path> or env:<environment variable>, or to none if the network is protected otherwise"
                    + " or the running members have no secret");
        }
        return byCertificates ? new Tls(new PemFiles(settings), GrpcTlsConfig.newBuilder()) : null;
    }

    private static boolean isAnySet(StoreSettings settings, String... properties) {
        return Stream.of(properties).anyMatch(each -> !settings.text(each, "").isEmpty());
    }

    public GrpcTlsConfig config() {
        return config;
    }

    /**
     * Reads the credentials again, and returns whether they have changed. Not thread-safe.
     *
     * @throws IllegalArgumentException if the new ones are invalid; the previous ones stay in use
     */
    @SuppressWarnings(
            // If only the trusted certificates have changed, the identity is a new but equal instance.
            "ReferenceEquality")
    public boolean reload() {
        Identity loaded = credentials.load();
        if (loaded == identity) {
            return false;
        }
        identity = present(loaded);
        return true;
    }

    /**
     * Returns the first certificate of the chain that is overdue for renewal. Must be called by the thread that reloads
     * the credentials.
     */
    public Optional<X509Certificate> expiring(Instant now) {
        return identity.chain().stream().filter(each -> expiresSoon(each, now)).findFirst();
    }

    private Identity present(Identity next) {
        keys.updateIdentityCredentials(next.chain().toArray(X509Certificate[]::new), next.key());
        return next;
    }

    /**
     * Returns whether a certificate is overdue for automatic renewal: it is in the last fifth of its lifetime, and
     * expires within {@code LONGEST_WARNING}.
     */
    private static boolean expiresSoon(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration fifth =
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(5);
        return now.isAfter(end.minus(fifth)) && now.isAfter(end.minus(LONGEST_WARNING));
    }
}
