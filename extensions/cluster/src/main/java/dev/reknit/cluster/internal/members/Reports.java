package dev.reknit.cluster.internal.members;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.protocol.Protocol;
import dev.reknit.cluster.internal.protocol.Report;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.cluster.internal.raft.Node;
import dev.reknit.cluster.internal.rpc.Connections;
import dev.reknit.cluster.internal.rpc.Futures;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.MemberStatus.Role;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Builds this member's {@link Report}, and polls those of the others. Thread-safe. */
public final class Reports {
    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Health health;
    private final boolean hasFormerStore;

    public Reports(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Health health,
            boolean hasFormerStore) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.health = health;
        this.hasFormerStore = hasFormerStore;
    }

    public Report own() {
        RaftServer.Division division = node.division();
        RaftConfiguration members = division == null ? null : division.getRaftConf();
        return new Report(
                node.self(),
                role(),
                division == null ? 0 : division.getInfo().getCurrentTerm(),
                node.machine().applied().getIndex(),
                members == null ? -1 : members.getLogEntryIndex(),
                hasFormerStore,
                settings.members().toString(),
                health.fault(),
                members == null
                        ? List.of()
                        : members.getAllPeers().stream().map(Peer::of).toList(),
                state.batched(),
                Protocol.NEWEST,
                node.generation(),
                node.hasStopped(),
                node.listeners());
    }

    private Role role() {
        if (node.member() == null) {
            return Role.WAITING;
        } else if (node.leads()) {
            return Role.LEADER;
        } else if (settings.isListener()) {
            return Role.LISTENER;
        }
        return node.leader() == null ? Role.CANDIDATE : Role.FOLLOWER;
    }

    /**
     * Returns the reports of this member, the voters, and the configured members that were never admitted, sorted by
     * name.
     */
    public List<Report> all() {
        Map<String, Peer> byName = new TreeMap<>();
        for (String each : settings.members().keySet()) {
            if (node.member() == null || !state.admitted().contains(each)) {
                byName.put(each, settings.peer(each));
            }
        }
        node.peers().forEach(each -> byName.put(each.name(), each.anyFolder()));
        byName.put(settings.self(), node.self());
        return withoutFormerMembers(of(byName.values()));
    }

    /** Replaces the reports of members of an earlier cluster generation, so that these members count as unreachable. */
    private List<Report> withoutFormerMembers(List<Report> all) {
        long newest = all.stream().mapToLong(Report::generation).max().orElse(Report.NO_GENERATION);
        return all.stream()
                .map(each -> each.generation() == newest
                                || each.generation() == Report.NO_GENERATION
                                || each.peer().equals(node.self())
                        ? each
                        : Report.unreachable(each.peer(), Messages.FORMER_MEMBER))
                .toList();
    }

    /** Adds the reports of the other non-voting members to those of {@link #all}. Sorted by name. */
    public List<Report> withListeners(List<Report> all) {
        List<Peer> others = node.listeners().stream()
                .filter(each -> !each.equals(node.self()))
                .toList();
        return Stream.concat(all.stream(), of(others).stream())
                .sorted(Comparator.comparing(each -> each.peer().name()))
                .toList();
    }

    List<Report> of(Collection<Peer> peers) {
        List<CompletableFuture<Report>> asked = peers.stream().map(this::ask).toList();
        return asked.stream().map(Futures::join).toList();
    }

    Report of(Peer peer) {
        return Futures.join(ask(peer));
    }

    /**
     * Returns the members that have former stores, if those stores differ. A cluster can start from only one former
     * store.
     */
    List<String> conflictingStores(List<Report> all) {
        List<Peer> owners =
                all.stream().filter(Report::hasFormerStore).map(Report::peer).toList();
        return owners.size() > 1
                        && owners.stream().map(this::formerStore).distinct().count() > 1
                ? owners.stream().map(Peer::name).toList()
                : List.of();
    }

    private long formerStore(Peer owner) {
        byte[] answer = Futures.join(connections.ask(owner, Request.FORMER, to -> {}, settings.answerTimeout()));
        return ByteBuffer.wrap(answer).getLong();
    }

    /** Returns whether a majority of the given members is running and can vote. */
    boolean haveMajority(Collection<Peer> peers) {
        return of(peers).stream().filter(Report::votes).count() > peers.size() / 2;
    }

    private CompletableFuture<Report> ask(Peer peer) {
        return connections
                .ask(peer, Request.REPORT, to -> {}, settings.answerTimeout())
                .thenApply(bytes -> Wire.read(bytes, Report::read))
                .exceptionally(failure -> {
                    RequestException none = RequestException.of(failure);
                    return Report.unreachable(
                            peer,
                            none.why()
                                    + (none.isDisconnected()
                                            ? "; if it is running, check that both use the same secret or trust each other's certificate"
                                            : ""));
                });
    }
}
