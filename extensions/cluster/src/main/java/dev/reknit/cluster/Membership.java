package dev.reknit.cluster;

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
import org.jspecify.annotations.Nullable;

/**
 * Changes who is a member and who leads. Any member asks; the leader decides. Without an operator it admits only who is in its list and never was a member, and who has name and
 * address of a member that is gone. So two programs with one name do not push each other out, and one that was removed stays out. Safe for use by several threads.
 */
final class Membership {
    /** A new member gets all objects meanwhile. */
    private static final Duration CHANGE = Duration.ofMinutes(10);

    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClusterSettings settings;
    private final Node node;
    private final ReplicatedState state;
    private final Connections connections;
    private final Reports reports;
    private final FormerStore former;
    private final Protocol protocol;

    Membership(
            ClusterSettings settings,
            Node node,
            ReplicatedState state,
            Connections connections,
            Reports reports,
            FormerStore former,
            Protocol protocol) {
        this.settings = settings;
        this.node = node;
        this.state = state;
        this.connections = connections;
        this.reports = reports;
        this.former = former;
        this.protocol = protocol;
    }

    void answer(Reception reception) {
        reception.on(Question.ADMIT, from -> admit(Peer.read(from), from.readBoolean()));
        reception.on(Question.REMOVE, from -> takeOut(from.readUTF()));
        reception.on(Question.LEAD, from -> handOver(from.readUTF()));
    }

    // ---- any member; each throws Unanswered

    /** Asks a leader once to admit this member. */
    void apply(Peer leader) {
        var unused = Connections.await(connections.ask(leader, Question.ADMIT, admission(node.self(), false), CHANGE));
    }

    void add(Peer peer) {
        askLeader(Question.ADMIT, admission(peer, true));
        long deadline = System.nanoTime() + settings.answerTimeout().toNanos();
        while (!reports.of(peer).votes() && deadline - System.nanoTime() > 0) {
            LockSupport.parkNanos(AGAIN_NANOS); // It learns of it last.
        }
    }

    void remove(String name) {
        askLeader(Question.REMOVE, to -> to.writeUTF(name));
    }

    void lead(String name) {
        askLeader(Question.LEAD, to -> to.writeUTF(name));
    }

    private static Wire.Writer admission(Peer peer, boolean byOperator) {
        return to -> {
            peer.write(to);
            to.writeBoolean(byOperator);
        };
    }

    private void askLeader(Question question, Wire.Writer content) {
        long deadline = System.nanoTime() + settings.patience().toNanos();
        while (true) {
            try {
                Peer leader = node.leader();
                if (leader == null) {
                    throw Unanswered.notNow("member " + settings.self()
                            + " knows no leader. Ask one that is admitted and reaches a majority");
                }
                var unused = Connections.await(connections.ask(leader, question, content, CHANGE));
                return;
            } catch (Unanswered no) {
                if (no.isFinal()
                        || deadline - System.nanoTime() < 0
                        || Thread.currentThread().isInterrupted()) {
                    throw no;
                }
                LockSupport.parkNanos(AGAIN_NANOS);
            }
        }
    }

    /** Who answers at the address of a member, which has to be itself. */
    Peer checkAddress(Peer peer) {
        Report there = reports.of(peer.anyFolder());
        if (!there.answers()) {
            throw Unanswered.notNow(
                    peer + " does not answer (" + there.problem() + "). Start it, with itself in its list of members");
        } else if (!peer.equals(peer.anyFolder()) && !there.peer().id().equals(peer.id())) {
            throw nameTaken(peer);
        }
        return new Peer(there.peer().id(), peer.address());
    }

    private Unanswered nameTaken(Peer by) {
        return Unanswered.refused("another program runs as member " + by + ". Give each its own reknit.store."
                + settings.name() + ".member");
    }

    // ---- the leader

    private synchronized byte[] admit(Peer applicant, boolean byOperator) throws IOException {
        node.checkLeads();
        Peer peer = checkAddress(applicant);
        List<Peer> before = node.peers();
        if (before.contains(peer)) {
            return Wire.NOTHING;
        }
        Peer namesake = find(peer.name());
        if (namesake != null && namesake.id().equals(peer.id())) {
            throw Unanswered.refused("it is a member as " + namesake + ". To move it, start it with an empty folder");
        } else if (namesake != null && reports.of(namesake).answers()) {
            throw nameTaken(namesake);
        }
        boolean expected = namesake != null
                ? namesake.address().equals(peer.address())
                : peer.address().equals(settings.members().get(peer.name()))
                        && !state.admitted().contains(peer.name());
        if (!expected && !byOperator) {
            throw Unanswered.refused("it is not one of the members " + before
                    + ". Admit it, through one of them: reknit cluster PID add " + peer);
        }
        protocol.checkSupportedBy(reports.of(peer));
        if (!state.hasCalls() && state.protocol() < Protocol.NEWEST) {
            protocol.negotiate(reports.all()); // A new cluster upgrades before its first call.
        }
        if (before.size() == 1 && !state.hasCalls()) {
            former.bringIn(command -> Connections.await(node.append(command.encoded())));
        }
        List<Peer> after = new ArrayList<>(before);
        after.remove(namesake);
        after.add(peer);
        node.changeMembers(before, after);
        return Wire.NOTHING;
    }

    private synchronized byte[] takeOut(String name) throws IOException {
        node.checkLeads();
        if (find(name) == null && state.admitted().contains(name)) {
            return Wire.NOTHING;
        }
        List<Peer> before = node.peers();
        List<Peer> after = new ArrayList<>(before);
        after.remove(named(name));
        if (!reports.haveMajority(after)) {
            throw Unanswered.refused("without " + name + ", no majority of " + after
                    + " would run. Start the others first, or remove those that are gone");
        } else if (name.equals(settings.self())) {
            resign();
            throw Unanswered.notNow("member " + name + " leads, and no other has taken over");
        }
        node.changeMembers(before, after);
        return Wire.NOTHING;
    }

    private byte[] handOver(String name) throws IOException {
        node.checkLeads();
        Peer next = named(name);
        if (!reports.of(next).votes()) {
            throw Unanswered.refused("member " + next + " does not answer. Start it, or name another");
        } else if (!name.equals(settings.self())) {
            node.handOver(next);
            throw Unanswered.notNow("member " + name + " does not lead yet");
        }
        return Wire.NOTHING;
    }

    /** Has another member lead, if this one does and another one can; so nobody has to find out that this one is gone. */
    void resign() {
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
        } catch (IOException | Unanswered away) {
            // The others elect one.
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
            throw Unanswered.refused("there is no member " + name + "; allowed: "
                    + node.peers().stream().map(Peer::name).sorted().collect(Collectors.joining(", ")));
        }
        return peer;
    }
}
