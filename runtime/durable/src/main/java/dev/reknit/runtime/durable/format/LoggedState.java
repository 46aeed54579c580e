package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.LoggedPart;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A state or a change of one object in the journal: the object's section of a commit record, or a checkpoint. Here a
 * <i>part</i> is one of the journal records into which a checkpoint is split.
 *
 * @param position the position of the commit, or of the checkpoint's last part
 * @param base the position of the state that the change applies to; 0 for a whole state
 * @param root the number of the durable object among the encoded objects
 * @param hash the hash of the calls that the object has logged as commands
 * @param records passes the encoded objects to a receiver, each record in an array of its own
 */
public record LoggedState(
        long position, long object, long base, long root, long hash, Consumer<EncodedRecords.Taker> records) {
    /** Returns the changes that a section itself contains. They are valid as long as the commit's buffer is. */
    public static LoggedState of(long position, CommitRecord.Section section) {
        return new LoggedState(
                position,
                section.object(),
                section.base(),
                section.root(),
                section.hash(),
                to -> section.forEach((type, bytes, length) -> to.take(type, bytes)));
    }

    /** Returns whether the records have the object and everything that it refers to. Reads all records. */
    public boolean isSelfContained() {
        try {
            GraphMerge graph = new GraphMerge();
            records.accept(graph::record);
            graph.keep(root); // Follows all references, and throws if an object is missing.
            return true;
        } catch (StateReadException incomplete) {
            return false;
        }
    }

    /** Joins the parts of the checkpoints of one object. Not thread-safe. */
    public static final class Parts {
        private List<Chunked> records = new ArrayList<>(0);

        /** A record of the checkpoint, which may span several parts. */
        private record Chunked(int type, List<byte[]> chunks) {
            byte[] bytes() {
                if (chunks.size() == 1) {
                    return chunks.get(0);
                }
                ByteArrayOutputStream all = new ByteArrayOutputStream();
                chunks.forEach(all::writeBytes);
                return all.toByteArray();
            }
        }

        /**
         * Adds the next part. Returns the checkpoint that the part completes; null if more parts follow, or the start
         * of the checkpoint was pruned.
         */
        public @Nullable LoggedState add(JournalRecord.CheckpointPart record) {
            LoggedPart part = record.part();
            if (part.isFirst()) {
                records.clear();
            } else if (records.isEmpty()) {
                return null;
            }
            if (!part.goesOn()) { // The part begins a record, rather than continuing the previous one.
                records.add(new Chunked(part.type(), new ArrayList<>(1)));
            }
            records.getLast().chunks.add(record.bytes());
            if (!part.isLast()) {
                return null;
            }
            CheckpointHeader header =
                    CheckpointHeader.read(ByteBuffer.wrap(records.get(0).bytes()));
            List<Chunked> body = records.subList(1, records.size());
            records = new ArrayList<>(0);
            return new LoggedState(
                    record.position(),
                    part.object(),
                    header.base(),
                    header.root(),
                    header.hash(),
                    to -> body.forEach(each -> to.take(each.type, each.bytes())));
        }
    }
}
