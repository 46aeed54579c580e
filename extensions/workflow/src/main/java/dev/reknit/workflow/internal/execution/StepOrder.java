package dev.reknit.workflow.internal.execution;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.history.Replay;
import dev.reknit.workflow.internal.store.RunReason;
import dev.reknit.workflow.internal.values.Fingerprint;
import dev.reknit.workflow.internal.values.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Lets a replay succeed although the body calls its steps in another order than the history has. Unchanged code does so
 * only if it iterates over a set or map without a fixed order: a copy that a Java record's constructor has made, or one
 * that an earlier release recorded without its order.
 *
 * <p>This class collects the recorded values that the body receives, and examines them only after a mismatch. If one
 * has such a set or map, there are two remedies:
 *
 * <ol>
 *   <li>{@link #acceptOutOfTurn} moves the records of the unexpected call forward.
 *   <li>If the replay fails nevertheless, {@link Execution#inEitherOrder} repeats it in a second execution. That
 *       execution decodes values as earlier releases did, in which a Java record lost the order of the sets and maps
 *       that it copied.
 * </ol>
 */
final class StepOrder {
    static {
        Values.keepOrderIf(StepOrder::currentExecutionKeepsOrder);
    }

    private final Execution execution;
    private final Deque<Value> unexamined = new ArrayDeque<>();
    private boolean hasUnordered;

    /** Whether sets and maps keep their order when a decoded Java record copies them; false in a second execution. */
    private boolean keepsOrder = true;

    private record Value(Values encoding, StoredRecord record, int from) {}

    StepOrder(Execution execution) {
        this.execution = execution;
    }

    // ---- The values that the body has received

    /** Notes that the body receives the value at an offset in the payload of a record. Only a replay needs this. */
    void noteReceived(Values encoding, StoredRecord record, int from) {
        if (!execution.isLive() && !hasUnordered && from < record.payload().length) {
            unexamined.add(new Value(encoding, record, from));
        }
    }

    /** Returns whether a received value has a set or map whose order may differ between processes. */
    boolean hasUnorderedTable() {
        while (!hasUnordered && !unexamined.isEmpty()) {
            Value next = unexamined.remove();
            hasUnordered = next.encoding.hasUnorderedTable(next.record.payload(), next.from, /* keepsOrder= */ false);
        }
        return hasUnordered;
    }

    // ---- The first remedy

    /** Makes the records of a call the next ones, if the history has another step next and an order is not fixed. */
    void acceptOutOfTurn(String name, Fingerprint arguments) {
        Replay history = execution.history();
        if (!execution.isUndoing() && history.expectsOtherStep(name, arguments) && hasUnorderedTable()) {
            history.bringForward(name, arguments);
        }
    }

    // ---- The second remedy

    /** Returns whether a first execution has halted at steps that an earlier release may have ordered otherwise. */
    boolean needsSecondExecution(@Nullable Halt stop) {
        return keepsOrder && stop != null && new RunReason(stop.reason).isMismatch() && hasUnorderedTable();
    }

    void decodeAsEarlierReleases() {
        keepsOrder = false;
    }

    private static boolean currentExecutionKeepsOrder() {
        Execution execution = Execution.current();
        return execution != null && execution.order.keepsOrder;
    }
}
