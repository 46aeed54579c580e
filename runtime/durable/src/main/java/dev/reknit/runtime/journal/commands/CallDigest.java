package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.write.WrittenHash;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.Digests;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/**
 * The digest of an object's last call: hashes of its result and its changes. A replay compares them with those in the
 * call's {@link Entry}, to detect that it has had another effect than the original. Guarded by the object's lock.
 *
 * <p>There are three hashes, but an entry has only two fields for them. It stores {@link #collections()} as it is, and
 * {@code oldValuesHash} and {@code newValuesHash} combined in {@link #after}. A replay XORs the stored value with its
 * own {@code oldValuesHash}. If the old values were the same, the lower 24 bits become 0, and the upper 40 bits are the
 * original's {@code newValuesHash}.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallDigest {
    private static final int NEW_VALUES_SHIFT = Long.SIZE - WrittenHash.BITS;

    private final Digests digests = new Digests();

    /**
     * The hash of the results of all calls up to and including this one, and of the old values that they replaced in
     * fields and arrays.
     */
    private long oldValuesHash;

    private int collections;

    /** The {@link WrittenHash} of the new values. */
    private long newValuesHash;

    /** Whether {@link #newValuesHash} covers all writes. */
    private boolean coversAllWrites;

    /**
     * Computes the digest of a call.
     *
     * @param copiesStart where the copies for the call begin in the undo log
     * @param changesStart where its changes begin
     * @param before the hash of the earlier calls
     * @param outcome the hash of its result
     * @param values has the values that were put into collections; null if the written values are unknown
     */
    void digest(
            UndoLog log, int copiesStart, int changesStart, long before, long outcome, @Nullable WrittenHash values) {
        log.digestSince(copiesStart, changesStart, digests, values);
        long changes = digests.collections();
        int folded = (int) (changes ^ changes >>> Integer.SIZE);
        set(
                Digest.mix(Digest.mix(before, digests.fields()), outcome),
                folded == 0 && changes != 0 ? 1 : folded, // 0 is reserved for an unknown hash.
                values == null ? WrittenHash.UNKNOWN : values.value());
        coversAllWrites = values != null && values.isWhole();
    }

    /**
     * Computes the digest as the first format of the journal did. Its unknown hash of the collections makes {@link
     * #isComparedWhole} false, whatever {@link #coversAllWrites} is.
     */
    void digestAsFirstVersion(UndoLog log, int changesStart, long before, long outcome) {
        set(
                Digest.mix(Digest.mix(before, log.digestSince(changesStart)), outcome),
                /* ofCollections= */ 0,
                WrittenHash.UNKNOWN);
    }

    /** Notes that the call has changed an untracked collection, which recovery may restore as a tracked one. */
    void forgetCollections() {
        collections = 0;
    }

    void set(long ofOldValues, int ofCollections, long ofNewValues) {
        oldValuesHash = ofOldValues;
        collections = ofCollections;
        newValuesHash = ofNewValues;
    }

    /** Returns the hash of the changes to collections; 0 if it is unknown, because an untracked object was copied. */
    public int collections() {
        return collections;
    }

    /**
     * Returns the hash of the calls up to and including this one. The hash of the new values is XORed into the upper
     * bits of the hash of the old values, so a replay can separate the two. In entries of earlier releases, the hash of
     * the new values counts as unknown.
     */
    public long after() {
        return oldValuesHash ^ newValuesHash << NEW_VALUES_SHIFT;
    }

    /**
     * Returns whether this replay matches the original call, as far as the hashes show.
     *
     * <p>If only one of the two executions copied an object, the hashes of their old values may legitimately differ.
     * That happens between classes woven by the build and by the agent, or for a list that a stream created. In that
     * case, the replay has diverged only if the old values are equal and the new values differ.
     */
    boolean isAs(Entry original) {
        if (!original.returned()) {
            return true; // In the first format, an entry was written before its call ran, so it has no such hashes.
        }
        // If the old values are equal, this leaves only the original's hash of the new values, in the upper bits.
        long difference = original.after() ^ oldValuesHash;
        boolean replacedSame = difference << WrittenHash.BITS == 0; // Tests the lower bits.
        boolean wroteOtherValues = WrittenHash.differ(difference >>> NEW_VALUES_SHIFT, newValuesHash);
        boolean onlyOneHasCopied = (original.collections() == 0) != (collections == 0);
        if (onlyOneHasCopied) {
            return !(replacedSame && wroteOtherValues);
        }
        return replacedSame && original.collections() == collections && !wroteOtherValues;
    }

    /**
     * Returns whether {@link #isAs} would have detected any difference from the original call. The comparison is
     * incomplete if the call copied objects.
     */
    boolean isComparedWhole(Entry original) {
        return coversAllWrites
                && original.collections() != 0
                && collections != 0
                && WrittenHash.areComparable((original.after() ^ oldValuesHash) >>> NEW_VALUES_SHIFT, newValuesHash);
    }
}
