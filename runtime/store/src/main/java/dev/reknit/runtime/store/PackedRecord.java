package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.zip.Deflater;

/**
 * The data of a record for a {@link BackupFileWriter}, compressed if that makes it smaller. Any thread may create one,
 * so that several threads can compress for one file.
 *
 * @hidden Internal; not part of the API.
 */
public final class PackedRecord {
    /** Shorter records are not compressed. */
    private static final int MIN_BYTES = 64;

    /** Long records are first sampled in chunks of this size, since incompressible data is the slowest to compress. */
    private static final int SAMPLE = 8 << 10;

    /** The idle deflaters. Each holds 256 KiB of native memory, which is too much to keep one for each thread. */
    private static final Queue<Deflater> DEFLATERS =
            new ArrayBlockingQueue<>(Runtime.getRuntime().availableProcessors() + 1);

    private final int form;
    private final ByteBuffer data;

    private PackedRecord(int form, ByteBuffer data) {
        this.form = form;
        this.data = data;
    }

    /** Compresses data with Deflate. The caller must not change the array afterwards. */
    public static PackedRecord of(byte[] data) {
        if (data.length < MIN_BYTES || !isWorthIt(data)) {
            return new PackedRecord(0, ByteBuffer.wrap(data));
        }
        byte[] packed = new byte[data.length - 1];
        int length = deflate(data, 0, data.length, packed, Contents.LENGTH);
        return length < 0
                ? new PackedRecord(0, ByteBuffer.wrap(data))
                : new PackedRecord(
                        Frame.COMPRESSED,
                        ByteBuffer.wrap(packed, 0, Contents.LENGTH + length).putInt(0, data.length));
    }

    /** Compresses data with Zstandard if its library is available. Readers then need that library, too. */
    public static PackedRecord fastest(byte[] data) {
        if (data.length < MIN_BYTES || !Zstandard.isThere()) {
            return of(data);
        }
        byte[] packed = Zstandard.compress(data, Contents.LENGTH);
        return packed.length < data.length
                ? new PackedRecord(Frame.ZSTANDARD, ByteBuffer.wrap(packed).putInt(0, data.length))
                : new PackedRecord(0, ByteBuffer.wrap(data));
    }

    /** Returns false if the data is long, and none of three samples shrinks by at least 1/32. */
    private static boolean isWorthIt(byte[] data) {
        if (data.length < 4 * SAMPLE) {
            return true;
        }
        byte[] most = new byte[SAMPLE - SAMPLE / 32];
        return deflate(data, 0, SAMPLE, most, 0) >= 0
                || deflate(data, data.length / 2, SAMPLE, most, 0) >= 0
                || deflate(data, data.length - SAMPLE, SAMPLE, most, 0) >= 0;
    }

    /** Returns the compressed length, or -1 if the result does not fit. */
    private static int deflate(byte[] data, int from, int length, byte[] into, int at) {
        Deflater spare = DEFLATERS.poll();
        Deflater deflater = spare != null ? spare : new Deflater(Deflater.BEST_SPEED);
        try {
            deflater.setInput(data, from, length);
            deflater.finish();
            int packed = deflater.deflate(into, at, into.length - at);
            return deflater.finished() ? packed : -1;
        } finally {
            deflater.reset();
            if (!DEFLATERS.offer(deflater)) {
                deflater.end();
            }
        }
    }

    int form() {
        return form;
    }

    ByteBuffer data() {
        return data;
    }

    /** Returns the length after compression. */
    public int length() {
        return data.remaining();
    }

    @Override
    public String toString() {
        return "form " + form + ", " + Arrays.toString(data.array());
    }
}
