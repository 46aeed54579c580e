package dev.reknit.cluster.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.cluster.TestCluster;
import dev.reknit.cluster.TestMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member's term and member list are restored after their files were emptied, as Ratis does on a full disk. */
@Timeout(120)
class RaftMetadataTest {
    @TempDir
    Path folder;

    @Test
    void savedTerm_isRestoredOnce_withItsVoteUsed() throws IOException {
        Path file = Files.createFile(
                Files.createDirectory(folder.resolve("current")).resolve("raft-meta"));
        RaftMetadata metadata = new RaftMetadata(folder);
        metadata.saveTerm(7);

        metadata.restoreTerm("a");
        assertThat(Files.readAllLines(file)).contains("term=7", "votedFor=a");

        Files.writeString(file, "");
        metadata.restoreTerm("a");
        assertThat(file).as("a later term may be lost").isEmptyFile();
    }

    @Test
    @Tag("integration")
    void emptiedMemberList_isRestoredByTheNextSnapshot() throws Exception {
        Path file;
        try (TestCluster cluster = new TestCluster(folder, TestMember.members("a", "b", "c"), each -> {})) {
            cluster.startAll().object("a").put("bolt", 1);
            file = LogFiles.in(cluster.folder("a"))
                    .segments()
                    .firstEntry()
                    .getValue()
                    .resolveSibling("raft-meta.conf");
            assertThat(file).isNotEmptyFile();
            Files.writeString(file, "");
        }

        assertThat(LogEntryProto.parseFrom(Files.readAllBytes(file))
                        .getConfigurationEntry()
                        .getPeersCount())
                .isPositive();
    }
}
