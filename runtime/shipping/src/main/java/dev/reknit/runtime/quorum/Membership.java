package dev.reknit.runtime.quorum;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The voting members of a quorum. A member is an address (its place) plus an incarnation: a random ID that the store at
 * that address received when it was empty. Only decided memberships are ever sent, so any receiver may adopt a newer
 * one.
 *
 * @param quorum the ID that distinguishes this quorum from others
 * @param epoch incremented by each change
 * @param members the incarnation of each member, by place
 * @param former the previous members while the membership is joint and needs their majority too; otherwise empty
 */
record Membership(long quorum, long epoch, SortedMap<String, Long> members, SortedMap<String, Long> former) {
    /** The membership of a store that belongs to no quorum. */
    static final Membership NONE = new Membership(0, 0, new TreeMap<>(), new TreeMap<>());

    /**
     * Returns the initial membership. It is deterministic, so that processes which concurrently create a quorum from
     * the same stores agree.
     */
    static Membership first(SortedMap<String, Long> members) {
        long quorum = members.values().stream().reduce(0L, Long::sum);
        return new Membership(quorum, 1, members, new TreeMap<>());
    }

    /** Returns the joint membership that leads from these members to the given ones. */
    Membership towards(SortedMap<String, Long> next) {
        return new Membership(quorum, epoch + 1, next, members);
    }

    /** Returns the membership that follows this joint one, without the former members. */
    Membership settled() {
        return new Membership(quorum, epoch + 1, members, new TreeMap<>());
    }

    boolean exists() {
        return epoch > 0;
    }

    boolean isJoint() {
        return !former.isEmpty();
    }

    boolean has(long incarnation) {
        return members.containsValue(incarnation) || former.containsValue(incarnation);
    }

    Set<String> places() {
        Set<String> places = new LinkedHashSet<>(members.keySet());
        places.addAll(former.keySet());
        return places;
    }

    /** Whether these incarnations form a majority; in a joint membership, of both the old and the new members. */
    boolean isMajority(Set<Long> votes) {
        return isMajority(members, votes) && (!isJoint() || isMajority(former, votes));
    }

    private static boolean isMajority(Map<String, Long> all, Set<Long> votes) {
        int count = 0;
        for (Long each : all.values()) {
            count += votes.contains(each) ? 1 : 0;
        }
        return count > all.size() / 2;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(quorum);
        out.writeLong(epoch);
        writeNumbers(members, out);
        writeNumbers(former, out);
    }

    static Membership read(DataInputStream in) throws IOException {
        return new Membership(in.readLong(), in.readLong(), readNumbers(in), readNumbers(in));
    }

    static void writeNumbers(SortedMap<String, Long> numbers, DataOutputStream out) throws IOException {
        out.writeInt(numbers.size());
        for (Map.Entry<String, Long> each : numbers.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeLong(each.getValue());
        }
    }

    static SortedMap<String, Long> readNumbers(DataInputStream in) throws IOException {
        SortedMap<String, Long> numbers = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            numbers.put(in.readUTF(), in.readLong());
        }
        return numbers;
    }
}
