package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.WrittenHash;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.Digests;
import dev.reknit.runtime.state.UndoLog;
import org.jspecify.annotations.Nullable;

/** What the call on an object did that returned last, as far as hashes tell. For whoever has the object's lock. */
public final class Done {
    private static final int WRITTEN_FROM = Long.SIZE - WrittenHash.BITS;

    private final Digests digests = new Digests();

    /** Of what the calls on the object did, this one included: the values that it replaced in fields and arrays, and its result. */
    private long replaced;

    private int collections;

    /** As {@link WrittenHash} has it. */
    private long written;

    /** Whether that has all that was written. */
    private boolean whole;

    /**
     * Looks what a call did.
     *
     * @param opened where that begins in the log which was copied for it
     * @param mark where its changes begin in the log
     * @param before the hash of the calls before it
     * @param outcome that of its result
     * @param values has what collections were given; null if it is unknown what was written
     */
    void look(UndoLog log, int opened, int mark, long before, long outcome, @Nullable WrittenHash values) {
        log.digestSince(opened, mark, digests, values);
        long changes = digests.collections();
        int folded = (int) (changes ^ changes >>> Integer.SIZE);
        set(
                Digest.mix(Digest.mix(before, digests.fields()), outcome),
                folded == 0 && changes != 0 ? 1 : folded,
                values == null ? WrittenHash.UNKNOWN : values.value());
        whole = values != null && values.isWhole();
    }

    /** The same, as the first version of the log has it. */
    void lookAsFirstVersion(UndoLog log, int mark, long before, long outcome) {
        set(Digest.mix(Digest.mix(before, log.digestSince(mark)), outcome), 0, WrittenHash.UNKNOWN);
    }

    /** The call has changed a collection without entries, which a checkpoint may bring back as a tracked one. */
    void forgetCollections() {
        collections = 0;
    }

    void set(long ofReplaced, int ofCollections, long ofWritten) {
        replaced = ofReplaced;
        collections = ofCollections;
        written = ofWritten;
    }

    /** The hash of how it changed collections; 0 for unknown, if something was copied that cannot log its changes. */
    public int collections() {
        return collections;
    }

    /**
     * The hash of the calls up to this one. What was written lies over the upper bits of what was replaced: who makes the call again can take
     * the two apart, and in the entries of earlier versions it is unknown.
     */
    public long after() {
        return replaced ^ written << WRITTEN_FROM;
    }

    /**
     * Whether this is, as far as it is known, what the call did at first. If only one of them copied something, as with classes that the build has
     * woven and that the agent weaves, or a list that a stream has made, they may differ in what they replaced; if they do not, what they wrote tells.
     */
    boolean isAs(Entry first) {
        if (!first.returned()) {
            return true;
        }
        long difference = first.after() ^ replaced;
        boolean replacedSame = difference << WrittenHash.BITS == 0;
        boolean wroteOther = WrittenHash.differ(difference >>> WRITTEN_FROM, written);
        if ((first.collections() == 0) != (collections == 0)) {
            return !(replacedSame && wroteOther);
        }
        return replacedSame && first.collections() == collections && !wroteOther;
    }

    /** Whether {@link #isAs} would have found any difference. Of what is copied, it cannot tell all. */
    boolean isComparedWhole(Entry first) {
        return whole
                && first.collections() != 0
                && collections != 0
                && WrittenHash.areComparable((first.after() ^ replaced) >>> WRITTEN_FROM, written);
    }
}
