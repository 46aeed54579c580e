package dev.reknit.cluster.internal.protocol;

import java.util.Collection;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Who the members are, by an entry of the log.
 *
 * @param ids of the members, and during a change of those before, as one text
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

    /** The index alone does not tell: each new leader names the same members again, and Ratis may miss that. */
    public boolean replaces(Roster other) {
        return index > other.index && !ids.equals(other.ids);
    }
}
