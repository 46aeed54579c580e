package dev.reknit.cluster.internal.protocol;

import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The membership according to one log entry.
 *
 * @param ids of the members, and during a change also of the previous ones, as one string
 */
public record Roster(long index, String ids) {
    public static Roster of(RaftConfiguration members) {
        return of(members.getLogEntryIndex(), members.getCurrentPeers(), members.getPreviousPeers());
    }

    public static Roster of(long index, Collection<RaftPeer> now, Collection<RaftPeer> before) {
        return new Roster(index, ids(now) + ids(before));
    }

    private static String ids(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(each -> each.getId().toString())
                .sorted()
                .toList()
                .toString();
    }

    /**
     * Returns whether this is a later, different membership. Each new leader repeats the current one, and Ratis may
     * miss that entry.
     */
    public boolean replaces(Roster other) {
        return index > other.index && !ids.equals(other.ids);
    }
}
