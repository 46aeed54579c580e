package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.wildfly.security.x500.GeneralName;
import org.wildfly.security.x500.cert.SubjectAlternativeNamesExtension;
import org.wildfly.security.x500.cert.X509CertificateBuilder;

/** Member a keeps running while its credentials change. Each visit is a new member that connects to it. */
@Timeout(300)
@Tag("integration")
class CredentialsTest {
    private final String members = TestMember.members("a", "absent");
    private final List<TestMember> started = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() {
        started.parallelStream().forEach(TestMember::close);
    }

    @Test
    void secret_rotatesWithoutARestart() throws Exception {
        String old = "o".repeat(32);
        String next = "n".repeat(32);
        String[] withOld = {"secret", "file:" + write("old", old)};
        String[] withNext = {"secret", "file:" + write("next", next)};
        TestMember a = start(
                "a",
                members,
                "secret",
                "file:" + write("primary", old),
                "secondarySecret",
                "file:" + write("secondary", ""));

        replace(a, "secondary", next);
        assertThat(visits(withOld)).isTrue();
        assertThat(visits("secret", withNext[1], "secondarySecret", withOld[1])).isTrue();

        replace(a, "primary", next);
        assertThat(visits("secret", withOld[1], "secondarySecret", withNext[1])).isFalse();

        write("primary", "sesame");
        assertThat(a.await(ClusterCode.CLUSTER_CREDENTIALS_INVALID))
                .contains("6 characters")
                .doesNotContain("sesame");
        assertThat(visits(withNext)).isTrue();
    }

    @Test
    void certificate_isRenewedWithoutARestart() throws Exception {
        String expiring = pem("127.0.0.1", 1);
        String renewed = pem("127.0.0.1", 60);
        String file = write("renewed", renewed);
        String[] visitor = {"certificate", file, "privateKey", file, "trust", file};
        TestMember a = start(
                "a",
                members,
                "certificate",
                write("crt", expiring),
                "privateKey",
                write("key", expiring),
                "trust",
                write("ca", expiring));
        a.await(ClusterCode.CLUSTER_CERTIFICATE_EXPIRING);
        assertThat(visits("certificate", file, "privateKey", file, "trust", write("both", expiring + renewed)))
                .as("a does not trust the visitor")
                .isFalse();

        replace(a, "ca", renewed);
        write("crt", renewed);
        assertThat(a.await(ClusterCode.CLUSTER_CREDENTIALS_INVALID)).contains("does not match");
        replace(a, "key", renewed);

        assertThat(visits(visitor)).isTrue();
        assertThat(a.events(ClusterCode.CLUSTER_CERTIFICATE_EXPIRING)).hasSize(1);
    }

    @Test
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
    void certificateOfAnotherHost_isRejected() throws Exception {
        String file = write("pem", pem("127.0.0.2", 60));
        String[] settings = {"certificate", file, "privateKey", file, "trust", file};
        start("a", members, settings);
        assertThat(visits(settings)).isFalse();
    }

    @Test
    void certificates_carryReplication() throws Exception {
        String file = write("pem", pem("127.0.0.1", 60));
        String[] settings = {"certificate", file, "privateKey", file, "trust", file, "electionTimeout", "2s"};
        String pair = TestMember.members("a", "b");
        start("a", pair, settings);
        assertThat(start("b", pair, settings)
                        .make(Stock.class, "Inventory", "one")
                        .put("bolt", 1))
                .isEqualTo(1);
    }

    private TestMember start(String name, String list, String... settings) throws Exception {
        TestMember member = new TestMember(name, list, folder.resolve(name)).set(settings);
        started.add(member);
        member.start();
        return member;
    }

    /** Starts a new member with the given settings, and returns whether it reaches member a. */
    private boolean visits(String... settings) throws Exception {
        String name = "visitor" + started.size();
        return start(name, members + "," + TestMember.members(name), settings)
                        .cluster()
                        .getMembers()
                        .get(0)
                        .role()
                != MemberStatus.Role.UNREACHABLE;
    }

    /** Replaces a file of credentials, and waits until the member has reloaded it. */
    private void replace(TestMember member, String file, String content) throws Exception {
        int before = member.events(ClusterCode.CLUSTER_CREDENTIALS_RELOADED).size();
        write(file, content);
        Waiting.until(
                () -> member.events(ClusterCode.CLUSTER_CREDENTIALS_RELOADED).size() > before);
    }

    private String write(String name, String content) throws IOException {
        return Files.move(
                        Files.writeString(folder.resolve("tmp"), content),
                        folder.resolve(name),
                        StandardCopyOption.ATOMIC_MOVE)
                .toString();
    }

    /** Returns a key and its self-signed certificate. */
    private static String pem(String address, int daysLeft) throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        X500Principal name = new X500Principal("CN=member" + daysLeft);
        ZonedDateTime end = ZonedDateTime.now(ZoneOffset.UTC).plusDays(daysLeft);
        X509Certificate certificate = new X509CertificateBuilder()
                .setSubjectDn(name)
                .setIssuerDn(name)
                .setNotValidBefore(end.minusDays(90))
                .setNotValidAfter(end)
                .addExtension(new SubjectAlternativeNamesExtension(false, List.of(new GeneralName.IPAddress(address))))
                .setPublicKey(pair.getPublic())
                .setSigningKey(pair.getPrivate())
                .setSignatureAlgorithmName("SHA256withECDSA")
                .build();
        return block("PRIVATE KEY", pair.getPrivate().getEncoded()) + block("CERTIFICATE", certificate.getEncoded());
    }

    private static String block(String label, byte[] bytes) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(bytes) + "\n-----END " + label
                + "-----\n";
    }
}
