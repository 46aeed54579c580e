package dev.reknit.runtime.durable.pack;

import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * The Bloom filter of the keys in a {@link Pack}. It takes at most a fixed share of the heap; with more keys than suit
 * that size, more lookups of absent keys read a block. Immutable once it is built.
 */
final class KeyFilter {
    /** The size per key, which yields about two false positives in a hundred lookups. */
    private static final int BITS_PER_KEY = 10;

    private static final int PROBES = 6;
    private static final int HEAP_DIVISOR = 32;

    /** The length of the filter in its file. */
    private final int storedWords;

    /** Each word in the heap is the union of {@code 1 << shift} adjacent words of the file. */
    private final int shift;

    private final long[] words;

    private KeyFilter(int storedWords, int shift) {
        this.storedWords = storedWords;
        this.shift = shift;
        this.words = new long[((storedWords - 1) >> shift) + 1];
    }

    static KeyFilter forAtMost(long entries, long heapBytes) {
        return new KeyFilter((int) Math.min(entries * BITS_PER_KEY / Long.SIZE + 1, maxWords(heapBytes)), 0);
    }

    static KeyFilter read(IndexInput from, long heapBytes) {
        int storedWords = Math.toIntExact(from.number());
        int shift = 0;
        while ((storedWords - 1) >> shift >= maxWords(heapBytes)) {
            shift++;
        }
        KeyFilter filter = new KeyFilter(storedWords, shift);
        for (int i = 0; i < storedWords; i++) {
            filter.words[i >> shift] |= from.word();
        }
        return filter;
    }

    private static long maxWords(long heapBytes) {
        return Math.max(1, Math.min(heapBytes / HEAP_DIVISOR / Long.BYTES, 1 << 30));
    }

    int length() {
        return words.length;
    }

    void forEachWord(LongConsumer to) {
        for (long each : words) {
            to.accept(each);
        }
    }

    void add(Identity identity) {
        long hash = hash(identity);
        words[word(hash)] |= bits(hash);
    }

    boolean mayHave(Identity identity) {
        long hash = hash(identity);
        return (~words[word(hash)] & bits(hash)) == 0;
    }

    /** Returns the index of the word that has all bits of a key, so that a lookup has one cache miss. */
    private int word(long hash) {
        return (int) (((hash >>> 32) * storedWords) >>> 32) >> shift;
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
}
