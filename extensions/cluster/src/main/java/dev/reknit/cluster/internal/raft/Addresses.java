package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.cluster.internal.rpc.Connections;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reconnects to members whose name resolves to a new address. Ratis would keep using the old one: for 30 seconds if it
 * refuses connections, and until TCP gives up if it drops packets. The moved member could then reach the others and
 * serve reads, but would receive no entries. Not thread-safe.
 */
public final class Addresses {
    private final ClusterSettings settings;
    private final Node node;
    private final Connections connections;
    private final Map<Peer, Set<InetAddress>> resolved = new HashMap<>();

    public Addresses(ClusterSettings settings, Node node, Connections connections) {
        this.settings = settings;
        this.node = node;
        this.connections = connections;
    }

    public void refresh() {
        List<Peer> peers = new ArrayList<>(node.peers());
        peers.addAll(node.listeners());
        peers.remove(node.self());
        if (resolved.keySet().retainAll(peers)) {
            Set<String> used = new HashSet<>(settings.members().values());
            peers.forEach(each -> used.add(each.address()));
            connections.retain(used);
        }
        peers.stream().filter(this::hasMoved).forEach(node::reconnect);
    }

    private boolean hasMoved(Peer peer) {
        try {
            Set<InetAddress> current = Set.copyOf(List.of(InetAddress.getAllByName(peer.host())));
            Set<InetAddress> previous = resolved.put(peer, current);
            return previous != null && !previous.equals(current);
        } catch (UnknownHostException unresolved) {
            resolved.putIfAbsent(peer, Set.of()); // An outage of DNS must not end working connections.
            return false;
        }
    }
}
