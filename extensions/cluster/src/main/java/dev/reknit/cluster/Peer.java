package dev.reknit.cluster;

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
record Peer(String id, String address) {
    static final String SEPARATOR = "~";

    /** Ends the id of a non-voting member, so that no id ever changes its role. */
    static final String LISTENER = SEPARATOR + "listener";

    static Peer of(RaftPeer peer) {
        return new Peer(peer.getId().toString(), peer.getAddress());
    }

    static Peer read(DataInput from) throws IOException {
        return new Peer(from.readUTF(), from.readUTF());
    }

    static String name(String id) {
        int end = id.indexOf(SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    String name() {
        return name(id);
    }

    /** Whoever has its name and address now. */
    Peer anyFolder() {
        return new Peer(name(), address);
    }

    boolean isListener() {
        return id.endsWith(LISTENER);
    }

    String host() {
        return address.substring(0, address.lastIndexOf(':'));
    }

    RaftPeer forRatis() {
        return RaftPeer.newBuilder()
                .setId(id)
                .setAddress(address)
                .setStartupRole(isListener() ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    void write(DataOutput to) throws IOException {
        to.writeUTF(id);
        to.writeUTF(address);
    }

    @Override
    public String toString() {
        return name() + "=" + address;
    }
}
