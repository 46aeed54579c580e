package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.stored.ElementBlock;
import java.util.Arrays;

/**
 * Finds {@linkplain dev.reknit.runtime.encoding splices} that turn one sequence of encoded elements into another, in
 * about linear time. The splices are always correct, but not always the fewest possible.
 *
 * <p>The algorithm skips equal elements, and after a difference looks for the nearest <i>anchor</i> that both sequences
 * contain, in windows of growing size. An anchor is a run of elements that is long enough not to match by accident
 * among nulls or small numbers. Unlike a shortest edit script, this does not take quadratic time for a shuffled list.
 */
final class ElementDiff {
    private static final int ANCHOR_BYTES = 16;
    private static final int FIRST_WINDOW = 4;
    private static final int MAX_WINDOW = 1 << 20;

    private final ElementBlock before;
    private final ElementBlock after;

    /** The next element of each side. */
    private int oldAt;

    private int newAt;

    /** Receives splices in ascending order. */
    interface Splices {
        void splice(int index, int removed, int added);
    }

    private ElementDiff(ElementBlock before, ElementBlock after) {
        this.before = before;
        this.after = after;
    }

    /**
     * Passes the splices between two sequences to a consumer. The index of a splice is the index of its added elements
     * in {@code after}.
     */
    static void between(ElementBlock before, ElementBlock after, Splices to) {
        new ElementDiff(before, after).run(to);
    }

    private void run(Splices to) {
        while (skipEqual()) {
            int oldFrom = oldAt;
            int newFrom = newAt;
            if (!findAnchor()) {
                oldAt = before.count;
                newAt = after.count;
            }
            int equal = 0; // Equal elements just before the anchor are left out of the splice.
            while (oldAt - equal > oldFrom
                    && newAt - equal > newFrom
                    && areEqual(oldAt - equal - 1, newAt - equal - 1, 1)) {
                equal++;
            }
            to.splice(newFrom, oldAt - equal - oldFrom, newAt - equal - newFrom);
        }
    }

    /**
     * Skips equal elements, and returns whether another difference follows. Elements are self-delimiting, so equal
     * bytes mean equal elements.
     */
    private boolean skipEqual() {
        int equalBytes = mismatch(oldAt, before.count, newAt, after.count);
        if (equalBytes < 0) {
            return false;
        }
        int equal = before.indexAt(before.offset(oldAt) + equalBytes) - oldAt;
        oldAt += equal;
        newAt += equal;
        return true;
    }

    private boolean findAnchor() {
        if (oldAt == before.count || newAt == after.count) {
            return false;
        }
        int longer = Math.max(before.count - oldAt, after.count - newAt);
        for (int window = FIRST_WINDOW; window <= MAX_WINDOW && window / 4 < longer; window *= 4) {
            if (findInPlace(window) || findShifted(window)) {
                return true;
            }
        }
        return false;
    }

    private boolean findInPlace(int window) {
        for (int i = 1; i < Math.min(window, after.count - newAt); i++) {
            if (moveIfAnchor(oldAt + i, newAt + i)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Searches a window for an anchor that both sequences contain. If anchors collide in a hash slot, only the first is
     * kept; a neighbouring anchor is then found instead of the others.
     */
    private boolean findShifted(int window) {
        int[] slots = new int[2 * window];
        int shift = Integer.numberOfLeadingZeros(slots.length - 1);
        for (int i = oldAt + Math.min(window, before.count - oldAt) - 1; i >= oldAt; i--) {
            slots[hash(before, i) >>> shift] = i + 1;
        }
        for (int i = 0; i < Math.min(window, after.count - newAt); i++) {
            int candidate = slots[hash(after, newAt + i) >>> shift] - 1;
            if (candidate >= 0 && moveIfAnchor(candidate, newAt + i)) {
                return true;
            }
        }
        return false;
    }

    private boolean moveIfAnchor(int oldIndex, int newIndex) {
        int count = anchorEnd(after, newIndex) - newIndex;
        if (count > before.count - oldIndex || !areEqual(oldIndex, newIndex, count)) {
            return false;
        }
        oldAt = oldIndex;
        newAt = newIndex;
        return true;
    }

    private static int anchorEnd(ElementBlock block, int index) {
        if (block.width > 0) {
            return Math.min(block.count, index + ANCHOR_BYTES / block.width);
        }
        int end = index + 1;
        while (end < block.count && block.offset(end) - block.offset(index) < ANCHOR_BYTES) {
            end++;
        }
        return end;
    }

    private static int hash(ElementBlock block, int index) {
        int hash = 0;
        for (int at = block.offset(index), end = block.offset(anchorEnd(block, index)); at < end; at++) {
            hash = (hash + block.bytes[at]) * 0x9E3779B1;
        }
        return hash;
    }

    private boolean areEqual(int oldIndex, int newIndex, int count) {
        return mismatch(oldIndex, oldIndex + count, newIndex, newIndex + count) < 0;
    }

    private int mismatch(int oldFrom, int oldEnd, int newFrom, int newEnd) {
        return Arrays.mismatch(
                before.bytes,
                before.offset(oldFrom),
                before.offset(oldEnd),
                after.bytes,
                after.offset(newFrom),
                after.offset(newEnd));
    }
}
