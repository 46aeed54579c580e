package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import java.util.List;
import java.util.stream.Stream;

/**
 * Negotiates the protocol version. Each member announces the newest one it supports in its {@link Report}. Once all
 * support {@link Protocol#NEWEST}, the leader appends a {@link Command.Upgrade}. The version is part of the replicated state, so
 * it never falls back when a member restarts or is unreachable. Thread-safe.
 */
public final class ProtocolNegotiation {
    private final Node node;
    private final ReplicatedState state;
    private final Monitor monitor;

    public ProtocolNegotiation(Node node, ReplicatedState state, Monitor monitor) {
        this.node = node;
        this.state = state;
        this.monitor = monitor;
    }

    /** Appends the upgrade if this member leads and all reports allow it. Does not wait for the commit. */
    public void negotiate(List<Report> all) {
        if (!node.leads() || state.protocol() >= Protocol.NEWEST) {
            return;
        }
        // The members may have changed since the reports were requested.
        List<String> behind = Stream.concat(node.peers().stream(), all.stream().map(Report::peer))
                .map(Peer::name)
                .distinct()
                .filter(name -> all.stream()
                        .noneMatch(each -> each.peer().name().equals(name) && each.protocol() >= Protocol.NEWEST))
                .sorted()
                .toList();
        if (behind.isEmpty()) {
            var _ = node.append(new Command.Upgrade(Protocol.NEWEST).encoded());
        } else if (state.hasCalls()) {
            monitor.reportProblem(ClusterCode.CLUSTER_UPGRADE_PENDING.with(behind));
        }
    }

    /** Throws {@link RequestException} if an applicant could not read the log. */
    void checkSupportedBy(Report applicant) {
        if (applicant.answers() && applicant.protocol() < state.protocol()) {
            throw RequestException.rejected(
                    "member " + applicant.peer() + " supports protocol version " + applicant.protocol()
                            + ", but the cluster uses version " + state.protocol() + ". Update Reknit on that member");
        }
    }
}
