package dev.reknit.runtime;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.context.Tenants;
import dev.reknit.runtime.input.Inputs;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.repeat.AttemptMark;
import org.jspecify.annotations.Nullable;

/**
 * Makes the attempts of one {@link Run}, once its layers have admitted them. For each attempt, a driver calls
 * {@link #begin}, then {@link #next} for a blocking call or {@link #start} for an asynchronous one, and {@link #ended}
 * when the run has the attempt's outcome.
 *
 * <p>Each attempt has a <i>mark</i>, which counts the non-idempotent calls within it; see {@link Repeats}.
 */
final class AttemptRunner {
    private final Run run;

    /** The body; null if it is the guarded method's own. */
    private final @Nullable Attempt body;

    /** The target of further attempts; null for the body. */
    private @Nullable Invoker alternate;

    /** The arguments that attempts consume; null until {@link #inputs()} needs them. */
    private @Nullable Inputs inputs;

    /** The binding of {@link MarkedAttempt#begin}, while the woven method makes an attempt on the caller's thread. */
    private AttemptMark.@Nullable Binding wovenAttempt;

    /** The events of attempts; null unless a listener or tracer needs them. */
    private @Nullable AttemptEvents events;

    /** The tenant of all attempts; null until a policy asks for it. */
    private @Nullable String tenant;

    AttemptRunner(Run run, @Nullable Attempt body) {
        this.run = run;
        this.body = body;
    }

    /**
     * Prepares a call that has left the fast path before its first attempt: discards the mark of that attempt, and
     * records the positions of the arguments for further attempts.
     */
    void prepare() {
        run.repeats().discardFirstAttempt();
        Inputs rewindable = run.method().hasRewindableParameter() ? inputs() : null;
        if (rewindable != null) {
            rewindable.recordPositions();
        }
    }

    /** Returns the arguments that attempts consume; null unless the target is a method with parameters. */
    @Nullable
    Inputs inputs() {
        if (inputs == null && run.method() instanceof GuardedMethod method && run.arguments().length > 0) {
            inputs = new Inputs(method.method(), run.arguments());
        }
        return inputs;
    }

    /** Begins an attempt, and publishes that if a listener or tracer needs attempt events. */
    void begin() {
        run.attemptBegins();
        if (run.environment().isFollowed() && !run.method().isPooled()) {
            events = events == null ? new AttemptEvents(run) : events;
            events.began();
        }
    }

    /**
     * Records whether a blocking call occupies the caller's thread for another attempt, or is finished with it. While
     * it does, code on the thread finds the call's {@link CallMemory}, and its events get the call's number.
     */
    void occupyThread(boolean occupied) {
        Run _ = CallMemory.swapAttempting(occupied ? run : null);
        if (run.isNumbered() && occupied) {
            CallNumbers.enter(run);
        } else if (run.isNumbered()) {
            CallNumbers.leave(run);
        }
    }

    /** Returns the invoker of the next blocking attempt; null if the woven method is to run its body itself. */
    @Nullable
    Invoker next() {
        // A layer may run the attempt on another thread, so the mark is bound inside the layers.
        MarkedAttempt plain = new MarkedAttempt(alternate);
        Invoker attempt = run.layers().within(plain);
        // The woven method can run the body only if no layer wraps it, and its target is unchanged.
        if (attempt != plain || alternate != null) {
            return attempt;
        }
        try {
            wovenAttempt = plain.begin();
            return null;
        } catch (RefusedCallException rejection) {
            // Another attempt has started a non-idempotent call. The rejection becomes the outcome of this one.
            return (target, given) -> {
                throw rejection;
            };
        }
    }

    /** Makes the next attempt of a method that returns a stage, or a concurrent copy of the running attempt. */
    @Nullable
    Object start() throws Throwable {
        try (Environment.Binding _ = run.layers().deadline().bind()) {
            return startAttempt();
        }
    }

    private @Nullable Object startAttempt() throws Throwable {
        Invoker plain = alternate == null ? this::invokeBody : alternate;
        // Unlike in next(), the mark encloses everything, because starting the result's work is part of the attempt.
        try (AttemptMark.Binding _ = new MarkedAttempt(/* target= */ null).begin()) {
            return run.staged(run.layers().within(plain).invoke(run.self(), run.arguments()));
        }
    }

    private @Nullable Object invokeBody(@Nullable Object target, @Nullable Object[] given) throws Throwable {
        Run before = CallMemory.swapAttempting(run);
        try {
            return body == null ? run.method().body().invoke(target, given) : body.make();
        } finally {
            Run _ = CallMemory.swapAttempting(before);
        }
    }

    /** Ends the attempt on this thread, and publishes its outcome if its start was published. */
    void ended() {
        if (wovenAttempt != null) {
            wovenAttempt.close();
            wovenAttempt = null;
        }
        if (events != null) {
            events.ended();
        }
    }

    /** Records that the running attempt was abandoned, and may still read the arguments. */
    void abandoned() {
        Inputs used = inputs();
        if (used != null) {
            used.leave();
        }
    }

    /** See {@link Run#rewind}. */
    @Nullable
    String rewind() {
        // If an earlier attempt has begun, the arguments were rewound before the latest one.
        Inputs used = run.wasNotStarted() ? null : inputs();
        return used == null ? null : used.rewind(run.classification().isDeclaredIdempotent());
    }

    /** Returns the body that an engine has passed; null for the guarded method's own. */
    @Nullable
    Attempt body() {
        return body;
    }

    /** See {@link Run#attempt}. */
    void redirect(@Nullable Invoker target) {
        alternate = target;
    }

    /** Returns the subscription that a guard makes the attempts for; null for any other call. */
    @Nullable
    LazyCall<?> guardedSubscription() {
        return body instanceof LazyCall.Source<?> source ? source.subscription() : null;
    }

    /** Returns the call of a pool that the attempts belong to; null for a method. */
    PooledMethod.@Nullable Call poolCall() {
        return body instanceof PooledMethod.Call call ? call : null;
    }

    /**
     * Runs each invocation as an attempt, on whichever thread calls it. The attempt binds two things to that thread:
     * its mark, which tracks nested non-idempotent calls, and its admissions, which nested calls may share.
     */
    private final class MarkedAttempt implements Invoker {
        /** The invoker to call; null to call the method's body. */
        private final @Nullable Invoker target;

        private final AdmittedAttempt[] admitted = run.layers().admittedAttempts();

        MarkedAttempt(@Nullable Invoker target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(@Nullable Object receiver, @Nullable Object[] given) throws Throwable {
            try (AttemptMark.Binding _ = begin()) {
                return target == null ? invokeBody(receiver, given) : target.invoke(receiver, given);
            }
        }

        /** Begins the attempt on this thread, until the result is closed. */
        AttemptMark.Binding begin() {
            AttemptMark.Binding mark = run.repeats().beginAttempt();
            if (admitted.length == 0) {
                return mark;
            }
            long before = AdmissionStack.bind(admitted, /* hides= */ false);
            return new AttemptMark.Binding() {
                @Override
                public void close() {
                    AdmissionStack.unbind(before);
                    mark.close();
                }
            };
        }
    }

    /** Implements {@link Run#tenant}. */
    String tenant(Object policy) {
        String known = tenant != null ? tenant : Tenants.require(policy);
        tenant = known;
        return known;
    }
}
