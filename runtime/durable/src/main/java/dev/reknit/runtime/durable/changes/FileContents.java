package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a checkpoint file for the {@link UnsavedState}, and notes which {@linkplain dev.reknit.runtime.durable parts}
 * of the file the journal lacks. The caller holds the object's lock.
 */
final class FileContents {
    private final UnsavedState state;
    private final ObjectTable table;
    private final PendingChanges pending;
    private final PendingVerifications verifications;

    FileContents(UnsavedState state, PendingVerifications verifications) {
        this.state = state;
        this.table = state.table();
        this.pending = state.pending();
        this.verifications = verifications;
    }

    /** Implements {@link CheckpointView#encodeFile}. {@code foreign} is null outside of shared stores. */
    void encode(
            EncodedCheckpoint file,
            Object self,
            @Nullable ChangedParts changes,
            long base,
            boolean inJournal,
            @Nullable ForeignChanges foreign) {
        long lastLogged = table.last();
        GraphEncoding encoding = file.encoding();
        long root = encoding.root(self);
        if (changes != null) {
            changes.writeTo(encoding, /* keepsOrder= */ true);
        }
        if (foreign != null) {
            foreign.fileEncoded(encoding);
        }
        encoding.finish();
        file.finished(root, base);
        boolean isFull = changes == null;
        if (isFull) {
            state.volume().stateBytes(file.records().bytes());
        }
        pending.saved(encoding.written());
        verifications.setFile(encoding.verifier(file.records().objects())); // To be verified later.
        table.fingerprintNew(); // Takes the first fingerprints of new parts.
        // The file may never become durable, so the next record must have whatever the journal lacks of it.
        if (inJournal) {
            addNumberedAfter(lastLogged, encoding.written());
        } else if (isFull) {
            pending.allInFile();
        } else {
            pending.onlyInFile().add(encoding.written());
        }
    }

    /** Marks the parts that another thread added between the record and the file as changes for the next record. */
    private void addNumberedAfter(long lastLogged, List<Object> encoded) {
        if (table.last() > lastLogged) {
            encoded.stream()
                    .filter(each -> table.isNumberedAfter(each, lastLogged))
                    .forEach(pending.changed()::changed);
        }
    }
}
