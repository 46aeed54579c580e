package dev.reknit.runtime.journal.commands;

import static dev.reknit.runtime.encoding.write.WrittenHash.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * {@link CallDigest} decides from three hashes whether a replayed call had the same effects as the original: the hashes
 * of the old values that it replaced, of its changes to collections, and of the values that it wrote. The last has the
 * number of writes in its lower 16 bits.
 */
class CallDigestTest {
    /** The hash of the collections if it is unknown, because the call copied an untracked object. */
    private static final int COPIED = 0;

    private static CallDigest did(long replaced, int collections) {
        return digest(replaced, collections, UNKNOWN);
    }

    private static CallDigest wrote(long values, int writes) {
        return digest(-7, 3, values << 16 | writes);
    }

    private static CallDigest digest(long replaced, int collections, long written) {
        CallDigest digest = new CallDigest();
        digest.set(replaced, collections, written);
        return digest;
    }

    private static boolean areSame(CallDigest first, CallDigest again) {
        return again.isAs(new Entry(1, 0, 0, 0, 0, 0, first.after(), first.collections(), true, null));
    }

    @Test
    void callsWithDifferentEffects_areNotEqual() {
        assertThat(areSame(did(7, 3), did(7, 3))).isTrue();
        assertThat(areSame(did(7, 3), did(8, 3))).isFalse();
        assertThat(areSame(did(7, 3), did(7, 4))).isFalse();
        assertThat(areSame(did(7, COPIED), did(8, COPIED))).isFalse();
    }

    @Test
    void callOfADifferentlyWovenClass_cannotBeCompared() {
        assertThat(areSame(did(7, 3), did(8, COPIED))).isTrue();
        assertThat(areSame(did(7, COPIED), did(8, 3))).isTrue();
    }

    @Test
    void callThatCopiedInOnlyOneRun_isComparedByWrittenValues() {
        assertThat(areSame(digest(-7, COPIED, 9L << 16 | 2), wrote(9, 2))).isTrue();
        assertThat(areSame(digest(-7, COPIED, 9L << 16 | 2), wrote(5, 2))).isFalse();
        assertThat(areSame(digest(-8, COPIED, 9L << 16 | 2), wrote(5, 2))).isTrue();
    }

    @Test
    void writtenValues_areComparedOnlyIfTheirCountsMatch() {
        assertThat(areSame(wrote(0xffffff, 2), wrote(0xffffff, 2))).isTrue();
        assertThat(areSame(wrote(0xffffff, 2), wrote(0x7fffff, 2))).isFalse();
        assertThat(areSame(wrote(0xffffff, 2), wrote(0x7fffff, 3))).isTrue();
    }

    @Test
    void entryOfAnEarlierVersion_isComparedByReplacedValues() {
        assertThat(areSame(did(-7, 3), wrote(5, 2))).isTrue();
        assertThat(areSame(did(-8, 3), wrote(5, 2))).isFalse();
    }
}
