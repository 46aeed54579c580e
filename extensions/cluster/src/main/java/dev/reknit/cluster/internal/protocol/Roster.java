package dev.reknit.cluster.internal.protocol;

import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * The membership according to one log entry.
 *
 * @param ids the ids of the members as one string; during a membership change, also the ids of the previous members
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
     * Returns whether this is a later, different membership. A later index alone is not enough, because each new leader
     * appends the current membership again, and Ratis may miss that entry.
     */
    public boolean replaces(Roster other) {
        return index > other.index && !ids.equals(other.ids);
    }
}
