package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Answer;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Roster;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Adapts a {@link ReplicatedState} to Ratis: passes it the committed entries, and writes and reads its snapshots. */
public final class RatisStateMachine extends BaseStateMachine {
    /**
     * The number of entry bytes after which a snapshot is due; if the last snapshot is larger, its size is used
     * instead. The limit bounds memory use, because calls stay in memory until the next snapshot.
     */
    private static final long UNSAVED_BYTES = 32 << 20;

    private static final long TRUNCATION_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ReplicatedState state;
    private final RaftMetadata metadata;
    private final Monitor monitor;
    private final int snapshotEvery;
    private final Truncations truncations = new Truncations();
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    /** The monitor that is notified after each applied entry. */
    private final Object progress = new Object();

    /** The number of entry bytes that remain until a snapshot is due. */
    private final AtomicLong bytesUntilSnapshot = new AtomicLong(UNSAVED_BYTES);

    private volatile TermIndex applied = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);

    /** {@link ReplicatedState#countCalls} at the last snapshot. Ratis counts entries, which may have many calls. */
    private volatile long savedCalls;

    private volatile Roster roster = new Roster(RaftLog.INVALID_LOG_INDEX, "");

    private volatile @Nullable LogEntryProto membersEntry;
    private volatile @Nullable String logFailure;

    RatisStateMachine(ReplicatedState state, RaftMetadata metadata, Monitor monitor, int snapshotEvery) {
        this.state = state;
        this.metadata = metadata;
        this.monitor = monitor;
        this.snapshotEvery = snapshotEvery;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage place) throws IOException {
        getLifeCycle().transition(LifeCycle.State.STARTING);
        super.initialize(server, group, place);
        storage.init(place);
        savedCalls = state.countCalls(RaftLog.INVALID_LOG_INDEX);
        load();
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /** Called before the leader's snapshot replaces the state. Ratis requires these life cycle transitions. */
    @Override
    public void pause() {
        truncations.discarded();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        load();
        monitor.installed(place());
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo newest = storage.loadLatestSnapshot();
        if (newest == null) {
            return;
        }
        File file = newest.getFile().getPath().toFile();
        // The checksum is null if the process crashed immediately after writing its first snapshot.
        MD5Hash saved = newest.getFile().getFileDigest();
        if (saved != null && !saved.equals(MD5FileUtil.computeMd5ForFile(file))) {
            throw new IOException(file + " does not have its checksum");
        }
        try (DataInputStream from = new DataInputStream(new BufferedInputStream(new FileInputStream(file)))) {
            state.read(from);
        }
        savedCalls = state.countCalls(newest.getIndex());
        setLastAppliedTermIndex(newest.getTermIndex());
        advance();
    }

    /**
     * Writes a durable snapshot. Returns no valid index, because Ratis would purge the log up to that index.
     * {@code Snapshots} purges the log instead.
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Path file = storage.getSnapshotFile(last.getTerm(), last.getIndex()).toPath();
        FileInfo info;
        try {
            LogEntryProto members = membersEntry;
            if (members != null) {
                metadata.restoreMembers(members);
            }
            if (!Files.exists(file)) { // Rewriting an existing snapshot would briefly invalidate its checksum file.
                MemberFolder.replace(file, state::write);
            }
            info = new FileInfo(file, RaftMetadata.writeChecksum(file.toFile()));
            monitor.resolved(ClusterCode.CLUSTER_SNAPSHOT_FAILED);
        } catch (IOException failure) {
            monitor.reportProblem(ClusterCode.CLUSTER_SNAPSHOT_FAILED.with(file.getParent(), failure));
            throw failure;
        }
        bytesUntilSnapshot.set(Math.max(UNSAVED_BYTES, Files.size(file)));
        savedCalls = state.countCalls(last.getIndex());
        SingleFileSnapshotInfo _ = storage.updateLatestSnapshot(new SingleFileSnapshotInfo(info, last));
        return RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        boolean leads = transaction.getServerRole() == RaftPeerRole.LEADER;
        byte[] command = entry.getStateMachineLogEntry().getLogData().toByteArray();
        Answer answer = state.apply(entry.getIndex(), Command.read(command), leads);
        bytesUntilSnapshot.addAndGet(-command.length);
        boolean _ = updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        advance();
        return CompletableFuture.completedFuture(Message.valueOf(UnsafeByteOperations.unsafeWrap(answer.bytes())));
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftProtos.RaftConfigurationProto members) {
        membersEntry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build();
        roster = Roster.of(
                index,
                ProtoUtils.toRaftPeers(members.getPeersList()),
                ProtoUtils.toRaftPeers(members.getOldPeersList()));
        if (members.getOldPeersCount() == 0) {
            state.admit(members.getPeersList().stream()
                    .map(each -> Peer.name(each.getId().toStringUtf8()))
                    .toList());
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        advance();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (leader.equals(member.getPeerId())) {
            awaitTruncations();
        }
        monitor.elected(Peer.name(leader.toString()));
    }

    /**
     * Delays the start of a new leader until its pending log truncations are done, because a leader counts its own
     * flush index towards the majority. Ratis 3.3.0 keeps a follower with pending writes from starting an election, but
     * only until the follower receives a vote request.
     */
    private void awaitTruncations() {
        while (truncations.needWriter()) {
            if (logFailure != null
                    || Thread.currentThread().isInterrupted()
                    || getServer().join().getLifeCycleState().isClosingOrClosed()) {
                throw new IllegalStateException("This member cannot lead, because its Raft log was not truncated");
            }
            LockSupport.parkNanos(TRUNCATION_POLL_NANOS);
        }
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        return truncations.queued(index);
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        truncations.beforeFsync();
        return CompletableFuture.completedFuture(null);
    }

    /** As {@link Truncations#affect}. */
    boolean awaitsTruncation(long index) {
        return truncations.affect(index);
    }

    /**
     * Records that the log cannot be written. After such a failure, Ratis rejects all later entries but keeps running.
     */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        if (logFailure == null) {
            logFailure = RequestException.rootOf(cause).toString();
        }
    }

    /** Returns why the log could not be written, or null. */
    @Nullable
    String logFailure() {
        return logFailure;
    }

    private void advance() {
        synchronized (progress) {
            applied = getLastAppliedTermIndex();
            progress.notifyAll();
        }
    }

    /** Returns the membership according to the applied entries. */
    Roster roster() {
        return roster;
    }

    /** Returns the last applied entry. */
    public TermIndex applied() {
        return applied;
    }

    /** Returns the index of the latest snapshot; -1 if there is none. */
    public long snapshotIndex() {
        SnapshotInfo latest = getLatestSnapshot();
        return latest == null ? -1 : latest.getIndex();
    }

    /** As {@link ReplicatedState#place}. */
    public long place() {
        return state.place(applied.getIndex());
    }

    /**
     * Waits a limited time until a later entry is applied. An interrupt ends the wait, and the thread stays
     * interrupted.
     */
    public void awaitAfter(TermIndex entry, long nanos) {
        synchronized (progress) {
            try {
                if (applied.equals(entry)) {
                    TimeUnit.NANOSECONDS.timedWait(progress, nanos);
                }
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Makes a snapshot due, because the state no longer follows from the last snapshot and the log. */
    public void saveSoon() {
        bytesUntilSnapshot.set(0);
    }

    public boolean isSaveDue() {
        return bytesUntilSnapshot.get() <= 0 || state.countCalls(applied.getIndex()) - savedCalls >= snapshotEvery;
    }
}
