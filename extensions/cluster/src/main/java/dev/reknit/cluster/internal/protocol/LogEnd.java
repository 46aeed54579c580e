package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The end of one member's log, including uncommitted entries.
 *
 * @param last the last entry of the log. If this entry is lost together with its leader, an entry of a later term
 *     follows all committed entries
 * @param members the membership, as far as that member knows
 */
public record LogEnd(TermIndex last, Roster members) {
    public static LogEnd read(DataInput from) throws IOException {
        return new LogEnd(
                TermIndex.valueOf(from.readLong(), from.readLong()), new Roster(from.readLong(), from.readUTF()));
    }

    public void write(DataOutput to) throws IOException {
        to.writeLong(last.getTerm());
        to.writeLong(last.getIndex());
        to.writeLong(members.index());
        to.writeUTF(members.ids());
    }
}
