package dev.reknit.runtime.state;

import dev.reknit.runtime.state.copy.PathSearch;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The objects that a call with a timeout has called, and whose state it may therefore have changed. A scope reuses its
 * instance. Not thread-safe.
 */
final class OtherReceivers {
    private static final int CAPACITY = 64;

    private final @Nullable Object[] receivers = new Object[CAPACITY];
    private int count;
    private boolean isIncomplete;

    /** Adds a receiver. Null stands for a static method, whose state is unknown. */
    void add(@Nullable Object receiver) {
        for (int i = 0; i < count; i++) {
            if (receivers[i] == receiver) {
                return;
            }
        }
        if (receiver == null || count == CAPACITY) {
            isIncomplete = true;
        } else {
            receivers[count++] = receiver;
        }
    }

    void addAll(OtherReceivers nested) {
        isIncomplete |= nested.isIncomplete;
        for (int i = 0; i < nested.count; i++) {
            add(nested.receivers[i]);
        }
    }

    boolean isEmpty() {
        return count == 0 && !isIncomplete;
    }

    /** Returns false only if none of the objects in a set is a receiver or one of its parts. */
    boolean mayReach(Set<Object> targets) {
        return isIncomplete || PathSearch.mayReach(Arrays.copyOf(receivers, count), targets);
    }

    void clear() {
        Arrays.fill(receivers, 0, count, null);
        count = 0;
        isIncomplete = false;
    }
}
