package dev.reknit.runtime.time;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A table of frames by thread, with open addressing and double hashing of the thread's id. Nothing is stored in the
 * thread itself, so any number of virtual threads can use the table, and each leaves behind only a reusable frame.
 *
 * <p>A {@link Frame} holds the deadline of one running call, so that the call can be timed out. The parameter
 * {@code runningState} is the encoded state that the frame has during that call.
 *
 * <p>A call first looks, within a few probes, for an idle frame of its own thread, and then for a frame without a
 * living owner. If it finds neither, the table doubles in size and the search is repeated. Once the table has reached
 * {@link #COMFORTABLE}, or if the call is deeply nested, the call tries to take any idle frame before the table grows.
 * A frame keeps its index when the table grows, so the index serves as a ticket. A thread finds its calls by repeating
 * its probes for each size that the table has had.
 */
final class FrameTable {
    /** Returned instead of an index if no frame was found. */
    private static final int NONE = -1;

    private static final int SMALLEST = 64;
    private static final int PROBES = 8;

    /** The size, about 2.5 MB, beyond which the idle frames of other threads are taken over before the table grows. */
    private static final int COMFORTABLE = 1 << 14;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private volatile Frame[] frames = grown(new Frame[0], SMALLEST);

    /**
     * Whether any call has taken a frame outside its thread's probe sequence. Not volatile, because a thread only needs
     * to see its own write.
     */
    private boolean hasStrayFrames;

    /** Returns all frames. The length of the array is a power of two. Callers must not modify the array. */
    Frame[] frames() {
        return frames;
    }

    /** Returns the first probe of a thread in a table of a size. Sequential ids are spread evenly. */
    static int home(Thread thread, int length) {
        return hash(thread) & (length - 1);
    }

    /**
     * Returns the index of a thread's n-th probe. Uses double hashing, because linear probing would get stuck in the
     * older half of the table, which is full.
     */
    private static int probe(int hash, int number, int length) {
        int step = hash >>> 16 | 1;
        return (hash + number * step) & (length - 1);
    }

    private static int hash(Thread thread) {
        return (int) (thread.threadId() * GOLDEN_RATIO >>> 32);
    }

    /** Begins a call, and returns the index of its frame. */
    int begin(Thread me, long runningState) {
        while (true) {
            Frame[] all = frames;
            int at = beginInOwn(all, me, runningState);
            if (at == NONE) {
                at = beginInOrphaned(all, me, runningState);
            }
            if (at == NONE && (all.length >= COMFORTABLE || isDeeplyNested(all, me))) {
                at = beginAnywhere(all, me, runningState);
            }
            if (at != NONE) {
                return at;
            }
            grow(all);
        }
    }

    private static int beginInOwn(Frame[] all, Thread me, long runningState) {
        int hash = hash(me);
        for (int size = all.length; size >= SMALLEST; size >>= 1) {
            for (int i = 0; i < PROBES; i++) {
                int at = probe(hash, i, size);
                if (all[at].begin(me, runningState)) {
                    return at;
                }
            }
        }
        return NONE;
    }

    private static int beginInOrphaned(Frame[] all, Thread me, long runningState) {
        int hash = hash(me);
        for (int i = 0; i < PROBES; i++) {
            int at = probe(hash, i, all.length);
            if (all[at].isOrphaned() && all[at].takeOver(me, runningState)) {
                return at;
            }
        }
        return NONE;
    }

    /** Returns whether the thread's own nested calls occupy at least half of its probes. */
    private static boolean isDeeplyNested(Frame[] all, Thread me) {
        int hash = hash(me);
        int own = 0;
        for (int i = 0; i < PROBES; i++) {
            if (all[probe(hash, i, all.length)].isOwnedBy(me)) {
                own++;
            }
        }
        return own >= PROBES / 2;
    }

    private int beginAnywhere(Frame[] all, Thread me, long runningState) {
        hasStrayFrames = true;
        int home = home(me, all.length);
        for (int i = 0; i < all.length; i++) {
            int at = (home + i) & (all.length - 1);
            if (all[at].begin(me, runningState) || all[at].takeOver(me, runningState)) {
                return at;
            }
        }
        return NONE;
    }

    private synchronized void grow(Frame[] seen) {
        if (frames == seen) {
            frames = grown(seen, seen.length * 2);
        }
    }

    private static Frame[] grown(Frame[] before, int length) {
        Frame[] frames = Arrays.copyOf(before, length);
        for (int i = before.length; i < length; i++) {
            frames[i] = new Frame.Padded();
        }
        return frames;
    }

    /** Returns the frames of a thread's calls, in any order and possibly with duplicates. */
    List<Frame> of(Thread thread) {
        Frame[] all = frames;
        List<Frame> found = List.of();
        if (hasStrayFrames) {
            for (Frame each : all) {
                found = with(each, thread, found);
            }
            return found;
        }
        int hash = hash(thread);
        for (int size = SMALLEST; size <= all.length; size <<= 1) {
            for (int i = 0; i < PROBES; i++) {
                found = with(all[probe(hash, i, size)], thread, found);
            }
        }
        return found;
    }

    private static List<Frame> with(Frame frame, Thread thread, List<Frame> found) {
        if (!frame.holdsCallOf(thread)) {
            return found;
        }
        List<Frame> more = found.isEmpty() ? new ArrayList<>(4) : found;
        more.add(frame);
        return more;
    }
}
