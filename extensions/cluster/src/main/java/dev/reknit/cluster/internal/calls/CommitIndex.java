package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Committed;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Request;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The leader's commit index, as far as this follower knows it. It arrives with every answer of the leader, or on
 * request, so no caller or reader waits for a heartbeat. Waiting threads share one request. Thread-safe.
 */
final class CommitIndex {
    /** Committing takes the lock of the log, which a network thread must not wait for. */
    private static final Executor WORKERS = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "reknit-cluster-commits");
        thread.setDaemon(true);
        return thread;
    });

    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;
    private volatile Committed known = Committed.NONE;

    /** The leaders that have yet to answer a request. */
    private final Set<Peer> asked = ConcurrentHashMap.newKeySet();

    CommitIndex(ClusterSettings settings, Node node, Connections connections) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
    }

    synchronized void learn(Committed reported) {
        known = known.orLater(reported);
    }

    /** Commits up to the known index. If that leaves no entry to apply, asks the leader without waiting for it. */
    void catchUp() {
        long applied = node.machine().applied().getIndex();
        node.commit(known);
        Peer leader = node.leader();
        if (leader != null && node.committed() <= applied && !node.leads() && asked.add(leader)) {
            ask(leader);
        }
    }

    private void ask(Peer leader) {
        var _ = connections
                .ask(leader, Request.COMMITTED, to -> {}, settings.answerTimeout())
                .whenCompleteAsync(
                        (reply, failure) -> {
                            asked.remove(leader);
                            if (failure == null) {
                                learn(Wire.read(reply, Committed::read));
                                node.commit(known);
                            }
                        },
                        WORKERS);
    }
}
