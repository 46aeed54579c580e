package dev.reknit.runtime.circuitbreaker;

import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes the attempts of one call through its breaker. */
final class BreakerLayer implements Layer, AdmittedAttempt.Source {
    private final BreakerPolicy policy;
    private final Run run;
    private final Breaker breaker;

    /** The ticket of the current attempt. */
    private long ticket;

    /** The current attempt; null unless the breaker has admitted it and waits for its outcome. */
    private @Nullable AdmittedAttempt admitted;

    /** The attempt to which the current attempt belongs; null if there is none. */
    private @Nullable AdmittedAttempt enclosing;

    BreakerLayer(BreakerPolicy policy, Run run, Breaker breaker, long ticket) {
        this.policy = policy;
        this.run = run;
        this.breaker = breaker;
        this.ticket = ticket;
        if (ticket == Ticket.UNWATCHED) {
            enclosing = policy.enclosing(breaker);
        } else if (isIn()) {
            admitted = AdmissionStack.take(breaker.id);
        }
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        ticket = Admission.NOT_ENTERED;
        enclosing = policy.enclosing(breaker);
        ticket = enclosing == null ? policy.enter(breaker) : Ticket.UNWATCHED;
        admitted = ticket == Ticket.UNWATCHED ? null : new AdmittedAttempt(breaker.id);
        return null;
    }

    @Override
    public @Nullable AdmittedAttempt admitted() {
        return admitted;
    }

    @Override
    public long after() {
        boolean succeeded = false;
        try {
            if (isIn() && enclosing != null) {
                policy.endedWithin(enclosing, breaker, run);
            } else if (isIn()) {
                succeeded = policy.ended(breaker, ticket, run);
            }
        } finally {
            leave(succeeded);
        }
        return PASS;
    }

    @Override
    public @Nullable Runnable abandoned() {
        if (isIn()) {
            breaker.forget(ticket, policy.clock());
        }
        leave(false);
        return null;
    }

    private void leave(boolean succeeded) {
        if (admitted != null) {
            boolean unused = admitted.end(succeeded);
        }
        admitted = null;
        enclosing = null;
        ticket = Admission.LEFT;
    }

    private boolean isIn() {
        return ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT;
    }
}
