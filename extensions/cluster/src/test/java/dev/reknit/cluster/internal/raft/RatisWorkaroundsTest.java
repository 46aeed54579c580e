package dev.reknit.cluster.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.reknit.cluster.Stock;
import dev.reknit.cluster.TestCluster;
import dev.reknit.cluster.TestMember;
import dev.reknit.cluster.Waiting;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Peer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The workarounds for Ratis that {@code docs/contribute/internals/cluster.md} lists. In the tests of truncation, member
 * a is a real follower, and the test sends it the messages of its leader. The future {@code disk} delays the
 * truncation.
 */
@Tag("integration")
@Timeout(300)
class RatisWorkaroundsTest {
    private Node follower;
    private ManagedChannel channel;

    @Test
    void followerWithAConflictingLog_isFoundInFewSteps_andAcknowledgesOnlyAfterItsTruncation(@TempDir Path folder)
            throws Exception {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(folder, TestMember.members("a", "b"), each -> {})) {
            long term = followTheTest(cluster);
            TermIndex common = follower.member().getRaftLog().getLastEntryTermIndex();
            long last = common.getIndex() + 300;
            Waiting.until(() -> append(term, common, 300).get().getResult() == AppendResult.SUCCESS);

            int steps = 0;
            for (long previous = last; previous > common.getIndex(); steps++) {
                previous = append(term + 1, TermIndex.valueOf(term + 1, previous), 0)
                                .get()
                                .getNextIndex()
                        - 1;
            }
            assertThat(steps).isLessThan(5);

            delayTruncation(cluster.member("a"), disk);
            var unused = append(term + 1, common, 2);
            Waiting.until(() -> follower.member().getRaftLog().getNextIndex() == common.getIndex() + 3);
            assertThat(follower.member().getRaftLog().getFlushIndex()).isEqualTo(last);
            assertThat(resend(term + 1, common, 2).getResult()).isEqualTo(AppendResult.INCONSISTENCY);

            TermIndex replacement = TermIndex.valueOf(term + 1, common.getIndex() + 2);
            assertThat(append(term + 1, replacement, 0).get().getMatchIndex()).isNegative();

            disk.complete(null);
            Waiting.until(() -> append(term + 1, common, 2).get().getResult() == AppendResult.SUCCESS);
            // A leader that has missed this reply learns it from the next heartbeat.
            assertThat(append(term + 1, replacement, 0).get().getMatchIndex()).isEqualTo(replacement.getIndex());
        } finally {
            disk.complete(null);
            if (channel != null) {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void memberThatIsElectedDuringItsTruncation_commitsNothingBeforeThatIsDone(@TempDir Path folder) throws Exception {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(folder, TestMember.members("a", "b"), each -> {})) {
            try {
                long term = followTheTest(cluster);
                RaftLog log = follower.member().getRaftLog();
                TermIndex common = log.getLastEntryTermIndex();
                Waiting.until(() -> append(term, common, 300).get().getResult() == AppendResult.SUCCESS);
                delayTruncation(cluster.member("a"), disk);
                var unused = append(term + 1, common, 2);
                Waiting.until(() -> log.getNextIndex() == common.getIndex() + 3);

                var refusal = RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                        .requestVote(RequestVoteRequestProto.newBuilder()
                                .setServerRequest(fromB())
                                .setCandidateTerm(term + 2)
                                .setCandidateLastEntry(common.toProto())
                                .build());
                assertThat(refusal.getServerReply().getSuccess()).isFalse();
                cluster.start("b");
                Waiting.until(() -> log.getLastCommittedIndex() > common.getIndex() || leaderAwaitsTruncation());
                assertThat(log.getLastCommittedIndex()).isLessThanOrEqualTo(common.getIndex());

                disk.complete(null);
                Waiting.until(() -> log.getLastCommittedIndex() > common.getIndex() + 2);
            } finally {
                disk.complete(null);
                if (channel != null) {
                    channel.shutdownNow();
                }
            }
        }
    }

    @Test
    void snapshot_survivesTheTimerOfAnEarlierRequest_andAStartFsyncsTheOpenSegment(@TempDir Path folder)
            throws Exception {
        try (TestCluster cluster = new TestCluster(folder, TestMember.members("a", "b"), each -> {});
                Recording fsyncs = new Recording()) {
            Stock stock = cluster.start("a");
            cluster.start("b");
            stock.put("bolt", 1);
            Node node = cluster.member("a").node();
            long applied = node.machine().applied().getIndex();
            AtomicBoolean fired = new AtomicBoolean();
            cluster.member("a").state().beforeSnapshot(() -> {
                if (!fired.getAndSet(true)) {
                    assertDoesNotThrow(() -> fireSnapshotTimer(node.member()));
                }
            });

            node.save();

            assertThat(node.machine().snapshotIndex()).isGreaterThanOrEqualTo(applied);

            cluster.end("a", "b");
            fsyncs.enable("jdk.FileForce").withThreshold(Duration.ZERO);
            fsyncs.start();
            cluster.start("a"); // Without a majority, it appends nothing.
            fsyncs.dump(folder.resolve("fsyncs.jfr"));
            assertThat(RecordingFile.readAllEvents(folder.resolve("fsyncs.jfr")))
                    .extracting(each -> String.valueOf(each.getString("path")))
                    .anyMatch(each -> each.startsWith(folder.toString()) && each.contains("log_inprogress"));
        }
    }

    /** Does what the timer of any earlier request does. */
    private static void fireSnapshotTimer(RaftServer.Division member) throws ReflectiveOperationException {
        Method getter = member.getClass().getDeclaredMethod("getSnapshotRequestHandler");
        getter.setAccessible(true);
        Object handler = getter.invoke(member);
        Method timeout = handler.getClass().getDeclaredMethod("timeout");
        timeout.setAccessible(true);
        timeout.invoke(handler);
    }

    private static boolean leaderAwaitsTruncation() {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(each -> each.getMethodName().equals("awaitTruncations"));
    }

    /** Stops member b, and returns the term in which the test leads member a instead. */
    private long followTheTest(TestCluster cluster) throws Exception {
        cluster.start("a");
        cluster.start("b").put("bolt", 1);
        cluster.awaitAll().end("b");
        follower = cluster.member("a").node();
        channel = NettyChannelBuilder.forTarget(follower.self().address())
                .usePlaintext()
                // Ratis sends a failure with its stack traces as metadata, which can exceed the default of 8 KB.
                .maxInboundMetadataSize(1 << 20)
                .build();
        long term = follower.member().getInfo().getCurrentTerm() + 10;
        append(term, TermIndex.valueOf(0, 0), 0).get(); // Ends any leadership of its own.
        return term;
    }

    private void delayTruncation(TestMember member, CompletableFuture<Void> until) throws Exception {
        RatisStateMachine machine = follower.machine();
        member.interceptLogWriter(new BaseStateMachine() {
            @Override
            public CompletableFuture<Void> truncate(long index) {
                CompletableFuture<Void> real = machine.truncate(index);
                return new CompletableFuture<>() {
                    @Override
                    public Void get() throws InterruptedException, ExecutionException {
                        until.get();
                        return real.get();
                    }
                };
            }

            @Override
            public CompletableFuture<Void> flush(long index) {
                return machine.flush(index);
            }
        });
    }

    private RaftRpcRequestProto.Builder fromB() {
        RaftServer.Division member = follower.member();
        Peer sender = follower.peers().stream()
                .filter(each -> each.name().equals("b"))
                .findFirst()
                .orElseThrow();
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(sender.id()))
                .setReplyId(member.getId().toByteString())
                .setRaftGroupId(
                        ProtoUtils.toRaftGroupIdProtoBuilder(member.getGroup().getGroupId()));
    }

    /** Ratis fails a request without a reply while another thread is still appending. A leader then sends it again. */
    private AppendEntriesReplyProto resend(long term, TermIndex previous, int entries) throws Exception {
        while (true) {
            try {
                return append(term, previous, entries).get();
            } catch (ExecutionException failure) {
                if (!String.valueOf(failure.getMessage()).contains("Already running a method")) {
                    throw failure;
                }
            }
        }
    }

    /** Sends entries as member b, on a new stream. */
    private CompletableFuture<AppendEntriesReplyProto> append(long term, TermIndex previous, int entries) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(fromB())
                .setLeaderTerm(term)
                .setPreviousLog(previous.toProto());
        for (int i = 1; i <= entries; i++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(previous.getIndex() + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ClientId.randomId().toByteString())
                            .setLogData(ByteString.copyFrom(Command.nothing().encoded()))));
        }
        CompletableFuture<AppendEntriesReplyProto> reply = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .appendEntries(new StreamObserver<>() {
                    @Override
                    public void onNext(AppendEntriesReplyProto value) {
                        reply.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        reply.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {}
                })
                .onNext(request.build());
        return reply;
    }

    @Test
    void fsyncOfTheEntriesThatATruncationRemoves_doesNotEndIt() throws Exception {
        Truncations truncations = new Truncations();
        CompletableFuture<Void> awaited = truncations.queued(5);
        truncations.beforeFsync();
        assertThat(List.of(truncations.affect(4), truncations.affect(5))).containsExactly(false, true);

        awaited.get();
        assertThat(truncations.affect(5)).isTrue();
        truncations.beforeFsync();
        assertThat(truncations.affect(5)).isFalse();
    }

    @Test
    void anotherVersionOfRatis_isReported_andRejectedIfAnInternalIsMissing() throws IOException {
        assertThat(RatisCheck.run()).isEmpty();
        assertThat(RatisCheck.run(ratisWithout("nothing")))
                .singleElement()
                .satisfies(each -> assertThat(each.text()).contains("CLUSTER_RATIS_UNTESTED", "ratis-server 9.9"));
        for (String each : List.of("TruncateLog", "RaftServerImpl", "RaftStorageDirectoryImpl")) {
            assertThatThrownBy(() -> RatisCheck.run(ratisWithout(each)))
                    .hasMessageContainingAll("ratis-server 9.9", "Use version " + RatisCheck.TESTED_VERSION);
        }
    }

    private static ClassLoader ratisWithout(String missing) {
        return new ClassLoader(RatisCheck.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.endsWith(missing)) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }

            @Override
            public InputStream getResourceAsStream(String name) {
                return name.endsWith("/ratis-server/pom.properties")
                        ? new ByteArrayInputStream("version=9.9".getBytes(StandardCharsets.UTF_8))
                        : super.getResourceAsStream(name);
            }
        };
    }
}
