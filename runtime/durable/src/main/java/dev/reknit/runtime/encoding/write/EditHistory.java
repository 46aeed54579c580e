package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.stored.RecordOutput;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.lang.ref.SoftReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The history of a collection or array: its recent {@linkplain dev.reknit.runtime.encoding edits}, and an encoded copy
 * of its <i>body</i> (its fields and elements) to compare it with.
 *
 * <p>The copy is only brought up to date for a comparison. When the edits that the copy lacks are longer than the
 * collection, both the copy and those edits are dropped; writing the whole collection after that at most doubles the
 * bytes written.
 *
 * <p>Each edit leads from one revision to the next, and {@link #count} is the newest revision. Only the last
 * {@link #retained} edits are kept. They serve the journal, the checkpoint files and the copy, each of which may be at
 * another revision. For example, with a count of 7 and 3 retained edits, {@link #writeMissing} can update a reader that
 * has revision 4 or later. Any other reader needs the whole collection.
 */
final class EditHistory extends History {
    /**
     * The maximum length of a body that is compared. A comparison holds several copies of the body, each in one array.
     */
    static final int MAX_BYTES = (int) Math.min(1 << 28, Runtime.getRuntime().maxMemory() / 16);

    private static final byte[] NO_BYTES = {};
    private static final int[] NO_STARTS = {};

    /** Records the changes since the newest revision; null if they must be found by comparison. */
    @Nullable
    SpliceRecorder recorder;

    /** What stored entries call revision 0. All other revisions here count from 0 up to {@link #count}. */
    private final int firstRevision;

    /** The retained edits, each preceded by its length. */
    private byte[] edits = NO_BYTES;

    /** The offset in {@link #edits} of each retained edit, oldest first. The last edit ends at {@link #editsEnd}. */
    private int[] starts = NO_STARTS;

    private int retained;
    private int editsEnd;

    /** The body at {@link #copyRevision}. It is dropped together with any edit that it still lacks. */
    private @Nullable SoftReference<PieceTable> copy;

    private long copyRevision;

    /** The length of the body when it was last encoded whole. */
    private long bodyLength;

    /** The number of elements at that time; 0 if there was no recorder. */
    private int elementCount;

    EditHistory(long number, int firstRevision) {
        super(number);
        this.firstRevision = firstRevision;
    }

    /** Returns the number by which entries refer to the newest revision. */
    int revision() {
        return firstRevision + (int) count;
    }

    /**
     * Notes the length of the body, and the number of elements if there is a recorder. Both serve to estimate growth.
     */
    void noteLength(long bytes) {
        bodyLength = bytes;
        elementCount = recorder == null ? 0 : recorder.size();
    }

    /** Returns the current length of the body, assuming that it has grown in proportion to its elements. */
    private int estimatedLength() {
        double growth = recorder == null || elementCount == 0 ? 1 : (double) recorder.size() / elementCount;
        return (int) Math.min(MAX_BYTES, bodyLength * growth);
    }

    /** Keeps a copy of the newest revision. */
    void keepCopy(PieceTable contents) {
        copy = new SoftReference<>(contents);
        copyRevision = count;
    }

    /** Applies the missing edits to the copy of the body, and returns the copy; null if there is none. */
    @Nullable
    PieceTable updateCopy() {
        PieceTable contents = copy == null ? null : copy.get();
        for (; contents != null && copyRevision < count; copyRevision++) {
            ByteInput in = new ByteInput(edits, start(copyRevision), editsEnd);
            int from = in.skipBlock();
            contents.apply(Arrays.copyOfRange(edits, from, in.at), null);
        }
        return contents;
    }

    /** Adds an edit, given as a range of bytes that starts with its length. */
    void add(byte[] bytes, int from, int to) {
        int addedBytes = to - from;
        int limit = estimatedLength();
        if (addedBytes > limit) { // Writing the collection whole is cheaper, so only count the revision.
            dropBefore(count);
            copy = null;
            count++;
            return;
        }
        if (addedBytes > edits.length - editsEnd) {
            ensureCapacity(addedBytes, limit);
        }
        if (retained == starts.length) {
            starts = Arrays.copyOf(starts, 2 * retained + 2);
        }
        System.arraycopy(bytes, from, edits, editsEnd, addedBytes);
        starts[retained++] = editsEnd;
        editsEnd += addedBytes;
        count++;
    }

    /** Drops the edits that no reader or copy lacks, and the oldest others if they exceed the limit. Then resizes. */
    private void ensureCapacity(int addedBytes, int limit) {
        long ofOldestReader = Math.min(base(/* forFile= */ true), base(/* forFile= */ false));
        long oldestNeeded = Math.min(ofOldestReader, copy == null ? count : copyRevision);
        long firstKept = Math.max(oldestNeeded, count - retained);
        if (editsEnd - start(firstKept) > limit) {
            // Drop down to half the limit, so that this is not needed again for the next edit.
            while (editsEnd - start(firstKept) > limit / 2) {
                firstKept++;
            }
        }
        dropBefore(firstKept);
        int capacity = (editsEnd + addedBytes) * 3 / 2;
        // Grow the array, or shrink one that is far too large.
        if (capacity > edits.length || capacity < edits.length / 8) {
            edits = Arrays.copyOf(edits, capacity);
        }
    }

    /** Drops the edits that lead up to a revision, and the copy if it lacks one of them. */
    private void dropBefore(long revision) {
        int from = start(revision);
        int kept = (int) (count - revision);
        for (int i = 0; i < kept; i++) {
            starts[i] = starts[retained - kept + i] - from;
        }
        retained = kept;
        editsEnd -= from;
        System.arraycopy(edits, from, edits, 0, editsEnd);
        if (copyRevision < revision) {
            copy = null;
        }
    }

    /** Returns the offset of the edit that applies to a retained revision. */
    private int start(long revision) {
        return revision == count ? editsEnd : starts[retained - (int) (count - revision)];
    }

    /**
     * Writes the edits that a reader may lack. Returns false if some of them were dropped, or if they exceed half the
     * length of the body.
     */
    boolean writeMissing(boolean forFile, RecordOutput output) {
        long base = base(forFile);
        // The base is the revision that the reader has. If that is NONE, it is below all retained ones.
        if (base < count - retained || editsEnd - start(base) > estimatedLength() / 2) {
            return false;
        }
        if (base < count) {
            EditEntries.begin(number, EditEntries.EDITS, firstRevision + (int) base, output);
            output.writer().putBytes(edits, start(base), editsEnd - start(base));
            output.end();
        }
        return true;
    }
}
