package dev.reknit.cluster.internal.config;

import dev.reknit.runtime.store.StoreSettings;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.net.ssl.X509ExtendedTrustManager;
import org.apache.ratis.thirdparty.io.grpc.util.AdvancedTlsX509TrustManager;
import org.jspecify.annotations.Nullable;

/** Credentials from PEM files. They are parsed only when their content has changed. */
final class PemFiles implements Tls.Credentials {
    static final String CERTIFICATE = "certificate";
    static final String PRIVATE_KEY = "privateKey";
    static final String TRUST = "trust";

    private static final Pattern BLOCK = Pattern.compile("-+BEGIN ([A-Z0-9 ]+)-+([^-]*)-+END");

    private final StoreSettings settings;
    private final AdvancedTlsX509TrustManager trust;
    private List<String> contents = List.of();
    private Tls.@Nullable Identity identity;

    PemFiles(StoreSettings settings) {
        this.settings = settings;
        try {
            trust = AdvancedTlsX509TrustManager.newBuilder()
                    .setVerification(AdvancedTlsX509TrustManager.Verification.CERTIFICATE_AND_HOST_NAME_VERIFICATION)
                    .build();
        } catch (CertificateException unsupported) {
            throw new IllegalStateException("This JVM cannot verify certificates", unsupported);
        }
    }

    @Override
    public X509ExtendedTrustManager trust() {
        return trust;
    }

    @Override
    public Tls.Identity load() {
        List<String> current = List.of(read(CERTIFICATE), read(PRIVATE_KEY), read(TRUST));
        if (identity == null || !current.equals(contents)) {
            List<X509Certificate> chain = certificates(CERTIFICATE, current.get(0));
            PrivateKey key = privateKey(current.get(1), chain.get(0).getPublicKey());
            try {
                trust.updateTrustCredentials(certificates(TRUST, current.get(2)).toArray(X509Certificate[]::new));
            } catch (GeneralSecurityException | IOException invalid) {
                throw settings.refused(TRUST, "the certificates cannot be used: " + invalid);
            }
            identity = new Tls.Identity(key, chain);
            contents = current;
        }
        return identity;
    }

    private String read(String property) {
        try {
            return Files.readString(settings.path(property, ""), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            throw settings.refused(
                    property,
                    "reknit.store." + settings.name() + "." + property
                            + " is not a readable file; allowed: a PEM file for each of certificate, privateKey and trust");
        }
    }

    private List<X509Certificate> certificates(String property, String pem) {
        try {
            List<X509Certificate> all = new ArrayList<>();
            for (byte[] each : blocks(pem, "CERTIFICATE")) {
                all.add((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(each)));
            }
            return all;
        } catch (GeneralSecurityException | IllegalArgumentException invalid) {
            throw settings.refused(property, invalid.getMessage() + "; allowed: X.509 certificates in PEM format");
        }
    }

    /**
     * Parses the private key, and checks with a test signature that it matches the certificate. During a renewal, one
     * file may be new while the other is still old.
     */
    private PrivateKey privateKey(String pem, PublicKey certified) {
        String algorithm = certified.getAlgorithm();
        try {
            PrivateKey key = KeyFactory.getInstance(algorithm)
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(blocks(pem, "PRIVATE KEY").get(0)));
            Signature signature = Signature.getInstance(
                    switch (algorithm) {
                        case "EC" -> "SHA256withECDSA";
                        case "RSA", "DSA" -> "SHA256with" + algorithm;
                        default -> algorithm;
                    });
            signature.initSign(key);
            signature.update(certified.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(certified.getEncoded());
            if (!signature.verify(signed)) {
                throw new SignatureException("the key does not match the certificate");
            }
            return key;
        } catch (GeneralSecurityException | IllegalArgumentException invalid) {
            throw settings.refused(
                    PRIVATE_KEY,
                    invalid.getMessage() + "; allowed: the certificate's key, unencrypted in PKCS #8 format");
        }
    }

    private static List<byte[]> blocks(String pem, String label) throws GeneralSecurityException {
        List<byte[]> blocks = BLOCK.matcher(pem)
                .results()
                .filter(each -> each.group(1).endsWith(label))
                .map(each -> Base64.getMimeDecoder().decode(each.group(2)))
                .toList();
        if (blocks.isEmpty()) {
            throw new GeneralSecurityException("the file has no " + label + " block");
        }
        return blocks;
    }
}
