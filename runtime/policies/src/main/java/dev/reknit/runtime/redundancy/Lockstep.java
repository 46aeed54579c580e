package dev.reknit.runtime.redundancy;

import dev.reknit.Stateful;
import dev.reknit.runtime.Environment;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stateful instances of a voting group in the same state. Calls are made one at a time. An instance that has
 * dissented, failed, missed a call or just joined receives the state of the last majority before it votes.
 *
 * <p>A call without a majority cannot be rolled back, so after such a call no instance's state is trusted until there
 * is a majority again. If most instances did not execute that call, those instances will form the next majority.
 * Otherwise, the instances that did not execute the call first catch up by executing it. Thread-safe.
 */
final class Lockstep {
    /** The number of missed calls beyond which an instance counts as behind, and needs a transfer of state. */
    private static final int MAX_MISSED = 100;

    private static final StateTransfer BY_INTERFACE = new StateTransfer() {
        @Override
        public boolean isFor(Object[] instances) {
            return Arrays.stream(instances).allMatch(Stateful.class::isInstance);
        }

        @Override
        @SuppressWarnings("unchecked") // All instances of a field use the same state type.
        public void copy(Object from, Object to) throws Exception {
            ((Stateful<Object>) to).restore(((Stateful<?>) from).checkpoint());
        }
    };

    /** Completes when all queued calls are done. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** Whether the last call had no majority. */
    private volatile boolean disputed;

    /** A member of the last majority, which may have left the group since. */
    private volatile @Nullable MemberRecord witness;

    /** Returns the means of transferring state among the instances, or null if they are stateless. */
    static @Nullable StateTransfer transfer(Object[] instances, Environment environment) {
        StateTransfer durable = environment.existingPart(StateTransfer.class);
        if (BY_INTERFACE.isFor(instances)) {
            return BY_INTERFACE;
        }
        return durable != null && durable.isFor(instances) ? durable : null;
    }

    /**
     * Queues a call.
     *
     * @param done completes when no instance is busy with the call any more
     * @return a future that completes when it is the call's turn
     */
    synchronized CompletableFuture<?> enqueue(CompletableFuture<?> done) {
        CompletableFuture<?> before = last;
        last = CompletableFuture.allOf(before, done);
        return before;
    }

    boolean isDisputed() {
        return disputed;
    }

    /**
     * Returns an instance that has the state of the majority, preferably one that is not failing; null if there is
     * none.
     *
     * <p>If all instances are behind and there has never been a majority, none could ever be brought up to date. They
     * are then first marked as up to date.
     */
    @Nullable
    MemberRecord donor(Roster roster) {
        if (witness == null && roster.records().stream().allMatch(each -> each.behind)) {
            roster.records().forEach(each -> each.behind = false);
        }
        return disputed
                ? null
                : roster.records().stream()
                        .filter(each -> !each.behind)
                        .min(Comparator.comparing(each -> each.availability.isDown()))
                        .orElse(witness);
    }

    /** Records that a call had a majority, and marks all other instances as behind. */
    void agreed(Roster roster, BitSet majority) {
        disputed = false;
        witness = roster.record(majority.nextSetBit(0));
        for (int i = 0; i < roster.size(); i++) {
            roster.record(i).behind = !majority.get(i);
            roster.record(i).missed.clear();
        }
    }

    /**
     * Records a call without a majority.
     *
     * @param executed the instances that have executed it, or may have
     */
    void disagreed(Failover failover, ConcurrentCall call, BitSet executed) {
        disputed |= !executed.isEmpty();
        Roster roster = failover.roster();
        int[] unchanged = IntStream.range(0, roster.size())
                .filter(each -> !executed.get(each) && !roster.record(each).behind)
                .toArray();
        // No instance has to catch up if none has executed the call, or if the unchanged ones form a majority.
        if (executed.isEmpty()
                || 2 * Arrays.stream(unchanged).mapToDouble(failover::weight).sum() > failover.totalWeight()) {
            return;
        }
        for (int each : unchanged) {
            MemberRecord record = roster.record(each);
            // The task executes the missed call later, and waits for an asynchronous result.
            record.missed.add(() -> call.start(failover.choice(each)) instanceof CompletionStage<?> stage
                    ? stage.toCompletableFuture().get()
                    : null);
            record.behind = record.missed.size() > MAX_MISSED;
        }
    }
}
