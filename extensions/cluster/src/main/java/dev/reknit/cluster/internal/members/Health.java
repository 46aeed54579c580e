package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.raft.RatisStateMachine;
import dev.reknit.cluster.internal.state.Decisions;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether this member applies log entries (health), and whether it has caught up with the leader (readiness).
 * Queries use the last poll of the members and never wait. One thread updates this object; any thread may query it.
 */
public final class Health {
    private final ClusterSettings settings;
    private final Duration tolerance;
    private final Node node;
    private final ReplicatedState state;
    private final Monitor monitor;
    private volatile Progress progress;

    /** The place (log position) of a call that hangs while this member executes it to propose its outcome. */
    private volatile long hangingCall = Decisions.NONE;

    /** The state machine that {@link #progress} describes. A restarted server has a new one. */
    private volatile @Nullable RatisStateMachine sampled;

    public Health(ClusterSettings settings, Node node, ReplicatedState state, Monitor monitor) {
        this.tolerance = settings.timeout();
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.monitor = monitor;
        this.progress = new Progress(tolerance);
    }

    /** Samples this member's progress. Runs {@code resign} if this member is the leader and its disk hangs. */
    public void update(List<Report> all, Runnable resign) throws IOException {
        RatisStateMachine machine = node.machine();
        if (sampled != machine || node.member() == null) {
            progress = new Progress(tolerance);
            sampled = machine;
        }
        long furthest = all.stream().mapToLong(Report::applied).max().orElse(-1);
        boolean led = all.stream().anyMatch(each -> each.role() == MemberStatus.Role.LEADER);
        boolean wasStalled = progress.isStalled();
        // A leader commits nothing before its own fsync, and its heartbeats prevent an election meanwhile.
        boolean blocksCommits = node.leads() && node.waitsForDisk();
        // After it has resigned, it has applied all committed entries until its successor commits one.
        boolean stillHangs = wasStalled && node.waitsForDisk();
        long applied = machine.applied().getIndex();
        progress.sample(
                applied,
                blocksCommits || stillHangs ? applied + 1 : Math.max(furthest, node.committed()),
                led ? furthest : Progress.UNKNOWN,
                System.nanoTime());
        hangingCall = state.instances().hangingCall(tolerance.toNanos());
        if (hangingCall != Decisions.NONE) {
            monitor.reportProblem(ClusterCode.CLUSTER_MEMBER_STALLED.with(hangingCall - 1));
            return;
        } else if (!progress.isStalled()) {
            monitor.resolved(ClusterCode.CLUSTER_MEMBER_STALLED);
            return;
        }
        // Probe the disk, because Ratis does not report a failure to store a vote or a snapshot from the leader. Skip
        // the probe if the disk may be hanging, since the probe would hang too.
        String diskFailure = wasStalled || node.waitsForDisk() ? null : node.probeDisk();
        if (diskFailure != null) {
            node.suspend(diskFailure);
            return;
        }
        monitor.reportProblem(ClusterCode.CLUSTER_MEMBER_STALLED.with(machine.place()));
        if (blocksCommits) {
            resign.run();
        }
    }

    public boolean isHealthy() {
        return hasQuorum() && fault().isEmpty();
    }

    /**
     * Returns whether this member is in service and has the leader's entries. A stopped object does not count: it
     * usually stops on all members, and they still serve the others.
     */
    public boolean isReady() {
        return hasQuorum() && serverFault().isEmpty() && sampled == node.machine() && progress.isCaughtUp();
    }

    /** Returns why this member is unhealthy or not ready; empty if it is healthy and ready. */
    public String problem() {
        String fault = fault();
        if (!fault.isEmpty()) {
            return fault;
        } else if (!hasQuorum()) {
            return "it has no leader or no quorum. " + monitor.advice();
        }
        return isReady() ? "" : "it is catching up with the leader";
    }

    /** Returns what is wrong with this member itself; empty if nothing is. */
    String fault() {
        String fault = serverFault();
        return fault.isEmpty()
                ? state.problems(tolerance.toNanos()).stream().findFirst().orElse("")
                : fault;
    }

    private String serverFault() {
        String storage = node.storageFailure();
        if (storage != null) {
            return monitor.cannotWrite(storage);
        } else if (node.member() == null) {
            String reason = monitor.outOfServiceReason();
            return reason.isEmpty() ? "it has not joined the cluster" : reason;
        }
        long hanging = hangingCall;
        if (hanging != Decisions.NONE) {
            return "the call of entry " + hanging + " has not returned for more than " + tolerance.toMillis()
                    + " ms. If it never does, restart all members with skipEntries = " + hanging;
        }
        return progress.isStalled()
                ? "it has applied no entry after " + node.machine().place() + " for more than " + tolerance.toMillis()
                        + " ms. Check its disk and network, and look for a journaled method that does not return"
                : "";
    }

    private boolean hasQuorum() {
        return monitor.hasQuorum() && state.isFormed(settings) && node.leader() != null;
    }
}
