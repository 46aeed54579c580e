package dev.reknit.runtime.internal;

import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Describes how the ticket of a policy passes from the thread that has begun an asynchronous attempt to the thread that
 * ends it. Immutable.
 *
 * @param frameId the id of the ticket's frame in the {@link AdmissionStack}; 0 if it has no frame
 * @param limit the time limit that the ticket stands for
 * @param accepts selects the tickets that can be transferred; null for all
 * @param onSuccess runs before the admission is left, or instead if the ticket stands for a time limit; null for none
 * @param running counts the attempts that hold a permit; null unless the ticket is a permit
 * @param keeper replaces the admission's {@code leave} if a stream continues; null unless the ticket is a permit
 */
public record TicketTransfer(
        long frameId,
        Limit limit,
        @Nullable LongPredicate accepts,
        @Nullable Success onSuccess,
        @Nullable IntSupplier running,
        @Nullable Keeper keeper) {
    /** The transfer of a policy that has no ticket, or one that is valid on any thread. */
    public static final TicketTransfer PLAIN = new TicketTransfer(0, Limit.NONE, null, null, null, null);

    /** The transfer of a ticket from the watch, at whose deadline the attempt must end. */
    public static final TicketTransfer TIMEOUT = new TicketTransfer(0, Limit.ENDS_ATTEMPT, null, null, null, null);

    /** The kinds of time limits. Each but the first has a ticket from the environment's watch. */
    public enum Limit {
        NONE,
        /** The limit matters only to nested calls, and after a failure. */
        PASSIVE,
        ENDS_ATTEMPT
    }

    /** Receives the success of an attempt. */
    @FunctionalInterface
    public interface Success {
        /**
         * Records the success.
         *
         * @param running counts the other attempts in the call's bulkhead
         */
        void accept(@Nullable Object self, @Nullable Object key, IntSupplier running);
    }

    /** Keeps the permit of an attempt that has succeeded until the rest of its stream has ended. */
    @FunctionalInterface
    public interface Keeper {
        /** Returns false, and changes nothing, if the policy needs its layer. */
        boolean keep(long ticket, AdmittedAttempt attempt, CompletableFuture<?> rest);
    }

    /** Returns the transfer of a ticket from the watch that does not end the attempt. */
    public static TicketTransfer ofLimit(Success onSuccess) {
        return new TicketTransfer(0, Limit.PASSIVE, null, onSuccess, null, null);
    }

    /** Returns the transfer of a breaker's ticket. */
    public static TicketTransfer ofBreaker(long frameId, LongPredicate accepts, Success onSuccess) {
        return new TicketTransfer(frameId, Limit.NONE, accepts, onSuccess, null, null);
    }

    /** Returns the transfer of a bulkhead's permit. */
    public static TicketTransfer ofPermit(long frameId, IntSupplier running, Keeper keeper) {
        return new TicketTransfer(frameId, Limit.NONE, null, null, running, keeper);
    }
}
