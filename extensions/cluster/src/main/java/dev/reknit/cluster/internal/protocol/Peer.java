package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;

/**
 * A member's identity and address.
 *
 * @param id the name, a tilde and a random id of its folder; the name alone matches any folder
 * @param address {@code HOST:PORT}
 */
public record Peer(String id, String address) {
    public static final String SEPARATOR = "~";

    /** The suffix of the id of a non-voting member. It ensures that an id never changes its role. */
    public static final String LISTENER = SEPARATOR + "listener";

    public static Peer of(RaftPeer peer) {
        return new Peer(peer.getId().toString(), peer.getAddress());
    }

    public static Peer read(DataInput from) throws IOException {
        return new Peer(from.readUTF(), from.readUTF());
    }

    public static String name(String id) {
        int end = id.indexOf(SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    public String name() {
        return name(id);
    }

    /** Returns the peer that matches any folder with this name and address. */
    public Peer anyFolder() {
        return new Peer(name(), address);
    }

    public boolean isListener() {
        return id.endsWith(LISTENER);
    }

    public String host() {
        return address.substring(0, address.lastIndexOf(':'));
    }

    public RaftPeer forRatis() {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address)
                .setStartupRole(isListener() ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    public void write(DataOutput to) throws IOException {
        to.writeUTF(id);
        to.writeUTF(address);
    }

    @Override
    public String toString() {
        return name() + "=" + address;
    }
}
