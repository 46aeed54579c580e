package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreCorruptException;
import java.nio.ByteBuffer;

/** The file of a {@link Pack}, as a sequence of <i>items</i>, each of which has one or more records. Thread-safe. */
record PackFile(DirectAccess access, Snapshot snapshot) {
    /** A block or other item, and the offset after it. */
    record Item(int type, ByteBuffer data, long next) {}

    Item read(long offset) {
        return read((at, reader) -> access.readSnapshot(snapshot, at, reader), offset);
    }

    /** Reads the item at an offset, joining its leading {@link Pack#PART} records with its last record. */
    static Item read(DirectAccess.Records records, long offset) {
        PackBytes bytes = new PackBytes();
        int[] lastType = {Pack.PART};
        long next = offset;
        while (lastType[0] == Pack.PART) {
            // Ends the loop if no record is read.
            lastType[0] = 0;
            next = records.read(next, (number, type, data) -> {
                lastType[0] = type;
                bytes.reserve(data.remaining()).put(data);
            });
        }
        return new Item(lastType[0], bytes.take(), next);
    }

    /** Returns the offset of the first intact record from an offset on; -1 if there is none. */
    long findRecord(long from) {
        return access.findRecord(snapshot, from);
    }

    StoreCorruptException damaged(long offset, String text) {
        return new StoreCorruptException(
                access.toString(), Flaw.damaged(Snapshot.file(snapshot.number()), offset, text));
    }
}
