package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Warns if a sorted collection is recovered in another order than it was saved in. Earlier releases stored a comparator
 * such as {@code nullsFirst(lambda)} as a wrapper and the name of the lambda, which may combine to another order once
 * the code is edited. Elements that are out of order are not enough for a warning, since merging checkpoints appends
 * the added ones. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class SavedOrders {
    private @Nullable Object lastOutOfOrder;
    private boolean isReported;

    /** Checks the next saved element or key, before it is added to its collection. */
    @SuppressWarnings("unchecked") // The comparator accepts the elements of its collection.
    public void check(Object collection, @Nullable Object next) {
        if (isReported || collection == lastOutOfOrder) {
            return;
        }
        Comparator<?> order = null;
        Object earlier = null;
        if (collection instanceof SortedSet<?> set && !set.isEmpty()) {
            order = set.comparator();
            earlier = set.last();
        } else if (collection instanceof SortedMap<?, ?> map && !map.isEmpty()) {
            order = map.comparator();
            earlier = map.lastKey();
        } else if (collection instanceof PriorityQueue<?> queue && !queue.isEmpty()) {
            order = queue.comparator();
            earlier = queue.peek();
        }
        if (order != null && next != null && ((Comparator<@Nullable Object>) order).compare(earlier, next) > 0) {
            lastOutOfOrder = collection;
            // Warn only if recovery has combined the comparator from pieces, into an order that no field has.
            isReported = WholeComparators.isReassembled(order);
            if (isReported) {
                Environment.current()
                        .publish(RuntimeCode.RECOVERY_ORDER_CHANGED.with(
                                next.getClass().getName()));
            }
        }
    }
}
