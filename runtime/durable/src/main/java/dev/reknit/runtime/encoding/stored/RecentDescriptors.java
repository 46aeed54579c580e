package dev.reknit.runtime.encoding.stored;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Caches parsed class descriptors by their bytes. Each stored object repeats the descriptors of its classes, and for a
 * small object, parsing them costs more than the rest of the load. Loaded objects share the parsed descriptors.
 * Thread-safe.
 */
final class RecentDescriptors {
    private static final int SLOTS = 256;
    private static final int HASHED_BYTES = 128;
    private static final int MAX_BYTES = 4 << 10;

    /**
     * The cache entries. No synchronization is needed, since entries are immutable, and a descriptor whose entry is
     * lost is simply parsed again.
     */
    private static final @Nullable Entry[] ENTRIES = new Entry[SLOTS];

    @SuppressWarnings("ArrayRecordComponent")
    private record Entry(byte[] bytes, Descriptor descriptor) {}

    private RecentDescriptors() {}

    /** As {@link Descriptor#read}. */
    static Descriptor read(ByteInput from) {
        int start = from.at;
        int slot = slot(from);
        Entry known = ENTRIES[slot];
        // A descriptor is self-delimiting, so input that begins with the bytes of the cached descriptor contains
        // exactly that descriptor.
        if (known != null
                && known.bytes.length <= from.left()
                && Arrays.equals(known.bytes, 0, known.bytes.length, from.bytes, start, start + known.bytes.length)) {
            from.skip(known.bytes.length);
            return known.descriptor;
        }
        Descriptor parsed = Descriptor.read(from);
        if (from.at - start <= MAX_BYTES) {
            ENTRIES[slot] = new Entry(Arrays.copyOfRange(from.bytes, start, from.at), parsed);
        }
        return parsed;
    }

    private static int slot(ByteInput from) {
        int hash = 0;
        for (int i = from.at, end = i + Math.min(from.left(), HASHED_BYTES); i < end; i++) {
            hash = 31 * hash + from.bytes[i];
        }
        return (hash ^ hash >>> 16) & (SLOTS - 1);
    }
}
