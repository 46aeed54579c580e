package dev.reknit.runtime.circuitbreaker;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.circuitbreaker.NestedCounting.Ending;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.LateRejections;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Passes the attempts of one call through its breaker. An attempt gets its {@link Ticket} in {@link #before}, unless it
 * is the first and brings one from the fast path. It ends in {@link #after} or {@link #abandoned}.
 *
 * <p><i>Inner</i> calls are those made within an attempt on the same breaker. They add their outcomes to the
 * <i>tally</i> of its {@link AdmittedAttempt}. When the attempt ends, {@link NestedCounting} decides from that tally
 * whether the attempt or its inner calls count. It tells methods apart by {@link BreakerPolicy#number}.
 */
final class BreakerLayer implements Layer, AdmittedAttempt.Source {
    private final BreakerPolicy policy;
    private final Run run;
    private final Breaker breaker;

    /** The thread that made the call. Its enclosing calls must learn of a failure, on whichever thread it occurs. */
    private final Thread caller;

    /** The ticket of the current attempt; {@code NOT_ENTERED} or {@code LEFT} while there is none. */
    private long ticket;

    /** The current attempt; null unless it is running and other calls can be nested in it. */
    private @Nullable AdmittedAttempt current;

    /** The attempt to which the current attempt belongs; null if there is none. */
    private @Nullable AdmittedAttempt enclosing;

    /**
     * Whether the current attempt began on the fast path without a <i>frame</i>, its entry in the
     * {@link AdmissionStack}. Its inner calls could then not find it, and their outcomes were noted by thread.
     */
    private boolean frameless;

    BreakerLayer(BreakerPolicy policy, Run run, Breaker breaker, long ticket) {
        this.policy = policy;
        this.run = run;
        this.breaker = breaker;
        this.caller = run.callersThread();
        this.ticket = ticket;
        if (holdsTicket() && policy.hasInnerCalls(ticket)) {
            frameless = Ticket.isFrameless(ticket);
            NestedCounting counting = breaker.counting();
            // Continue the first attempt: take over its frame, or reconstruct what the frame would have held.
            begin(
                    frameless
                            ? new AdmittedAttempt(
                                    breaker.id, counting.ticketWithFrame(ticket), counting.framelessTally())
                            : AdmissionStack.take(breaker.id, ticket));
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        // If the breaker rejects the attempt, enter throws, and the layer must not appear to hold a ticket.
        ticket = Admission.NOT_ENTERED;
        ticket = policy.enter(breaker, AdmissionStack.ofThread());
        if (policy.hasInnerCalls(ticket)) {
            begin(new AdmittedAttempt(breaker.id, ticket, /* tally= */ 0));
        }
        return null;
    }

    private void begin(AdmittedAttempt attempt) {
        current = attempt;
        ticket = attempt.ticket();
        if (Ticket.isNested(ticket)) {
            AdmittedAttempt found = AdmissionStack.enclosing(breaker.id);
            // Another thread may have ended the enclosing attempt since the admission.
            enclosing = found != null ? found : new AdmittedAttempt(breaker.id, ticket, AdmittedAttempt.ENDED);
            breaker.counting().innerBegan(ticket, policy.number(), enclosing);
        }
    }

    @Override
    public @Nullable AdmittedAttempt admitted() {
        return current;
    }

    /**
     * Notes that this breaker has rejected an inner call of an attempt that it had admitted. A part of the attempt has
     * then run, so retries and pools must not take the rejection as proof that the call was not executed.
     */
    @Override
    public void failedBy(Throwable cause) {
        if (holdsTicket() && cause instanceof CircuitBreakerOpenException open && breaker.hasThrown(open)) {
            LateRejections.add(open);
        }
    }

    @Override
    public long after() {
        if (holdsTicket()) {
            Throwable failure = run.failure();
            // The tally of a frameless attempt lacks the failures of inner calls on the application's own threads.
            boolean hadInnerFailure =
                    frameless && failure != null && breaker.counting().isCausedByOtherMethod(failure, policy.number());
            Ending ending = Ending.NEUTRAL;
            try {
                ending = policy.judge(breaker, ticket, run);
                if (policy.weighsRunningAttempts()) {
                    // The breaker stays closed while the running attempts could still outweigh its failures.
                    breaker.stillRunning(run.runningAttempts());
                }
            } finally {
                leave(ending, (hadInnerFailure ? InnerTally.FAILED : 0) | (frameless ? InnerTally.FRAMELESS : 0));
            }
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        if (holdsTicket()) {
            leave(Ending.CANCELLED, 0);
        }
        return null;
    }

    /** Ends the current attempt, and passes its outcome and its tally on to be counted. */
    private void leave(Ending ending, long extraTallyFlags) {
        long endedTicket = ticket;
        AdmittedAttempt outer = enclosing;
        long tally = current == null ? 0 : current.end(InnerTally.end(ending == Ending.FAILURE));
        current = null;
        enclosing = null;
        frameless = false;
        ticket = Admission.LEFT;
        breaker.counting()
                .ended(endedTicket, tally | extraTallyFlags, ending, policy.number(), outer, caller, policy.clock());
    }

    private boolean holdsTicket() {
        return ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT;
    }
}
