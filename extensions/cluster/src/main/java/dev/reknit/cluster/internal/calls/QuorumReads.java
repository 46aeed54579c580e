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
 * Finds the entry of the log that a read has to wait for, so that it sees every call that has returned before.
 *
 * <p>A call returns when a majority of the members has it in their logs. So of any majority that is asked later, one at least has it, and the highest end of their logs is not before
 * it. A state that has all entries up to there has the call. Nothing depends on who leads, or on clocks. This is the quorum read of Charapko, Ailijiang and Demirbas,
 * <i>Linearizable Quorum Reads in Paxos</i>, HotStorage 2019.
 *
 * <p>The linearizable reads of Ratis 3.3.0 do not do: a leader that has asked the others once does not ask them again until another entry is certain, so one that was
 * deposed meanwhile answers with an old state.
 *
 * <p>All reads that wait are served by one request, but by none that was asked before they began. Safe for use by several threads.
 */
final class QuorumReads {
    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;

    /** What is under way; null if nothing is. */
    private @Nullable CompletableFuture<TermIndex> asked;

    /** For those who have come since that began. */
    private @Nullable CompletableFuture<TermIndex> next;

    QuorumReads(ClusterSettings settings, Node node, Connections connections) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
    }

    /** An entry that is not before any call that has returned by now. Fails if no majority answers. */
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
            answer.completeExceptionally(RequestException.notNow("this member is not admitted"));
        } else {
            new Poll(answer, member.getRaftConf()).ask();
        }
        var unused = answer.whenComplete((end, failure) -> goOn());
    }

    private void goOn() {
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

    /** One request to all. */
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
                var unused = connections
                        .ask(Peer.of(each), Request.END, to -> {}, settings.answerTimeout())
                        .thenApply(bytes -> Wire.read(bytes, LogEnd::read))
                        .whenComplete((end, failure) -> answered(each.getId(), end));
            }
        }

        /** Who knows of other members than this one does is not counted: this one has to learn of them first, and ask again. */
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
                answer.completeExceptionally(RequestException.notNow("no majority responded"));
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
