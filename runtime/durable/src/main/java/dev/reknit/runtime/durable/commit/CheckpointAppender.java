package dev.reknit.runtime.durable.commit;

import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.journal.ObjectLog;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Appends a checkpoint to the journal instead of a file, split into as many records as its size requires. */
public final class CheckpointAppender {
    private CheckpointAppender() {}

    /**
     * Appends a checkpoint, and returns the position of its last record.
     *
     * @param ofTransaction whether the checkpoint takes effect only if a transaction commits; the record of that
     *     transaction then holds the timestamp
     */
    public static long append(ObjectContext object, EncodedCheckpoint checkpoint, boolean ofTransaction) {
        assert object.isLocked();
        return append(object, checkpoint, ofTransaction ? null : CheckpointStamp.now(/* isCopy= */ false));
    }

    /** Appends a copy of a checkpoint that is about to be written to a file, and returns the position for that file. */
    public static long appendCopy(ObjectContext object, EncodedCheckpoint checkpoint) {
        return append(object, checkpoint, CheckpointStamp.now(/* isCopy= */ true));
    }

    private static long append(ObjectContext object, EncodedCheckpoint checkpoint, @Nullable CheckpointStamp stamp) {
        ObjectLog journal = object.log();
        CheckpointHeader header = new CheckpointHeader(
                object.identity(),
                journal.declared(), // The object's id in the journal; appends a declaration if necessary.
                journal.hash(),
                checkpoint.root(),
                checkpoint.base(),
                /* clean= */ false,
                object.store().failureHistory().failures(),
                object.store().failureHistory().millis());
        List<Integer> types = new ArrayList<>(List.of(CheckpointHeader.TYPE));
        List<byte[]> records = new ArrayList<>(List.of(stamp == null ? header.bytes() : stamp.behind(header)));
        checkpoint.records().forEach((type, bytes) -> {
            types.add(type);
            records.add(bytes);
        });
        return journal.checkpoint(types, records, /* ofTransaction= */ stamp == null);
    }
}
