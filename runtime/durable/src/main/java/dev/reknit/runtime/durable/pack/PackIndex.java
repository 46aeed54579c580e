package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.durable.Identity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/**
 * The first key and the offset of each block of a {@link Pack}, and a Bloom filter of its keys. Immutable once it is
 * built.
 */
final class PackIndex {
    /** The size of the Bloom filter per key, which yields about two false positives in a hundred lookups. */
    private static final int FILTER_BITS_PER_KEY = 10;

    private static final int PROBES = 6;

    private final List<Identity> firstKeys = new ArrayList<>();
    private final BitSet blocksWithOutboxMessages = new BitSet();
    private final long[] filter;
    private long[] offsets = new long[8];
    private long entries;

    private PackIndex(long[] filter) {
        this.filter = filter;
    }

    static PackIndex forAtMost(long entries) {
        return new PackIndex(new long[Math.toIntExact(entries * FILTER_BITS_PER_KEY / Long.SIZE + 1)]);
    }

    void addBlock(Identity first, long offset) {
        if (blocks() == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * blocks());
        }
        offsets[blocks()] = offset;
        firstKeys.add(first.named(first.name().intern()));
    }

    /** Adds an entry of the last block. */
    void add(PackEntry entry) {
        entries++;
        if (entry.mayHaveMessages()) {
            blocksWithOutboxMessages.set(blocks() - 1);
        }
        long hash = hash(entry.identity());
        filter[word(hash)] |= bits(hash);
    }

    boolean mayHave(Identity identity) {
        long hash = hash(identity);
        return (~filter[word(hash)] & bits(hash)) == 0;
    }

    /** Returns the index of the filter's word that has all bits of a key, so that a lookup has one cache miss. */
    private int word(long hash) {
        return (int) (((hash >>> 32) * filter.length) >>> 32);
    }

    private static long bits(long hash) {
        long probes = mix(hash);
        long bits = 0;
        for (int i = 0; i < PROBES; i++) {
            bits |= 1L << (probes >>> (6 * i)); // Each 6 bits of the hash select one of the word's 64 bits.
        }
        return bits;
    }

    /** Returns the hash of an identity. This function is part of the stored format. */
    private static long hash(Identity identity) {
        long hash = identity.name().hashCode();
        String key = Objects.requireNonNullElse(identity.key(), "");
        for (int i = 0; i < key.length(); i++) {
            hash = mix(hash + key.charAt(i));
        }
        return mix(hash);
    }

    private static long mix(long value) {
        long product = value * 0x9E3779B97F4A7C15L;
        return product ^ (product >>> 32);
    }

    /** Returns the only block that can contain an object; -1 if the object sorts before all blocks. */
    int blockOf(Identity identity) {
        int found = Collections.binarySearch(firstKeys, identity, Identity.ORDER);
        return found >= 0 ? found : -found - 2; // The block before the insertion point.
    }

    int blocks() {
        return firstKeys.size();
    }

    Identity first(int block) {
        return firstKeys.get(block);
    }

    long offset(int block) {
        return offsets[block];
    }

    boolean mayHaveMessages(int block) {
        return blocksWithOutboxMessages.get(block);
    }

    long entries() {
        return entries;
    }

    void write(PackBytes to) {
        to.number(filter.length);
        for (long each : filter) {
            to.reserve(Long.BYTES).putLong(each);
        }
        to.number(entries).number(blocks());
        for (int i = 0; i < blocks(); i++) {
            to.identity(first(i)).number(offsets[i]).number(mayHaveMessages(i) ? 1 : 0);
        }
    }

    static PackIndex read(ByteBuffer from) {
        PackIndex index = new PackIndex(new long[PackBytes.count(from)]);
        Arrays.setAll(index.filter, any -> from.getLong());
        index.entries = PackBytes.number(from);
        for (int i = 0, blocks = PackBytes.count(from); i < blocks; i++) {
            index.addBlock(PackBytes.identity(from), PackBytes.number(from));
            index.blocksWithOutboxMessages.set(i, PackBytes.number(from) != 0);
        }
        return index;
    }
}
