package dev.reknit.cluster.internal.config;

import dev.reknit.runtime.store.StoreSettings;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.ZonedDateTime;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.wildfly.security.x500.cert.X509CertificateBuilder;

/**
 * TLS credentials derived from a shared secret, since the JDK has no pre-shared keys. Each process generates a key pair
 * and a self-signed certificate whose subject is the HMAC of the public key under the secret. Only a holder of the
 * secret can compute that subject, and TLS proves possession of the private key. The secret is never sent.
 */
final class SharedSecret extends X509ExtendedTrustManager implements Tls.Credentials {
    static final String SECRET = "secret";

    /**
     * The property for a second secret, which this member accepts from other members but never uses for its own
     * certificate.
     */
    static final String SECONDARY = "secondarySecret";

    private static final String HMAC = "HmacSHA256";

    /**
     * The minimum length of a secret. Anyone who connects receives a certificate, and can use it to test guesses of the
     * secret offline.
     */
    private static final int MIN_LENGTH = 32;

    private final StoreSettings settings;
    private volatile List<String> accepted = List.of();
    private Tls.@Nullable Identity identity;

    SharedSecret(StoreSettings settings) {
        this.settings = settings;
    }

    @Override
    public X509ExtendedTrustManager trust() {
        return this;
    }

    @Override
    public Tls.Identity load() {
        String primary = checked(SECRET, read(SECRET));
        String secondary = settings.text(SECONDARY, "").isEmpty() ? "" : read(SECONDARY);
        List<String> current = secondary.isEmpty() ? List.of(primary) : List.of(primary, checked(SECONDARY, secondary));
        if (identity == null || !current.equals(accepted)) {
            identity = generate(primary);
            accepted = current;
        }
        return identity;
    }

    private String read(String property) {
        String source = settings.text(property, "");
        if (source.startsWith("env:")) {
            return System.getenv()
                    .getOrDefault(source.substring(source.indexOf(':') + 1), "")
                    .strip();
        }
        Path file = settings.fileReference(property);
        if (file == null) { // The value may be the secret itself, so the message omits it.
            throw new IllegalArgumentException("reknit.store." + settings.name() + "." + property
                    + " must refer to the secret; allowed: file:<path>, env:<environment variable>");
        }
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException unreadable) {
            throw settings.refused(property, "the file cannot be read: " + unreadable);
        }
    }

    private String checked(String property, String secret) {
        if (secret.length() < MIN_LENGTH) {
            throw settings.refused(
                    property,
                    "it has " + secret.length() + " characters; allowed: " + MIN_LENGTH
                            + " or more. Generate one with: openssl rand -hex 32");
        }
        return secret;
    }

    private static Tls.Identity generate(String secret) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            X500Principal name = subject(secret, pair.getPublic());
            X509Certificate certificate = new X509CertificateBuilder()
                    .setSubjectDn(name)
                    .setIssuerDn(name)
                    .setNotValidBefore(ZonedDateTime.parse("2000-01-01T00:00:00Z"))
                    .setNotValidAfter(ZonedDateTime.parse("9999-12-31T23:59:59Z"))
                    .setPublicKey(pair.getPublic())
                    .setSigningKey(pair.getPrivate())
                    .setSignatureAlgorithmName("SHA256withECDSA")
                    .build();
            return new Tls.Identity(pair.getPrivate(), List.of(certificate));
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException(
                    "This JVM cannot generate a TLS key: " + unsupported + ". Use certificates instead of a secret",
                    unsupported);
        }
    }

    private static X500Principal subject(String secret, PublicKey key) throws CertificateException {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), HMAC));
            return new X500Principal("CN=" + HexFormat.of().formatHex(mac.doFinal(key.getEncoded())));
        } catch (GeneralSecurityException unsupported) {
            throw new CertificateException(unsupported);
        }
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        byte[] presented = chain[0].getSubjectX500Principal().getEncoded();
        for (String each : accepted) {
            if (MessageDigest.isEqual(subject(each, chain[0].getPublicKey()).getEncoded(), presented)) {
                return;
            }
        }
        throw new CertificateException("the peer uses a different secret");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
