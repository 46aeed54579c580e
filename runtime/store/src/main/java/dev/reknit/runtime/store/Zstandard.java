package dev.reknit.runtime.store;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.zip.DataFormatException;
import org.jspecify.annotations.Nullable;

/**
 * Compresses with zstd-jni, if that library is on the class path, as it is in the command-line tool. It is several
 * times as fast as zlib.
 */
final class Zstandard {
    private static final int LEVEL = 1;

    /** The reason why the library cannot be used; null if it can be used. */
    private static final @Nullable Throwable MISSING = load();

    private Zstandard() {}

    private static @Nullable Throwable load() {
        try {
            byte[] _ = Library.compress(new byte[1], 0);
            return null;
        } catch (LinkageError | RuntimeException missing) {
            return missing;
        }
    }

    static boolean isThere() {
        return MISSING == null;
    }

    /** Returns an array with {@code room} unused bytes, followed by the compressed data. */
    static byte[] compress(byte[] data, int room) {
        return Library.compress(data, room);
    }

    /**
     * Decompresses data into an array.
     *
     * @throws UncheckedIOException if the library cannot be loaded; this does not mean that the data is damaged
     */
    static void expand(ByteBuffer data, byte[] into, int length) throws DataFormatException {
        if (MISSING != null) {
            throw new UncheckedIOException(new IOException(explain(MISSING), MISSING));
        }
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        if (Library.expand(bytes, into, length) != length) {
            throw new DataFormatException("it does not decompress to its original length");
        }
    }

    private static String explain(Throwable failure) {
        if (failure.getCause() instanceof ClassNotFoundException) {
            return "they are compressed by Zstandard. Use the command line, or add com.github.luben:zstd-jni to the dependencies";
        }
        return "they are compressed by Zstandard, whose native library cannot be unpacked to "
                + System.getProperty("java.io.tmpdir")
                + " and loaded from there. Name a folder that is writable and not mounted noexec: -Djava.io.tmpdir=FOLDER, in JAVA_OPTS for the command line";
    }

    /** The only class that refers to the library. */
    private static final class Library {
        /** The idle contexts. Each holds native memory, so all threads share a few of them. */
        private static final BlockingQueue<Library> IDLE =
                new ArrayBlockingQueue<>(Runtime.getRuntime().availableProcessors());

        private final ZstdCompressCtx context = new ZstdCompressCtx().setLevel(LEVEL);
        private byte[] scratch = {};

        static byte[] compress(byte[] data, int room) {
            Library idle = IDLE.poll();
            Library compressor = idle == null ? new Library() : idle;
            try {
                int maxLength = (int) Zstd.compressBound(data.length);
                if (compressor.scratch.length < room + maxLength) {
                    compressor.scratch = new byte[room + maxLength];
                }
                return Arrays.copyOf(
                        compressor.scratch,
                        room
                                + compressor.context.compressByteArray(
                                        compressor.scratch, room, maxLength, data, 0, data.length));
            } finally {
                if (!IDLE.offer(compressor)) {
                    compressor.context.close();
                }
            }
        }

        static long expand(byte[] data, byte[] into, int length) {
            try {
                return Zstd.decompressByteArray(into, 0, length, data, 0, data.length);
            } catch (RuntimeException invalid) {
                return -1;
            }
        }
    }
}
