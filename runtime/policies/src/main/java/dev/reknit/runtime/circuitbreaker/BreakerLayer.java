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

/** Passes the attempts of one call through its breaker. */
final class BreakerLayer implements Layer, AdmittedAttempt.Source {
    private final BreakerPolicy policy;
    private final Run run;
    private final Breaker breaker;
    private final Thread caller = Thread.currentThread();

    /** The ticket of the current attempt. */
    private long ticket;

    /** The current attempt; null unless it is running and other calls can be nested in it. */
    private @Nullable AdmittedAttempt admitted;

    /** The attempt to which the current attempt belongs; null if there is none. */
    private @Nullable AdmittedAttempt enclosing;

    /** Whether the current attempt began without a frame, so that inner calls on other threads could not find it. */
    private boolean quiet;

    BreakerLayer(BreakerPolicy policy, Run run, Breaker breaker, long ticket) {
        this.policy = policy;
        this.run = run;
        this.breaker = breaker;
        this.ticket = ticket;
        if (isAdmitted() && policy.hasInnerCalls(ticket)) {
            quiet = Ticket.isQuiet(ticket);
            NestedCounting counting = breaker.counting();
            begin(
                    quiet
                            ? new AdmittedAttempt(breaker.id, counting.resolve(ticket), counting.quietTally())
                            : AdmissionStack.take(breaker.id, ticket));
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        ticket = Admission.NOT_ENTERED;
        ticket = policy.enter(breaker, AdmissionStack.ofThread());
        if (policy.hasInnerCalls(ticket)) {
            begin(new AdmittedAttempt(breaker.id, ticket, 0));
        }
        return null;
    }

    private void begin(AdmittedAttempt attempt) {
        admitted = attempt;
        ticket = attempt.ticket();
        if (Ticket.isNested(ticket)) {
            AdmittedAttempt found = AdmissionStack.enclosing(breaker.id);
            // Another thread may have ended the enclosing attempt since the admission.
            enclosing = found != null ? found : new AdmittedAttempt(breaker.id, ticket, AdmittedAttempt.ENDED);
            breaker.counting().began(ticket, policy.number(), enclosing);
        }
    }

    @Override
    public @Nullable AdmittedAttempt admitted() {
        return admitted;
    }

    @Override
    public void failedBy(Throwable cause) {
        if (isAdmitted() && cause instanceof CircuitBreakerOpenException open && breaker.hasThrown(open)) {
            LateRejections.add(open);
        }
    }

    @Override
    public long after() {
        if (isAdmitted()) {
            Throwable failure = run.failure();
            boolean passesOn = quiet && failure != null && breaker.counting().passesOn(failure, policy.number());
            Ending ending = Ending.NEUTRAL;
            try {
                ending = policy.judge(breaker, ticket, run);
                if (policy.awaitsRunning()) {
                    breaker.stillRunning(run.runningAttempts());
                }
            } finally {
                leave(ending, (passesOn ? InnerTally.FAILED : 0) | (quiet ? InnerTally.QUIET : 0));
            }
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        if (isAdmitted()) {
            leave(Ending.CANCELLED, 0);
        }
        return null;
    }

    private void leave(Ending ending, long unreported) {
        long held = ticket;
        AdmittedAttempt outer = enclosing;
        long tally = admitted == null ? 0 : admitted.end(InnerTally.end(ending == Ending.FAILURE));
        admitted = null;
        enclosing = null;
        quiet = false;
        ticket = Admission.LEFT;
        breaker.counting().ended(held, tally | unreported, ending, policy.number(), outer, caller, policy.clock());
    }

    private boolean isAdmitted() {
        return ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT;
    }
}
