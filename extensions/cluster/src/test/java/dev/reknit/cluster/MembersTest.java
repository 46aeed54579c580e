package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members and listeners join and leave a cluster. A process without the secret, or with a name in use, stays out. */
@Timeout(300)
@Tag("integration")
class MembersTest {
    private static final String MEMBERS = TestMember.members("a", "b", "c");

    @TempDir
    private static Path folder;

    private static String secret;
    private static TestCluster cluster;

    @BeforeAll
    static void startAll() throws Exception {
        secret = secret("ours");
        cluster = new TestCluster(folder, MEMBERS, each -> each.set("secret", secret, "electionTimeout", "3s"))
                .startAll();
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
                .contains("code=CLUSTER_MEMBER_REBUILT", "removed");
        assertThat(cluster.object("b").left("bolt")).isEqualTo(2);
        assertThat(operator.getMembers())
                .filteredOn(each -> each.role() != MemberStatus.Role.LISTENER)
                .extracting(MemberStatus::name)
                .containsExactly("a", "b", "c");
        assertThatThrownBy(() -> operator.lead("d"))
                .hasMessage("Rejected: there is no voting member d; allowed: a, b, c");
        cluster.end("d");
    }

    @Test
    void secondProcessWithTheNameOfAMember_isNotAdmitted() throws Exception {
        String moved = MEMBERS.replaceAll("c=.*", "c=" + TestMember.freePort());
        try (TestMember twin = new TestMember("c", moved, folder.resolve("twin")).set("secret", secret)) {
            twin.make(Stock.class, "Inventory", "one");
            assertThat(twin.await(ClusterEvent.Troubled.class).reason())
                    .contains("code=CLUSTER_ADMISSION_REJECTED", "member c=");
            assertThat(cluster.object("c").put("nut", 1)).isEqualTo(1);
        }
        assertThatThrownBy(() -> new TestMember("c", MEMBERS, folder.resolve("c")).start())
                .hasMessageContaining("another process runs as this member");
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
                assertThat(each.problem()).contains("both use the same secret");
            });
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "secret | open sesame | must refer to the secret",
                "certificate | none.pem | is not a readable file",
                "members | a=1,b=1 | two members have the name or the address",
                "members | a=1,b | is not a valid member",
                "secret | env:REKNIT_NOT_SET | it has 0 characters",
                "timeout | 6m | allowed: 1s to 5m",
                "electionTimeout | 2m | allowed: 200ms to 1m",
                "role | listener | a listener needs its own name",
                "address | 7000 | takes its address from members",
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

    private static Stock listener(String name) throws Exception {
        Stock object = cluster.start(name, "role", "listener", "address", "127.0.0.1:" + TestMember.freePort());
        cluster.member(name).awaitReady();
        return object;
    }

    @Test
    void listeners_joinAndLeaveWithoutAnOperator() throws Exception {
        Cluster operator = cluster.member("a").cluster();
        cluster.object("a").put("cog", 1);

        assertThat(listener("x").put("cog", 1)).isEqualTo(2);
        cluster.object("b").put("cog", 1);
        assertThat(cluster.object("x").left("cog")).isEqualTo(3);
        assertThatThrownBy(() -> operator.lead("x")).hasMessageContaining("no voting member x");

        cluster.end("x");
        assertThat(listener("x").put("cog", 1)).isEqualTo(4);
        assertThat(cluster.object("a").left("cog")).isEqualTo(4);
        assertThat(operator.getMembers())
                .filteredOn(each -> each.role() == MemberStatus.Role.LISTENER)
                .extracting(MemberStatus::name)
                .containsExactly("x");
        cluster.end("x");
    }
}
