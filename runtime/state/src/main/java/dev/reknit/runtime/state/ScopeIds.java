package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates the ids, called <i>epochs</i>, of one thread's checkpointed calls. The {@link UndoLog} stamps an object
 * with the epoch, so that a call saves it only once. Epochs increase, and are unique within the process: each thread
 * reserves ranges of them from a global counter.
 */
final class ScopeIds {
    private static final long MIN_IDS = 1 << 16;
    private static final long MAX_IDS = 1L << 40;
    private static final AtomicLong NEXT = new AtomicLong(1);

    /** The start of this thread's current range of epochs, which ends before {@code limit}. */
    private long first;

    private long next;
    private long limit;

    /** The ranges that were used up since the outermost scope opened. Each is twice as large as its predecessor. */
    private final List<Range> usedUp = new ArrayList<>(0);

    private record Range(long first, long limit) {
        boolean has(long epoch) {
            return epoch >= first && epoch < limit;
        }
    }

    /** Returns the epoch for a new outermost scope. */
    long outermost() {
        if (!usedUp.isEmpty()) {
            usedUp.clear();
        }
        return next();
    }

    /** Returns the epoch for a new scope. */
    long next() {
        if (next == limit) {
            reserveRange();
        }
        return next++;
    }

    /** Returns a value that changes with each new scope. */
    long peek() {
        return next;
    }

    private void reserveRange() {
        if (limit > 0) {
            usedUp.add(new Range(first, limit));
        }
        long count = Math.min(MIN_IDS << usedUp.size(), MAX_IDS);
        first = NEXT.getAndAdd(count);
        next = first;
        limit = first + count;
    }

    /** Returns whether an epoch lies in a range that this thread has used since its outermost scope opened. */
    boolean isOwn(long epoch) {
        if (epoch >= first && epoch < limit) {
            return true;
        }
        for (int i = usedUp.size() - 1; i >= 0; i--) {
            if (usedUp.get(i).has(epoch)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether an epoch is that of the given open scope, or of a scope that this thread opened within it. */
    boolean isWithin(long scopeEpoch, long epoch) {
        return epoch == scopeEpoch || (epoch > scopeEpoch && isOwn(epoch));
    }
}
