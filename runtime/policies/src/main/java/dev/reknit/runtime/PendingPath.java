package dev.reknit.runtime;

import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.internal.TicketTransfer.Limit;
import dev.reknit.runtime.time.Watch;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the tickets of a policy chain's {@link PendingCall}s between threads, as the {@link TicketTransfer} of each
 * policy describes. Thread-safe.
 *
 * <p>Two kinds of tickets are bound to the thread that got them: those with a frame in its {@link AdmissionStack}, and
 * those of its {@link Watch}. {@link #lift} frees both. The thread that ends the attempt {@linkplain #restoreFrames
 * restores} them, and then either leaves the admissions or creates the layers, like a call that has stayed on one
 * thread.
 */
final class PendingPath {
    private static final int NO_SLOT = -1;

    final PolicyChain chain;

    /** Whether the policy chain's calls can be pending without a run. */
    final boolean isOpen;

    /** Whether a ticket is a permit of a bulkhead. */
    final boolean holdsPermit;

    /** Whether the only policy is a pool, which needs no ticket. */
    final boolean isOfPool;

    /** See {@link Plan#callsAgain()}. */
    final boolean callsAgain;

    /** The calls that wait for their timeout; null if the policy chain has none. */
    final @Nullable PendingCallTimer pendingCallTimer;

    /** The policies' own admissions, without the wrappers of the policy chain's variant. */
    private final Admission[] admissions;

    private final TicketTransfer[] transfers;
    private final IntSupplier running;
    private final int timeoutSlot;
    private final int keyParameter;

    /** The number of tickets that have a frame. */
    private final int frames;

    PendingPath(PolicyChain chain) {
        this.chain = chain;
        Guarded method = chain.method();
        List<TicketTransfer> bySlot = chain.needsSlowPath() || method.isIntercepted()
                ? null
                : chain.plan().transfers();
        transfers = bySlot == null ? new TicketTransfer[0] : bySlot.toArray(new TicketTransfer[0]);
        admissions = chain.plan().admissions().toArray(new Admission[0]);
        IntSupplier permits = null;
        int timeout = NO_SLOT;
        int withFrame = 0;
        boolean hasUsualOrder = true;
        for (int slot = 0; slot < transfers.length; slot++) {
            TicketTransfer each = transfers[slot];
            // A bulkhead may refuse to be left, so no policy inside it may have recorded the success by then.
            hasUsualOrder &= permits == null || each.equals(TicketTransfer.PLAIN);
            permits = permits == null ? each.running() : permits;
            timeout = each.limit() == Limit.ENDS_ATTEMPT ? slot : timeout;
            withFrame += each.frameId() == 0 ? 0 : 1;
        }
        isOpen = bySlot != null && hasUsualOrder;
        isOfPool = method.isPooled();
        holdsPermit = permits != null;
        running = permits == null ? () -> 0 : permits;
        timeoutSlot = timeout;
        frames = withFrame;
        pendingCallTimer = timeout == NO_SLOT ? null : new PendingCallTimer(chain.environment());
        callsAgain = chain.plan().callsAgain();
        keyParameter = method.keyParameter();
    }

    // ---- on the caller's thread

    /** Returns the tickets of a call that has entered no admission. The first slot is used even without one. */
    long[] newTickets() {
        long[] tickets = new long[Math.max(1, admissions.length)];
        Arrays.fill(tickets, Admission.NOT_ENTERED);
        return tickets;
    }

    /** Enters the admissions as woven code does. */
    void enter(long[] tickets, @Nullable Object self, @Nullable Object[] arguments) throws Throwable {
        Object key = key(arguments);
        tickets[0] = chain.slot0.enter(self, key);
        for (int slot = 1; slot < admissions.length; slot++) {
            tickets[slot] = admissions[slot].enter(self, key);
        }
    }

    /** Returns whether a call that has entered all admissions can do without a run. */
    boolean accepts(long[] tickets) {
        if (!isOpen || tickets.length < transfers.length || chain.environment().tracing() != null) {
            return false;
        }
        for (int slot = 0; slot < transfers.length; slot++) {
            TicketTransfer each = transfers[slot];
            long ticket = PolicyChain.ownTicket(tickets[slot]);
            boolean lacksFrame = each.frameId() != 0 && ticket == Admission.QUIET;
            if (lacksFrame || (each.accepts() != null && !each.accepts().test(ticket))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the timeout has passed. Call it before {@link #lift}. */
    boolean isLate(long[] tickets) {
        return timeoutSlot != NO_SLOT && watch().leftNanos(tickets[timeoutSlot]) == 0;
    }

    /**
     * Frees the tickets from this thread, and replaces each that is a time limit with its deadline.
     *
     * @param shares whether nested calls can still begin, and so need the attempts of the frames
     * @return those attempts, outermost first; none if no other call knows or needs them
     */
    AdmittedAttempt[] lift(long[] tickets, boolean shares) {
        boolean isNoticed = frames > 0 && !AdmissionStack.dropUnnoticed(frames);
        AdmittedAttempt[] admitted =
                isNoticed || (shares && frames > 0) ? new AdmittedAttempt[frames] : AdmittedAttempt.NONE;
        for (int slot = transfers.length - 1, frame = frames; slot >= 0; slot--) {
            TicketTransfer each = transfers[slot];
            if (each.limit() != Limit.NONE) {
                long ticket = tickets[slot];
                tickets[slot] = watch().endNanos(ticket);
                boolean _ = watch().leave(ticket);
            } else if (admitted.length > 0 && each.frameId() != 0) {
                admitted[--frame] = isNoticed
                        ? AdmissionStack.take(each.frameId(), frameTicket(slot, tickets))
                        : new AdmittedAttempt(each.frameId(), frameTicket(slot, tickets), /* tally= */ 0);
            }
        }
        return admitted;
    }

    // ---- on any thread, with lifted tickets

    long timeoutNanos(long[] tickets) {
        return tickets[timeoutSlot];
    }

    /** Returns the earliest of the time limits. */
    Deadline deadline(long[] tickets) {
        int earliest = NO_SLOT;
        for (int slot = 0; slot < transfers.length; slot++) {
            if (transfers[slot].limit() != Limit.NONE
                    && (earliest == NO_SLOT || tickets[slot] - tickets[earliest] < 0)) {
                earliest = slot;
            }
        }
        return earliest == NO_SLOT ? Deadline.NONE : Deadline.at(chain.environment(), tickets[earliest]);
    }

    /** Puts the frames on this thread, which must be in the call's {@link CapturedContext}. */
    void restoreFrames(long[] tickets, AdmittedAttempt[] admitted) {
        long _ = AdmissionStack.bind(admitted, /* hides= */ false); // The context undoes it.
        for (int slot = 0; slot < transfers.length && admitted.length == 0; slot++) {
            if (transfers[slot].frameId() != 0) {
                AdmissionStack.push(AdmissionStack.ofThread(), transfers[slot].frameId(), frameTicket(slot, tickets));
            }
        }
    }

    /** Registers the time limits on this thread, from which their layers take them. */
    void restoreLimits(long[] tickets) {
        for (int slot = 0; slot < transfers.length; slot++) {
            if (transfers[slot].limit() != Limit.NONE) {
                long leftNanos = tickets[slot] - chain.environment().clock().nanoTime();
                tickets[slot] = watch().enter(Math.max(0, leftNanos), /* interrupts= */ false);
            }
        }
    }

    /**
     * Leaves the admissions after a success. Returns false, and changes nothing, if a policy needs its layer.
     *
     * @param rest the rest of a stream, which keeps a permit; null for none
     */
    boolean leave(
            long[] tickets,
            @Nullable Object self,
            @Nullable Object[] arguments,
            CompletableFuture<?> attempt,
            AdmittedAttempt[] admitted,
            @Nullable CompletableFuture<?> rest) {
        Object key = key(arguments);
        for (int slot = transfers.length - 1; slot >= 0; slot--) {
            TicketTransfer each = transfers[slot];
            if (each.onSuccess() != null) {
                each.onSuccess().accept(self, key, running);
            }
            long ticket = PolicyChain.ownTicket(tickets[slot]);
            if (each.limit() != Limit.NONE || ticket == Admission.QUIET) {
                continue;
            }
            // The frame of a permit is the innermost.
            boolean isLeft = rest != null && each.keeper() != null
                    ? each.keeper().keep(ticket, admitted[admitted.length - 1], rest)
                    : admissions[slot].leave(ticket, self, key, attempt);
            if (!isLeft) {
                return false;
            }
        }
        Arrays.fill(tickets, 0, transfers.length, Admission.LEFT);
        return true;
    }

    /** Only the frame of a breaker holds the ticket. */
    private long frameTicket(int slot, long[] tickets) {
        return transfers[slot].running() == null ? tickets[slot] : 0;
    }

    private @Nullable Object key(@Nullable Object[] arguments) {
        return keyParameter < 0 ? null : arguments[keyParameter];
    }

    private Watch watch() {
        return chain.environment().watch();
    }
}
