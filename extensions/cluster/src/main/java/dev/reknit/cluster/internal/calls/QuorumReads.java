package dev.reknit.cluster.internal.calls;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.LogEnd;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Roster;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Finds the log entry that a read has to wait for, so that the read sees every call that returned before it began.
 *
 * <p>A call returns when a majority of the members have it in their logs. Any later majority includes one of those
 * members, so the longest log of that majority ends at or after the call. Nothing depends on the leader or on clocks.
 * This is the quorum read of Charapko, Ailijiang and Demirbas, <i>Linearizable Quorum Reads in Paxos</i>, HotStorage
 * 2019.
 *
 * <p>The linearizable reads of Ratis 3.3.0 are not sufficient: a leader that has confirmed its leadership once does not
 * confirm it again until another entry is committed, so a deposed leader answers with stale state.
 *
 * <p>Waiting reads share one poll, but a read never joins a poll that started before the read began. Thread-safe.
 */
final class QuorumReads {
    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;

    /** The running poll; null if there is none. */
    private @Nullable CompletableFuture<TermIndex> asked;

    /** The poll for the reads that have arrived since the running one started. */
    private @Nullable CompletableFuture<TermIndex> next;

    QuorumReads(ClusterSettings settings, Node node, Connections connections) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
    }

    /**
     * Returns a future of a log entry that is at or after the entry of every call that has returned so far. The future
     * fails if no majority answers.
     */
    CompletableFuture<TermIndex> end() {
        CompletableFuture<TermIndex> mine;
        synchronized (this) {
            if (asked != null) {
                next = next == null ? new CompletableFuture<>() : next;
                return next;
            }
            mine = new CompletableFuture<>();
            asked = mine;
        }
        ask(mine);
        return mine;
    }

    private void ask(CompletableFuture<TermIndex> answer) {
        RaftServer.Division member = node.member();
        if (member == null || member.getRaftConf().getAllPeers().isEmpty()) {
            answer.completeExceptionally(RequestException.retryable("this member is not admitted"));
        } else {
            new Poll(answer, member.getRaftConf()).ask();
        }
        var _ = answer.whenComplete((end, failure) -> startNext());
    }

    private void startNext() {
        CompletableFuture<TermIndex> waiting;
        synchronized (this) {
            waiting = next;
            asked = waiting;
            next = null;
        }
        if (waiting != null) {
            ask(waiting);
        }
    }

    /** One request to all voting members. */
    private final class Poll {
        private final CompletableFuture<TermIndex> answer;
        private final RaftConfiguration members;
        private final Map<RaftPeerId, TermIndex> ends = new HashMap<>();
        private final Set<RaftPeerId> failed = new HashSet<>();

        Poll(CompletableFuture<TermIndex> answer, RaftConfiguration members) {
            this.answer = answer;
            this.members = members;
        }

        void ask() {
            for (RaftPeer each : members.getAllPeers()) {
                var _ = connections
                        .ask(Peer.of(each), Request.END, to -> {}, settings.answerTimeout())
                        .thenApply(bytes -> Wire.read(bytes, LogEnd::read))
                        .whenComplete((end, failure) -> answered(each.getId(), end));
            }
        }

        /**
         * Records the answer of one member. An answer with a newer membership counts as a failure, because this member
         * has to learn that membership first.
         */
        private synchronized void answered(RaftPeerId from, @Nullable LogEnd end) {
            boolean outdated = end != null && end.members().replaces(Roster.of(members));
            if (end == null || outdated) {
                failed.add(from);
            } else {
                ends.put(from, end.last());
            }
            if (isMajority(ends::containsKey)) {
                answer.complete(Collections.max(ends.values()));
            } else if (outdated || !isMajority(each -> !failed.contains(each))) {
                answer.completeExceptionally(RequestException.retryable("no majority responded"));
            }
        }

        private boolean isMajority(Predicate<RaftPeerId> counts) {
            return Stream.of(members.getCurrentPeers(), members.getPreviousPeers())
                    .allMatch(peers -> peers.isEmpty()
                            || peers.stream()
                                            .map(RaftPeer::getId)
                                            .filter(counts)
                                            .count()
                                    > peers.size() / 2);
        }
    }
}
