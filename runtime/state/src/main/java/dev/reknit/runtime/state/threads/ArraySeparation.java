package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.ArrayLog;
import java.lang.reflect.Array;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Notes the elements of one array that the outermost call has written, so that a rollback restores only those. */
final class ArraySeparation implements ThreadWrites.OfArray {
    private final WriteEvidence evidence;

    /** The elements that were written since the first full copy; null before that copy. */
    private long @Nullable [] written;

    /** Whether code without barriers has received the array, or a call that owns its state has copied it. */
    private boolean isUnknown;

    private int count;

    /** Null before the first write, and once the writes are unknown or too many. */
    private @Nullable ElementWrites values;

    ArraySeparation(WriteEvidence evidence) {
        this.evidence = evidence;
    }

    @Override
    public void copied(Object array) {
        isUnknown |= OwnedState.owns(evidence.log.scopes().innermost(), /* holder= */ null);
        if (written == null) {
            written = new long[(Array.getLength(array) >>> 6) + 1];
            evidence.uses.activate();
        }
    }

    @Override
    public void writing(Object array, int index) {
        isUnknown |= index < 0;
        if (written != null && index >>> 6 < written.length) {
            written[index >>> 6] |= 1L << index;
        }
        if (count <= ThreadTraits.MAX_ELEMENT_WRITES) {
            beginValue(array, index);
        }
        if (evidence.lastArray != values) { // With G1, each store has a barrier.
            evidence.lastArray = values;
        }
    }

    private void beginValue(Object array, int index) {
        if (count++ == 0 && Separation.IS_ON) {
            values = new ElementWrites(array);
        }
        if (count > ThreadTraits.MAX_ELEMENT_WRITES || isUnknown || index >= Array.getLength(array)) {
            values = null;
        }
        if (values != null) {
            values.writing(index, evidence.log.scopeEpoch());
        }
    }

    /** Returns the elements that the call has written since it first copied the array; null if it may have written any. */
    @Nullable
    BitSet writtenElements() {
        return isUnknown || written == null ? null : BitSet.valueOf(written);
    }

    @Override
    public void restore(Object array, int index, @Nullable Object reference, long bits) {
        if (values == null || !values.keeps(index, evidence.log)) {
            ArrayLog.set(array, index, reference, bits);
        }
        if (values != null) {
            values.restored(index);
        }
    }

    @Override
    public void restore(Object array, Object copy) {
        if (values != null) {
            values.mergeInto(copy, evidence.log);
        }
        restoreOwn(array, copy);
        if (values != null) {
            values.restoredAll();
        }
    }

    private void restoreOwn(Object array, Object copy) {
        BitSet own = writtenElements();
        if (own != null && !evidence.uses.mayHaveWrittenView()) {
            for (int from = own.nextSetBit(0); from >= 0; ) {
                int to = own.nextClearBit(from);
                int length = Math.min(to, Array.getLength(copy)) - from;
                if (length > 0) {
                    System.arraycopy(copy, from, array, from, length);
                }
                from = own.nextSetBit(to);
            }
            // Any remaining difference is the write of another thread, unless other code has an alias.
            if (!ArrayLog.differs(array, copy) || !evidence.uses.writtenUnseen().contains(array)) {
                return;
            }
        }
        System.arraycopy(copy, 0, array, 0, Array.getLength(copy));
    }
}
