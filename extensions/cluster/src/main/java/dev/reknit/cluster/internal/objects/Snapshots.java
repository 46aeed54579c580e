package dev.reknit.cluster.internal.objects;

import dev.reknit.cluster.internal.calls.Calls;
import dev.reknit.cluster.internal.calls.Reads;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.raft.LogFiles;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.state.ReplicatedState;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.SnapshotInfo;

/** Decides when this member writes a snapshot, and purges the log behind it. Thread-safe. */
public final class Snapshots {
    /**
     * The number of log bytes that are kept before a snapshot, for members that lag. If the snapshot is larger, its
     * size is used instead.
     */
    private static final long RETAINED_BYTES = 16 << 20;

    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Compaction compaction;
    private final Calls calls;
    private final Reads reads;
    private volatile long purgedFor;

    public Snapshots(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Compaction compaction,
            Calls calls,
            Reads reads) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.compaction = compaction;
        this.calls = calls;
        this.reads = reads;
    }

    /** Writes a snapshot if one is due. Otherwise compacts small objects, to limit the number of calls in memory. */
    public void maintain() throws IOException {
        if (node.machine().isSaveDue() || state.isSnapshotDue()) {
            write();
        } else {
            compaction.compactSmall();
            purgeBehindLatest(); // The latest snapshot may have been written at the last shutdown, without a purge.
        }
    }

    /** Writes a snapshot of all applied entries. */
    public void write() throws IOException {
        compaction.compactAll();
        state.instances().awaitBacklogs(BRIEF_NANOS);
        if (index() == node.machine().applied().getIndex() && (node.machine().isSaveDue() || state.isSnapshotDue())) {
            // Append an empty entry, because Ratis writes only one snapshot per index.
            reads.await(calls.append(Command.nothing(), "A snapshot"), "A snapshot");
        }
        node.save();
        purgeBehindLatest();
    }

    private void purgeBehindLatest() {
        SnapshotInfo written = node.machine().getLatestSnapshot();
        if (written != null && written.getIndex() != purgedFor) {
            long bytes = Math.max(RETAINED_BYTES, written.getFiles().get(0).getFileSize());
            long index = written.getIndex();
            purge(Math.max(
                    index - settings.snapshotEvery(), LogFiles.of(settings).excessBefore(index, bytes)));
            purgedFor = index;
        }
    }

    /** Returns the index of the latest snapshot; -1 if there is none. */
    long index() {
        return node.machine().snapshotIndex();
    }

    /**
     * Deletes the closed segments that end at or before an entry, as far as the latest snapshot covers them. Purges run
     * one at a time, since Ratis reports a second purge as done while the first is still deleting.
     */
    synchronized void purge(long upTo) {
        RaftServer.Division member = node.member();
        SnapshotInfo latest = member == null ? null : member.getStateMachine().getLatestSnapshot();
        if (member != null && latest != null) {
            var _ = Futures.join(member.getRaftLog()
                    .purge(Math.min(upTo, latest.getIndex()))
                    .copy()
                    .orTimeout(settings.timeout().toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    /**
     * Catches up and compacts for the last snapshot, so that the next version of the application replays no call. The
     * time is limited, since the other members may be gone.
     */
    public void prepareShutdown() {
        RaftServer.Division member = node.member();
        if (member == null) {
            return;
        }
        CompletableFuture<?> prepared = CompletableFuture.runAsync(
                () -> {
                    long end = member.getRaftLog().getNextIndex() - 1;
                    compaction.compactAll();
                    if (reads.has(end)) {
                        compaction.compactAll();
                    }
                },
                task -> {
                    Thread thread = new Thread(task, "reknit-cluster-shutdown");
                    thread.setDaemon(true);
                    thread.start();
                });
        Futures.await(prepared, BRIEF_NANOS);
    }
}
