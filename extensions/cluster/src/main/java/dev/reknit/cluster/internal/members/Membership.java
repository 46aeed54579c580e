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
import dev.reknit.cluster.internal.rpc.PeerService;
import dev.reknit.cluster.internal.rpc.Request;
import dev.reknit.cluster.internal.rpc.RequestException;
import dev.reknit.cluster.internal.state.ReplicatedState;
import dev.reknit.runtime.store.MemberStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the membership and the leader. Any member can request a change, and the leader decides. Without an operator,
 * the leader admits only listeners, configured voters that have never been members, and voters with the name and
 * address of an unreachable voter. As a result, two processes with the same name do not displace each other, and a
 * removed voter cannot rejoin by itself. Thread-safe.
 */
public final class Membership {
    /** The time limit of a membership change, during which a new member receives all objects. */
    private static final Duration CHANGE = Duration.ofMinutes(10);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Reports reports;
    private final FormerStore former;
    private final ProtocolNegotiation protocol;
    private final NonVotingMembers nonVotingMembers;

    public Membership(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Reports reports,
            FormerStore former,
            ProtocolNegotiation protocol,
            NonVotingMembers nonVotingMembers) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.reports = reports;
        this.former = former;
        this.protocol = protocol;
        this.nonVotingMembers = nonVotingMembers;
    }

    public void answer(PeerService service) {
        service.on(Request.ADMIT, from -> admit(Peer.read(from), from.readBoolean()));
        service.on(Request.LISTEN, from -> admitListener(Peer.read(from)));
        service.on(Request.REMOVE, from -> removeVoter(from.readUTF()));
        service.on(Request.LEAD, from -> handOver(from.readUTF()));
    }

    // ---- operations on any member; each may throw RequestException

    /** Sends the leader a single request to admit this member. */
    void apply(Peer leader) {
        Peer self = node.self();
        var _ = Futures.join(
                self.isListener()
                        ? connections.ask(leader, Request.LISTEN, self::write, CHANGE)
                        : connections.ask(leader, Request.ADMIT, admission(self, false), CHANGE));
    }

    public void add(Peer peer) {
        askLeader(Request.ADMIT, admission(peer, true));
        long deadline = System.nanoTime() + settings.answerTimeout().toNanos();
        while (!reports.of(peer).votes() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(RETRY_NANOS); // The promoted member is the last to learn of its promotion.
        }
    }

    public void remove(String name) {
        askLeader(Request.REMOVE, to -> to.writeUTF(name));
    }

    public void lead(String name) {
        askLeader(Request.LEAD, to -> to.writeUTF(name));
    }

    private static Wire.Writer admission(Peer peer, boolean byOperator) {
        return to -> {
            peer.write(to);
            to.writeBoolean(byOperator);
        };
    }

    private void askLeader(Request request, Wire.Writer content) {
        long deadline = System.nanoTime() + settings.timeout().toNanos();
        while (true) {
            try {
                Peer leader = node.leader();
                if (leader == null) {
                    throw RequestException.retryable(
                            "member " + settings.self() + " has no leader. Use a member that reaches a majority");
                }
                var _ = Futures.join(connections.ask(leader, request, content, CHANGE));
                return;
            } catch (RequestException no) {
                if (no.isFinal()
                        || deadline - System.nanoTime() < 0
                        || Thread.currentThread().isInterrupted()) {
                    throw no;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Returns the member that answers at a peer's address, and throws if it is not the expected peer. */
    Peer checkAddress(Peer peer) {
        Report there = reports.of(peer.anyFolder());
        if (!there.answers()) {
            throw RequestException.retryable(
                    peer + " is unreachable (" + there.problem() + "). Start it, and check its address");
        } else if (!peer.equals(peer.anyFolder()) && !there.peer().id().equals(peer.id())) {
            throw nameTaken(peer);
        } else if (there.generation() != Report.NO_GENERATION && there.generation() != node.generation()) {
            throw RequestException.rejected("member " + peer + " is rejected: " + Messages.FORMER_MEMBER);
        }
        return new Peer(there.peer().id(), peer.address());
    }

    private RequestException nameTaken(Peer by) {
        return RequestException.rejected("another process runs as member " + by + ". Give each its own reknit.store."
                + settings.name() + ".member");
    }

    // ---- operations on the leader

    private synchronized byte[] admit(Peer applicant, boolean byOperator) throws IOException {
        node.checkLeads();
        Peer peer = checkAddress(applicant);
        List<Peer> before = node.peers();
        if (before.contains(peer)) {
            return Wire.NOTHING;
        } else if (peer.isListener()) {
            throw RequestException.rejected(
                    peer + " is a listener. To give it a vote, restart it with role = voter and itself in members");
        }
        Peer namesake = find(peer.name());
        if (namesake != null && namesake.id().equals(peer.id())) {
            throw RequestException.rejected(
                    "it is already a member as " + namesake + ". To move it, start it with an empty folder");
        } else if (namesake != null && reports.of(namesake).answers()) {
            throw nameTaken(namesake);
        }
        boolean expected = namesake != null
                ? namesake.address().equals(peer.address())
                : peer.address().equals(settings.members().get(peer.name()))
                        && !state.admitted().contains(peer.name());
        if (!expected && !byOperator) {
            throw RequestException.rejected("it is not one of the members " + before
                    + ". Add it through one of them: reknit cluster PID add " + peer);
        }
        protocol.checkSupportedBy(reports.of(peer));
        if (!state.hasCalls() && state.protocol() < Protocol.NEWEST) {
            protocol.negotiate(reports.all()); // A new cluster upgrades before its first call.
        }
        if (before.size() == 1 && !state.hasCalls()) {
            former.importAll(command -> Futures.join(node.append(command.encoded())));
        }
        List<Peer> after = new ArrayList<>(before);
        after.remove(namesake);
        after.add(peer);
        nonVotingMembers.evictUnreachable();
        node.changeMembers(before, after);
        return Wire.NOTHING;
    }

    private synchronized byte[] admitListener(Peer applicant) throws IOException {
        node.checkLeads();
        if (!state.isFormed(settings) || state.protocol() < Protocol.REMOVAL) {
            throw RequestException.retryable(
                    "listeners can join once all voting members have joined, with a Reknit that supports them");
        }
        Peer peer = checkAddress(applicant);
        protocol.checkSupportedBy(reports.of(peer));
        nonVotingMembers.evictUnreachable();
        Optional<Peer> namesake = Stream.concat(node.peers().stream(), node.listeners().stream())
                .filter(each -> each.name().equals(peer.name()))
                .findFirst();
        if (namesake.isEmpty()) {
            nonVotingMembers.admit(peer);
        } else if (!namesake.get().equals(peer)) {
            throw nameTaken(namesake.get());
        }
        return Wire.NOTHING;
    }

    public synchronized void evictListeners() throws IOException {
        nonVotingMembers.evictSilent();
    }

    private synchronized byte[] removeVoter(String name) throws IOException {
        node.checkLeads();
        if (find(name) == null && state.admitted().contains(name)) {
            return Wire.NOTHING;
        }
        List<Peer> before = node.peers();
        List<Peer> after = new ArrayList<>(before);
        after.remove(named(name));
        if (!reports.haveMajority(after)) {
            throw RequestException.rejected("without " + name + ", no majority of " + after
                    + " would be running. Start the others first, or remove the unreachable ones");
        } else if (name.equals(settings.self())) {
            resign();
            throw RequestException.retryable("member " + name + " is the leader, and no other member has taken over");
        }
        node.changeMembers(before, after);
        return Wire.NOTHING;
    }

    private byte[] handOver(String name) throws IOException {
        node.checkLeads();
        Peer next = named(name);
        if (!reports.of(next).votes()) {
            throw RequestException.rejected("member " + next + " is not available. Start it, or choose another");
        } else if (!name.equals(settings.self())) {
            node.handOver(next);
            throw RequestException.retryable("member " + name + " is not the leader yet");
        }
        return Wire.NOTHING;
    }

    /** Transfers the leadership if possible, so that the other members need not wait for an election timeout. */
    public void resign() {
        if (!node.leads()) {
            return;
        }
        try {
            Optional<Report> next = reports.of(node.peers()).stream()
                    .filter(each -> each.role() == MemberStatus.Role.FOLLOWER)
                    .max(Comparator.comparing(Report::applied));
            if (next.isPresent()) {
                node.handOver(next.get().peer());
            }
        } catch (IOException | RequestException away) {
            // The transfer has failed, so the other members will elect a leader.
        }
    }

    private @Nullable Peer find(String name) {
        return node.peers().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private Peer named(String name) {
        Peer peer = find(name);
        if (peer == null) {
            throw RequestException.rejected("there is no voting member " + name + "; allowed: "
                    + node.peers().stream().map(Peer::name).sorted().collect(Collectors.joining(", ")));
        }
        return peer;
    }
}
