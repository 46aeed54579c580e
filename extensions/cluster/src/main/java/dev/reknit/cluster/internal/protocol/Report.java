package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.store.MemberStatus.Role;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The status that a member reports to the other members.
 *
 * @param applied the last entry that the member has applied
 * @param peersIndex the index of the entry that lists the {@code peers}
 * @param hasFormerStore whether the member has a store from before it was replicated
 * @param configured the member's configured list of members
 * @param problem the member's current problem; empty if there is none
 * @param peers the voting members, as far as the member knows; empty if the member is new
 * @param batched the value of {@code ReplicatedState.batched}
 * @param protocol the newest {@link Protocol} version that the member supports
 * @param generation distinguishes a recovered cluster from its predecessors: the time at which the cluster was founded
 *     from existing data, otherwise 0. {@link #NO_GENERATION} for a member without a log
 * @param stopped whether the member's server is stopped, in which case empty {@code peers} do not mean that the member
 *     is new
 * @param listeners the non-voting members, as far as the member knows
 */
public record Report(
        Peer peer,
        Role role,
        long term,
        long applied,
        long peersIndex,
        boolean hasFormerStore,
        String configured,
        String problem,
        List<Peer> peers,
        long batched,
        int protocol,
        long generation,
        boolean stopped,
        List<Peer> listeners) {
    public static final long NO_GENERATION = -1;

    private static final int MAX_TEXT = 2_000;

    public static Report unreachable(Peer peer, String why) {
        return new Report(
                peer,
                Role.UNREACHABLE,
                -1,
                -1,
                -1,
                false,
                "",
                why,
                List.of(),
                0,
                Protocol.INITIAL,
                NO_GENERATION,
                false,
                List.of());
    }

    /** @throws UnsupportedOperationException if the report ends early, as those of the first releases do */
    public static Report read(DataInputStream from) throws IOException {
        List<Peer> peers = readPeers(from);
        try {
            return new Report(
                    Peer.read(from),
                    Role.valueOf(from.readUTF()),
                    from.readLong(),
                    from.readLong(),
                    from.readLong(),
                    from.readBoolean(),
                    from.readUTF(),
                    from.readUTF(),
                    peers,
                    from.readLong(),
                    from.readInt(),
                    from.readLong(),
                    from.readBoolean(),
                    readPeers(from));
        } catch (EOFException shorter) {
            throw new UnsupportedOperationException(Messages.TOO_OLD);
        }
    }

    private static List<Peer> readPeers(DataInputStream from) throws IOException {
        List<Peer> peers = new ArrayList<>();
        for (int left = from.readInt(); left > 0; left--) {
            peers.add(Peer.read(from));
        }
        return peers;
    }

    public void write(DataOutput to) throws IOException {
        writePeers(peers, to);
        peer.write(to);
        to.writeUTF(role.name());
        to.writeLong(term);
        to.writeLong(applied);
        to.writeLong(peersIndex);
        to.writeBoolean(hasFormerStore);
        to.writeUTF(configured);
        to.writeUTF(problem.substring(0, Math.min(problem.length(), MAX_TEXT)));
        to.writeLong(batched);
        to.writeInt(protocol);
        to.writeLong(generation);
        to.writeBoolean(stopped);
        writePeers(listeners, to);
    }

    private static void writePeers(List<Peer> peers, DataOutput to) throws IOException {
        to.writeInt(peers.size());
        for (Peer each : peers) {
            each.write(to);
        }
    }

    /** As {@code ReplicatedState.place}. */
    public long place() {
        return applied + batched;
    }

    public boolean answers() {
        return role != Role.UNREACHABLE;
    }

    public boolean isInService() {
        return answers() && role != Role.WAITING;
    }

    public boolean votes() {
        return isInService() && role != Role.LISTENER;
    }

    /** Returns whether its membership includes a peer. */
    public boolean knows(Peer other) {
        return (other.isListener() ? listeners : peers)
                .stream().anyMatch(each -> each.id().equals(other.id()));
    }
}
