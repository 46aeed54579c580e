package dev.reknit.benchmarks.store;

import com.esotericsoftware.kryo.io.Output;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.write.CallEncoding;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.fory.memory.MemoryBuffer;

/**
 * Encodes the arguments of one call. Implemented by each contender; libraries are given the arguments as one object.
 */
public interface Encoder {
    /** The encoder of one contender. */
    static Encoder of(String by) {
        return switch (by) {
            case "ByHand" -> new ByHand();
            case "Reknit" -> new Reknit();
            case "Kryo" -> new Kryo();
            case "Fory" -> new Fory();
            case "JavaSerialization" -> new JavaSerialization();
            default -> throw new IllegalArgumentException(by);
        };
    }

    /** Encodes a call, overwriting the previous one, and returns the number of bytes. */
    int encode(long id, String receiver, long grams, int state);

    /** A hand-written encoding with a checksum: the best that woven code could do. */
    final class ByHand implements Encoder {
        private static final int CAPACITY = 1 << 10;

        private final ByteBuffer buffer = ByteBuffer.allocateDirect(CAPACITY);
        private final CRC32C checksum = new CRC32C();

        @Override
        public int encode(long id, String receiver, long grams, int state) {
            ByteBuffer to = buffer.clear().putLong(id).putInt(receiver.length());
            for (int i = 0; i < receiver.length(); i++) {
                to.put((byte) receiver.charAt(i));
            }
            to.putLong(grams).putInt(state).flip();
            checksum.reset();
            checksum.update(to);
            return to.limit(CAPACITY).putInt((int) checksum.getValue()).position();
        }
    }

    /** The encoding that woven code uses, plus the checksum that the log computes. */
    final class Reknit implements Encoder {
        private final CallEncoding calls = new CallEncoding(new ClassTable());
        private final CRC32C checksum = new CRC32C();

        /** Holds the checksum, so that the JIT cannot eliminate its computation. */
        private long last;

        @Override
        public int encode(long id, String receiver, long grams, int state) {
            StateWriter to = calls.begin();
            to.putLong(id);
            to.putReference(receiver);
            to.putLong(grams);
            to.putInt(state);
            int length = calls.end((object, number) -> false);
            checksum.reset();
            checksum.update(calls.bytes(), 0, length);
            last = checksum.getValue();
            return length;
        }

        @Override
        public String toString() {
            return "" + last;
        }
    }

    /** Encodes with Kryo into a reused buffer. */
    final class Kryo implements Encoder {
        private static final int CAPACITY = 1 << 10;

        private final com.esotericsoftware.kryo.Kryo kryo = Libraries.kryo();
        private final Output output = new Output(CAPACITY);

        @Override
        public int encode(long id, String receiver, long grams, int state) {
            output.reset();
            kryo.writeObject(output, new Parcel(id, receiver, grams, state));
            return output.position();
        }
    }

    /** Encodes with Fory into a reused buffer. */
    final class Fory implements Encoder {
        private static final int CAPACITY = 1 << 10;

        private final org.apache.fory.Fory fory = Libraries.fory();
        private final MemoryBuffer buffer = MemoryBuffer.newHeapBuffer(CAPACITY);

        @Override
        public int encode(long id, String receiver, long grams, int state) {
            buffer.writerIndex(0);
            fory.serialize(buffer, new Parcel(id, receiver, grams, state));
            return buffer.writerIndex();
        }
    }

    /** Serializes into a reused array. Each call has its own stream, since each must be readable by itself. */
    final class JavaSerialization implements Encoder {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public int encode(long id, String receiver, long grams, int state) {
            bytes.reset();
            try (ObjectOutputStream output = new ObjectOutputStream(bytes)) {
                output.writeObject(new Parcel(id, receiver, grams, state));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.size();
        }
    }
}
