package dev.reknit.cluster.internal.protocol;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * How far the log of one member goes, with entries that are not certain yet.
 *
 * @param last its last entry. If that is lost with its leader, one of a later term comes after all that were certain
 * @param members who they are, as far as this one knows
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
