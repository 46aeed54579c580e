package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.monitor.Monitor;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.raft.Node;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Admits and evicts non-voting members (listeners) on the leader. Listeners do not affect the quorum, so neither action
 * needs an operator. An evicted listener that is still running requests admission again.
 *
 * <p>Ratis 3.3.0 treats a listener as catching up for as long as the leader that admitted it stays leader. Any later
 * admission therefore waits for that listener, and a failed admission stops replication to it. For this reason, each
 * admission first evicts the listeners that are unreachable or to which the leader no longer replicates.
 * {@link Membership} serializes all calls.
 */
public final class NonVotingMembers {
    private static final int SILENT_ELECTION_TIMEOUTS = 3;

    private final ClusterSettings settings;
    private final Node node;
    private final Reports reports;
    private final Monitor monitor;

    public NonVotingMembers(ClusterSettings settings, Node node, Reports reports, Monitor monitor) {
        this.settings = settings;
        this.node = node;
        this.reports = reports;
        this.monitor = monitor;
    }

    /** Adds a listener, and returns when it has caught up. */
    void admit(Peer listener) throws IOException {
        List<Peer> before = node.listeners();
        List<Peer> after = new ArrayList<>(before);
        after.add(listener);
        node.reconnect(listener); // After a partition, Ratis still has the connections from before the eviction.
        node.changeListeners(before, after);
        monitor.inform(ClusterCode.CLUSTER_LISTENER_JOINED, listener);
    }

    void evictUnreachable() throws IOException {
        evict(Duration.ZERO);
    }

    void evictSilent() throws IOException {
        evict(settings.electionTimeout().multipliedBy(SILENT_ELECTION_TIMEOUTS));
    }

    private void evict(Duration minSilence) throws IOException {
        List<Peer> before = node.listeners();
        if (before.isEmpty() || !node.leads()) {
            return;
        }
        Map<Peer, Duration> silences = node.silences();
        List<Peer> after = new ArrayList<>(before);
        after.retainAll(silences.keySet());
        silences.entrySet()
                .removeIf(each -> !each.getKey().isListener() || each.getValue().compareTo(minSilence) < 0);
        reports.of(silences.keySet()).stream()
                .filter(each -> !each.answers() || each.stopped())
                .forEach(each -> after.remove(each.peer()));
        if (after.size() < before.size()) {
            node.changeListeners(before, after);
            before.stream()
                    .filter(each -> !after.contains(each))
                    .forEach(each -> monitor.inform(ClusterCode.CLUSTER_LISTENER_LEFT, each));
        }
    }
}
