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
 * Who counts. A member is a place together with its incarnation, a number that the store there drew when it was empty.
 * Only memberships that were decided are ever sent, so whoever sees a later one may take it.
 *
 * @param quorum tells this quorum from others
 * @param epoch rises with each change
 * @param members their incarnations by their places
 * @param former the members before, as long as a majority of these is needed as well; otherwise empty
 */
record Membership(long quorum, long epoch, SortedMap<String, Long> members, SortedMap<String, Long> former) {
    /** That of a store which is in no quorum. */
    static final Membership NONE = new Membership(0, 0, new TreeMap<>(), new TreeMap<>());

    /** The same for all who found a quorum of the same stores at the same time. */
    static Membership first(SortedMap<String, Long> members) {
        long quorum = members.values().stream().reduce(0L, Long::sum);
        return new Membership(quorum, 1, members, new TreeMap<>());
    }

    Membership towards(SortedMap<String, Long> next) {
        return new Membership(quorum, epoch + 1, next, members);
    }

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

    /** Whether the votes of some incarnations decide. */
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
