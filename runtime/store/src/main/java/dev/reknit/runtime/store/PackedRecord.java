package dev.reknit.runtime.store;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.zip.Deflater;

/**
 * The data of a record on its way into a {@link BackupFileWriter}: compressed where that makes it smaller. Made by any thread, so that several can
 * compress for one file.
 *
 * @hidden Internal; not part of the API.
 */
public final class PackedRecord {
    /** Shorter ones are left as they are. */
    private static final int LEAST_BYTES = 64;

    /** Of longer ones, so much is tried first: to find that the whole cannot be compressed takes longer than to compress it. */
    private static final int SAMPLE = 8 << 10;

    /** Those that are not in use. Each has 256 KiB outside the heap, too much to leave one with every thread that comes by. */
    private static final Queue<Deflater> DEFLATERS =
            new ArrayBlockingQueue<>(Runtime.getRuntime().availableProcessors() + 1);

    private final int form;
    private final ByteBuffer data;

    private PackedRecord(int form, ByteBuffer data) {
        this.form = form;
        this.data = data;
    }

    /** Takes data, which is not to be changed afterwards. */
    public static PackedRecord of(byte[] data) {
        if (data.length < LEAST_BYTES || !isWorthIt(data)) {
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

    /** The same by Zstandard, if this program has its library; whoever reads it needs that, too. */
    public static PackedRecord fastest(byte[] data) {
        if (data.length < LEAST_BYTES || !Zstandard.isThere()) {
            return of(data);
        }
        byte[] packed = Zstandard.compress(data, Contents.LENGTH);
        return packed.length < data.length
                ? new PackedRecord(Frame.ZSTANDARD, ByteBuffer.wrap(packed).putInt(0, data.length))
                : new PackedRecord(0, ByteBuffer.wrap(data));
    }

    private static boolean isWorthIt(byte[] data) {
        if (data.length < 4 * SAMPLE) {
            return true;
        }
        byte[] most = new byte[SAMPLE - SAMPLE / 32];
        return deflate(data, 0, SAMPLE, most, 0) >= 0
                || deflate(data, data.length / 2, SAMPLE, most, 0) >= 0
                || deflate(data, data.length - SAMPLE, SAMPLE, most, 0) >= 0;
    }

    /** How many bytes it has become; -1 if there is no room for them. */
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

    /** How long it has become. */
    public int length() {
        return data.remaining();
    }

    @Override
    public String toString() {
        return "form " + form + ", " + Arrays.toString(data.array());
    }
}
