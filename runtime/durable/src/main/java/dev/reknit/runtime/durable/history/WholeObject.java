package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.ObjectCompaction;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.Store;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The newest state of an object, detached from its store: one full checkpoint, followed by the commands that only the
 * application can replay. Works on the bytes alone, and loads no class of the application.
 */
public final class WholeObject {
    private static final JournaledMethods NO_METHODS = JournaledMethods.of(MethodHandles.lookup());

    private final PastState state;
    private final Identity identity;
    private final EncodedRecords records = new EncodedRecords();
    private final boolean hasCommands;
    private final boolean mayHaveMessages;

    WholeObject(PastState state) {
        this.state = state;
        this.identity = state.object().identity();
        this.hasCommands = state.hasCommands();
        CheckpointHeader header = state.header();
        GraphMerge merge = new GraphMerge();
        if (header != null) {
            state.values(merge::record);
            merge.keep(header.root()); // Keeps what is reachable from the durable object.
            if (hasCommands) {
                merge.keepAll(); // Their arguments may name objects that are unreachable in the checkpoint.
            }
            merge.write(records);
        }
        this.mayHaveMessages = hasCommands || ObjectCompaction.hasMessages(merge);
    }

    public Identity identity() {
        return identity;
    }

    /** Returns false if the object is known to have no outbox with a pending message. */
    public boolean mayHaveMessages() {
        return mayHaveMessages;
    }

    /** Appends the object to the journal of a store that lacks it, and returns the position of the last record. */
    public long appendTo(Store store) {
        Journal journal = new Journal(store, new LogIndex(), identity.name(), identity.key(), NO_METHODS);
        long number = journal.declared(); // Appends a declaration, whose position is the object's id.
        long last = number;
        CheckpointHeader old = state.header();
        if (old != null) {
            CheckpointHeader header = new CheckpointHeader(
                    identity,
                    number,
                    old.hash(),
                    old.root(),
                    /* base= */ 0,
                    /* clean= */ false,
                    /* failures= */ 0,
                    /* runMillis= */ 0);
            List<Integer> types = new ArrayList<>(List.of(CheckpointHeader.TYPE));
            List<byte[]> data = new ArrayList<>(
                    List.of(CheckpointStamp.now(/* isCopy= */ false).behind(header)));
            records.forEach((type, bytes) -> {
                types.add(type);
                data.add(bytes);
            });
            last = journal.checkpoint(types, data, /* ofTransaction= */ false);
        }
        return hasCommands ? Math.max(last, ObjectImport.appendCalls(store, journal, number, state)) : last;
    }

    /** Passes the bytes that define this object to a consumer. They do not depend on the store that has the object. */
    public void describe(Consumer<ByteBuffer> to) {
        CheckpointHeader old = state.header();
        to.accept(ByteBuffer.wrap(new CheckpointHeader(
                        identity,
                        /* number= */ 0,
                        old == null ? 0 : old.hash(),
                        old == null ? 0 : old.root(),
                        /* base= */ 0,
                        /* clean= */ false,
                        /* failures= */ 0,
                        /* runMillis= */ 0)
                .bytes()));
        records.forEach((type, bytes) -> to.accept(ByteBuffer.wrap(bytes)));
        Map<Long, ByteBuffer> calls = new LinkedHashMap<>();
        state.calls((position, type, data) -> {
            if (JournalRecord.read(position, type, data) instanceof JournalRecord.Abort abort) {
                calls.remove(abort.target());
            } else if (RecordType.isCall(type)) {
                calls.put(position, data.position(Long.BYTES)); // Skips the object's number in the journal.
            }
        });
        calls.values().forEach(to);
    }
}
