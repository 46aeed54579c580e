package dev.reknit.runtime.encoding;

import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.lang.ref.SoftReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The revisions of one collection or array since it was written whole. Guarded by the graph's lock.
 *
 * <p>Each encoding that finds a change adds an edit, <em>whether or not its checkpoint is committed</em>; a rollback
 * is just a later edit. So the history never branches, and every state that a reader can have is one of its revisions.
 * A checkpoint carries all edits since the revision that its readers are known to have, and these skip the ones that
 * they have applied. To discard a history is always safe: the collection is written whole.
 */
final class EditHistory {
    private static final long NONE = -1;

    /** The number of the collection's class. */
    final int type;

    /** Knows the changes since the newest revision; null if these have to be found by comparing. */
    @Nullable
    SpliceRecorder recorder;

    /** The number of the encoding that wrote it last. */
    long encoding;

    private final int firstRevision;
    private final Deque<byte[]> edits = new ArrayDeque<>(0);
    private long editBytes;
    private SoftReference<PieceTable> contents;

    /** How many edits there have been; only the last of them are retained. */
    private long count;

    /** How many of them the readers of the next checkpoint have, in the log and in a file. */
    private long inLog = NONE;

    private long inFile = NONE;

    EditHistory(int type, int firstRevision, PieceTable contents) {
        this.type = type;
        this.firstRevision = firstRevision;
        this.contents = new SoftReference<>(contents);
    }

    /** Returns the newest revision; null if the garbage collector has cleared it. */
    @Nullable
    PieceTable contents() {
        return contents.get();
    }

    long count() {
        return count;
    }

    int revision() {
        return firstRevision + (int) count;
    }

    /** Adds an edit. Retains edits while a checkpoint may need them and they are at most half as long as the result. */
    void add(byte[] edit, PieceTable result) {
        if (!contents.refersTo(result)) {
            contents = new SoftReference<>(result);
        }
        edits.add(edit);
        editBytes += edit.length;
        count++;
        while (editBytes > result.length() / 2 || count - edits.size() < Math.min(inLog, inFile)) {
            editBytes -= edits.remove().length;
        }
    }

    /** Notes that later checkpoints in the log, or in files, build on one that has so many edits. */
    void committed(long editCount, boolean forFiles) {
        if (forFiles) {
            inFile = Math.max(inFile, editCount);
        } else {
            inLog = Math.max(inLog, editCount);
        }
    }

    /** Returns the edits that a reader may lack, the oldest first; null if it needs the whole collection. */
    @Nullable
    Deque<byte[]> missing(boolean forFile) {
        long missing = count - (forFile ? inFile : inLog);
        if (missing > edits.size()) {
            return null;
        }
        Deque<byte[]> last = new ArrayDeque<>((int) missing);
        for (Iterator<byte[]> each = edits.descendingIterator(); last.size() < missing; ) {
            last.addFirst(each.next());
        }
        return last;
    }
}
