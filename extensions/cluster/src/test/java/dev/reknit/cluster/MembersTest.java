package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.X509KeyManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who is a member, in a cluster with a secret. */
@Timeout(300)
class MembersTest {
    private static final String MEMBERS = TestMember.members("a", "b", "c");

    @TempDir
    private static Path folder;

    private static String secret;
    private static TestCluster cluster;

    @BeforeAll
    static void startAll() throws Exception {
        secret = secret("ours");
        cluster =
                new TestCluster(folder, MEMBERS, each -> each.set("secret", secret, "leaderTimeout", "3s")).startAll();
    }

    private static String secret(String name) throws IOException {
        return "file:" + Files.writeString(folder.resolve(name), UUID.randomUUID() + "\n");
    }

    @AfterAll
    static void endAll() {
        cluster.close();
    }

    @Test
    void newMember_isAdded_leads_andIsRemoved() throws Exception {
        Cluster operator = cluster.member("b").cluster();
        String address = "127.0.0.1:" + TestMember.freePort();
        cluster.object("a").put("bolt", 1);
        Stock fourth = cluster.start("d", "members", MEMBERS + ",d=" + address);
        assertThat(Events.values(cluster.member("d").await(ClusterEvent.Troubled.class)))
                .containsEntry("code", "CLUSTER_ADMISSION_REJECTED")
                .extractingByKey("reason")
                .asString()
                .endsWith("reknit cluster PID add d=" + address);
        operator.add("d", address);
        assertThat(fourth.put("bolt", 1)).isEqualTo(2);
        operator.lead("d");
        assertThat(cluster.member("b").leader()).isEqualTo("d");
        operator.remove("d");
        assertThat(cluster.member("d").await(ClusterEvent.Renewed.class).reason())
                .contains("code=CLUSTER_MEMBER_REBUILT", "the others have taken it out");
        assertThat(cluster.object("b").left("bolt")).isEqualTo(2);
        assertThat(operator.getMembers()).extracting(MemberStatus::name).containsExactly("a", "b", "c");
        assertThatThrownBy(() -> operator.lead("d")).hasMessage("Not done: there is no member d; allowed: a, b, c");
        cluster.end("d");
    }

    @Test
    void secondProgramWithOneName_staysOut() throws Exception {
        String moved = MEMBERS.replaceAll("c=.*", "c=" + TestMember.freePort());
        try (TestMember twin = new TestMember("c", moved, folder.resolve("twin")).set("secret", secret)) {
            twin.make(Stock.class, "Inventory", "one");
            assertThat(twin.await(ClusterEvent.Troubled.class).reason())
                    .contains("code=CLUSTER_ADMISSION_REJECTED", "member c=");
            assertThat(cluster.object("c").put("nut", 1)).isEqualTo(1);
        }
        assertThatThrownBy(() -> new TestMember("c", MEMBERS, folder.resolve("c")).start())
                .hasMessageContaining("another program runs as this member");
        assertThatThrownBy(() -> new TestMember("c", MEMBERS, folder.resolve("twin")).start())
                .hasMessageContaining("it cannot listen at 127.0.0.1:");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void programWithoutTheSecret_isNotAnswered(boolean hasAnother) throws Exception {
        try (TestMember stranger = new TestMember("e", MEMBERS + ",e=" + TestMember.freePort(), folder.resolve("e"))) {
            if (hasAnother) {
                stranger.set("secret", secret("theirs"));
            }
            assertThat(stranger.start().getMembers().subList(0, 3)).allSatisfy(each -> {
                assertThat(each.role()).isEqualTo(MemberStatus.Role.UNREACHABLE);
                assertThat(each.problem()).contains("see that both have the same secret");
            });
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "secret | open sesame | says where the secret is",
                "secret | variable:REKNIT_NOT_SET | it has 0 characters",
                "certificate | none.pem | names no file that can be read",
                "members | a=1,b=1 | two members have the name or the address",
                "members | a=1,b | is no member",
                "maxReadAge | 25h | allowed: 0s to 24h"
            })
    void wrongSetting_isRefused(String word, String value, String message) {
        assertThatThrownBy(() -> new TestMember("a", MEMBERS, folder.resolve("wrong"))
                        .set(word, value)
                        .start())
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("sesame");
    }

    @Test
    void certificates_admitThoseThatAreTrusted() throws Exception {
        Path keys = folder.resolve("keys.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", keys.toString()));
        command.addAll(List.of(
                "-genkeypair -alias m -keyalg EC -storepass testing -dname CN=m -ext san=ip:127.0.0.1".split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(keys.toFile(), "testing".toCharArray());
        String trusted = pem("CERTIFICATE", store.getCertificate("m").getEncoded());
        String key =
                pem("PRIVATE KEY", store.getKey("m", "testing".toCharArray()).getEncoded());
        X509KeyManager other = (X509KeyManager) new SharedSecret("any").keys();
        String two = TestMember.members("a", "b");
        try (TestCluster pair = new TestCluster(
                folder.resolve("pair"),
                two,
                each -> each.set("certificate", trusted, "privateKey", key, "trust", trusted, "leaderTimeout", "2s"))) {
            pair.start("a");
            assertThat(pair.start("b").put("bolt", 1)).isEqualTo(1);
            pair.start(
                    "c",
                    "members",
                    two + ",c=" + TestMember.freePort(),
                    "certificate",
                    pem("CERTIFICATE", other.getCertificateChain("member")[0].getEncoded()),
                    "privateKey",
                    pem("PRIVATE KEY", other.getPrivateKey("member").getEncoded()));
            assertThat(pair.member("c").cluster().getMembers().get(0).role()).isEqualTo(MemberStatus.Role.UNREACHABLE);
        }
    }

    private static String pem(String kind, byte[] content) throws IOException {
        String text = "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + kind + "-----\n";
        return Files.writeString(Files.createTempFile(folder, "", ".pem"), text).toString();
    }
}
