package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cluster.internal.raft.Node;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A founder that loses its leadership while it admits the second member. */
@Tag("integration")
@Timeout(300)
class InterruptedAdmissionTest {
    private static final String BEFORE_APPEND = "RaftServerImpl.appendEntries";

    @Test
    void secondMemberThatMissedItsAdmission_electsTheFounder(@TempDir Path folder) throws Exception {
        try (TestCluster cluster =
                new TestCluster(folder, TestMember.members("a", "b"), each -> each.set("electionTimeout", "1s"))) {
            cluster.start("a");
            Node founder = cluster.member("a").node();
            dropAppendsAfterCatchUp(founder.self().id());
            try {
                cluster.start("b");
                Waiting.until(() -> needsSecondVote(founder.member()));
                assertThat(cluster.member("b").node().member()).isNull();
            } finally {
                CodeInjectionForTesting.remove(BEFORE_APPEND);
            }

            cluster.awaitAll().object("b").put("bolt", 1);

            assertThat(cluster.object("a").changes()).isEqualTo(1);
        }
    }

    private static void dropAppendsAfterCatchUp(String leader) {
        CodeInjectionForTesting.put(BEFORE_APPEND, (receiver, sender, arguments) -> {
            AppendEntriesRequestProto request = (AppendEntriesRequestProto) arguments[1];
            if (sender.toString().equals(leader) && !request.getInitializing()) {
                throw new IllegalStateException("dropped by the test");
            }
            return true;
        });
    }

    private static boolean needsSecondVote(RaftServer.Division founder) {
        return founder != null
                && founder.getRaftConf().getCurrentPeers().size() == 2
                && founder.getRaftConf().getPreviousPeers().isEmpty()
                && !founder.getInfo().isLeader();
    }
}
