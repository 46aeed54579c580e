package dev.reknit.runtime.quorum;

import dev.reknit.runtime.store.Checksummed;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A member's metadata. It lists the cell of each register, so that a lost register is not mistaken for a new one.
 *
 * @param incarnation 0 for a store that is empty
 */
record MemberMetadata(long incarnation, Membership membership, SortedMap<String, Long> cells) {
    static final MemberMetadata EMPTY = new MemberMetadata(0, Membership.NONE, new TreeMap<>());

    MemberMetadata with(String name, long cell) {
        SortedMap<String, Long> more = new TreeMap<>(cells);
        more.put(name, cell);
        return new MemberMetadata(incarnation, membership, more);
    }

    byte[] bytes() {
        return Checksummed.write(out -> {
            out.writeLong(incarnation);
            membership.write(out);
            Membership.writeNumbers(cells, out);
        });
    }

    static MemberMetadata of(byte[] bytes) throws IOException {
        DataInputStream in = Checksummed.read(bytes, "its list of registers");
        return new MemberMetadata(in.readLong(), Membership.read(in), Membership.readNumbers(in));
    }
}
