package dev.reknit.runtime.durable.pack;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads the values in the index of a {@link Pack}, with one record in the heap at a time. A value may span records. A
 * <i>place</i> in the index is the offset of a record and a position in its data. Not thread-safe.
 */
final class IndexInput {
    private final PackFile file;
    private final PackBytes bytes = new PackBytes();
    private ByteBuffer data = PackEntry.EMPTY;
    private long record;
    private long nextRecord;
    private int type;
    private boolean hasLongRecord;

    /** The last name that was read. Adjacent identities mostly share it. */
    private String name = "";

    IndexInput(PackFile file, long record, int position) {
        this.file = file;
        load(record);
        data.position(position);
    }

    private void load(long offset) {
        type = 0; // Stays so if the record is the end marker of the file.
        nextRecord = file.access().readSnapshot(file.snapshot(), offset, (number, recordType, contents) -> {
            type = recordType;
            bytes.reserve(contents.remaining()).put(contents);
        });
        if (type != Pack.PART && type != Pack.INDEX) {
            throw file.damaged(offset, "this is no part of its index");
        }
        record = offset;
        data = bytes.take();
        hasLongRecord |= data.remaining() == PackWriter.RECORD_BYTES;
    }

    boolean hasRemaining() {
        while (!data.hasRemaining() && type == Pack.PART) {
            load(nextRecord);
        }
        return data.hasRemaining();
    }

    long record() {
        return record;
    }

    int position() {
        return data.position();
    }

    /** Returns whether a record had the greatest length, as in the large indexes of earlier releases. */
    boolean hasLongRecord() {
        return hasLongRecord;
    }

    long number() {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = remaining().get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    long word() {
        return data.remaining() >= Long.BYTES
                ? data.getLong()
                : ByteBuffer.wrap(take(Long.BYTES)).getLong();
    }

    Identity identity() {
        boolean hasKey = number() != 0;
        String read = text();
        name = read.equals(name) ? name : read.intern();
        return new Identity(name, hasKey ? text() : null);
    }

    private String text() {
        return new String(take(Math.toIntExact(number())), StandardCharsets.UTF_8);
    }

    private byte[] take(int length) {
        byte[] taken = new byte[length];
        for (int at = 0; at < length; ) {
            int part = Math.min(length - at, remaining().remaining());
            data.get(taken, at, part);
            at += part;
        }
        return taken;
    }

    private ByteBuffer remaining() {
        if (!hasRemaining()) {
            throw file.damaged(record, "its index ends within a value");
        }
        return data;
    }
}
