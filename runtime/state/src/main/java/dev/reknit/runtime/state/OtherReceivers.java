package dev.reknit.runtime.state;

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

    /** Whether a receiver may be durable. Its state outlasts the call, even if the call has created it. */
    private boolean mayBeDurable;

    /** Adds a receiver. Null stands for a static method, whose state is unknown. */
    void add(@Nullable Object receiver) {
        for (int i = 0; i < count; i++) {
            if (receivers[i] == receiver) {
                return;
            }
        }
        mayBeDurable |= receiver == null || InstanceLock.isDurable(receiver);
        if (receiver == null || count == CAPACITY) {
            isIncomplete = true;
        } else {
            receivers[count++] = receiver;
        }
    }

    void addAll(OtherReceivers nested) {
        isIncomplete |= nested.isIncomplete;
        mayBeDurable |= nested.mayBeDurable;
        for (int i = 0; i < nested.count; i++) {
            add(nested.receivers[i]);
        }
    }

    boolean isEmpty() {
        return count == 0 && !isIncomplete;
    }

    /**
     * Returns whether one of the objects in a set may be a receiver or one of its parts.
     *
     * @param areNew whether the call has created all of these objects
     */
    boolean mayReach(Set<Object> targets, boolean areNew) {
        Boolean found = PathSearch.reaches(Arrays.copyOf(receivers, count), targets::contains);
        boolean isUnknown = found == null || isIncomplete;
        return Boolean.TRUE.equals(found) || (isUnknown && (!areNew || mayBeDurable));
    }

    void clear() {
        Arrays.fill(receivers, 0, count, null);
        count = 0;
        isIncomplete = false;
        mayBeDurable = false;
    }
}
