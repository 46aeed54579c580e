package dev.reknit.cluster.internal.protocol;

import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/** Encodes and decodes the values in log entries, snapshots and messages. */
public final class Wire {
    public static final byte[] NOTHING = {};

    private Wire() {}

    /** Writes a message. */
    @FunctionalInterface
    public interface Writer {
        void write(DataOutputStream to) throws IOException;
    }

    /** Reads a message. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInputStream from) throws IOException;
    }

    public static byte[] bytes(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try {
            writer.write(new DataOutputStream(bytes));
            return bytes.toByteArray();
        } catch (IOException tooLong) {
            throw new UncheckedIOException(tooLong);
        }
    }

    public static <T> T read(byte[] bytes, Reader<T> reader) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException cutOff) {
            throw new UncheckedIOException(cutOff);
        }
    }

    public static void write(Member object, DataOutput to) throws IOException {
        to.writeUTF(object.name());
        String key = object.key();
        to.writeBoolean(key != null);
        if (key != null) {
            to.writeUTF(key);
        }
    }

    public static void write(UUID id, DataOutput to) throws IOException {
        to.writeLong(id.getMostSignificantBits());
        to.writeLong(id.getLeastSignificantBits());
    }

    public static void write(byte[] bytes, DataOutput to) throws IOException {
        to.writeInt(bytes.length);
        to.write(bytes);
    }

    public static void write(ReplicatedStore.Saved saved, DataOutput to) throws IOException {
        write(saved.state(), to);
        to.writeLong(saved.index());
        to.writeInt(saved.later().size());
        for (ReplicatedStore.TimedCall each : saved.later()) {
            to.writeLong(each.index());
            to.writeLong(each.millis());
            write(each.call(), to);
        }
    }

    public static void writeLongs(Collection<Long> values, DataOutput to) throws IOException {
        to.writeInt(values.size());
        for (long each : values) {
            to.writeLong(each);
        }
    }

    public static List<Long> readLongs(DataInput from) throws IOException {
        List<Long> values = new ArrayList<>();
        for (int left = from.readInt(); left > 0; left--) {
            values.add(from.readLong());
        }
        return values;
    }

    public static Member readObject(DataInput from) throws IOException {
        String name = from.readUTF();
        return new Member(name, from.readBoolean() ? from.readUTF() : null);
    }

    public static UUID readId(DataInput from) throws IOException {
        return new UUID(from.readLong(), from.readLong());
    }

    /** Reads the rest of a message. */
    public static byte[] readRest(DataInputStream from) throws IOException {
        byte[] bytes = new byte[from.available()];
        from.readFully(bytes);
        return bytes;
    }

    public static byte[] readBytes(DataInput from) throws IOException {
        byte[] bytes = new byte[from.readInt()];
        from.readFully(bytes);
        return bytes;
    }

    /** Reads a saved object. {@code indexed} is false for snapshots of the first version, which have no indexes. */
    public static ReplicatedStore.Saved readSaved(DataInput from, boolean indexed) throws IOException {
        byte[] state = readBytes(from);
        long index = indexed ? from.readLong() : 0;
        List<ReplicatedStore.TimedCall> later = new ArrayList<>();
        for (int left = from.readInt(); left > 0; left--) {
            later.add(new ReplicatedStore.TimedCall(indexed ? from.readLong() : 0, from.readLong(), readBytes(from)));
        }
        return new ReplicatedStore.Saved(state, index, later);
    }
}
