package dev.reknit.runtime;

import static dev.reknit.runtime.Admission.LEFT;
import static dev.reknit.runtime.Admission.NOT_ENTERED;
import static dev.reknit.runtime.Admission.QUIET;

import dev.reknit.runtime.internal.UnguardedFailure;
import org.jspecify.annotations.Nullable;

/**
 * The equivalent of a woven wrapper (see {@link Gate}) for the calls of a {@link Guard} or a {@link MethodGuard}, which
 * have no such wrapper.
 *
 * <p>A call enters the {@link Admission}s in the <i>slots</i> of its {@link PolicyChain}, keeps a <i>ticket</i> from
 * each, and runs the body. After a success it leaves them in reverse order. Any other outcome continues in a
 * {@link Run}.
 *
 * <p>Each of the eight slots has its own variable and call site. A loop would need to allocate an array of tickets, and
 * would have one JIT profile for all policies.
 */
final class SharedPath {
    private SharedPath() {}

    /**
     * Runs a call through the admissions and its first attempt.
     *
     * @param staged whether the body returns a stage
     */
    static @Nullable Object call(
            Gate gate, PolicyChain chain, boolean staged, @Nullable Object self, @Nullable Object key, Attempt body)
            throws Throwable {
        long t0 = NOT_ENTERED;
        long t1 = NOT_ENTERED;
        long t2 = NOT_ENTERED;
        long t3 = NOT_ENTERED;
        long t4 = NOT_ENTERED;
        long t5 = NOT_ENTERED;
        long t6 = NOT_ENTERED;
        long t7 = NOT_ENTERED;
        Object result;
        try {
            t0 = chain.slot0.enter(self, key);
            t1 = chain.slot1.enter(self, key);
            t2 = chain.slot2.enter(self, key);
            t3 = chain.slot3.enter(self, key);
            t4 = chain.slot4.enter(self, key);
            t5 = chain.slot5.enter(self, key);
            t6 = chain.slot6.enter(self, key);
            t7 = chain.slot7.enter(self, key);
            result = body.make();
        } catch (Throwable failure) {
            return failed(gate, chain, staged, new long[] {t0, t1, t2, t3, t4, t5, t6, t7}, failure, self, key, body);
        }
        // Leave the slots from the innermost outward. Each assignment is always true: it records that a slot has been
        // left, in case an outer slot returns false and the call continues on the slow path.
        if ((!staged || Gate.succeededAlready(result))
                && (t7 == QUIET || chain.slot7.leave(t7, self, key, result))
                && (t7 = LEFT) == LEFT
                && (t6 == QUIET || chain.slot6.leave(t6, self, key, result))
                && (t6 = LEFT) == LEFT
                && (t5 == QUIET || chain.slot5.leave(t5, self, key, result))
                && (t5 = LEFT) == LEFT
                && (t4 == QUIET || chain.slot4.leave(t4, self, key, result))
                && (t4 = LEFT) == LEFT
                && (t3 == QUIET || chain.slot3.leave(t3, self, key, result))
                && (t3 = LEFT) == LEFT
                && (t2 == QUIET || chain.slot2.leave(t2, self, key, result))
                && (t2 = LEFT) == LEFT
                && (t1 == QUIET || chain.slot1.leave(t1, self, key, result))
                && (t1 = LEFT) == LEFT
                && (t0 == QUIET || chain.slot0.leave(t0, self, key, result))) {
            return result;
        }
        return returned(chain, staged, new long[] {t0, t1, t2, t3, t4, t5, t6, t7}, result, self, key, body);
    }

    /**
     * Continues after a first attempt that threw or was not made.
     *
     * @param tickets by slot; null if the call has reached no admission
     */
    static @Nullable Object failed(
            Gate gate,
            PolicyChain chain,
            boolean staged,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object key,
            Attempt body)
            throws Throwable {
        Run run = gate.beginRun(chain, tickets, failure, self, arguments(key, body), body);
        if (run == null) {
            // The call has no run, for instance because the method has no policies.
            throw failure instanceof UnguardedFailure unguarded ? unguarded.failure() : failure;
        }
        return failed(run, staged, failure, body);
    }

    /** Like the method above, for a call that already has its run. */
    static @Nullable Object failed(Run run, boolean staged, Throwable failure, Attempt body) throws Throwable {
        return staged
                ? new StageDriver(run).failed(failure)
                : makeFurtherAttempts(CallDriver.failed(run, failure), body);
    }

    /** Continues after a first attempt that returned; see {@link #failed}. */
    static @Nullable Object returned(
            PolicyChain chain,
            boolean staged,
            long @Nullable [] tickets,
            @Nullable Object result,
            @Nullable Object self,
            @Nullable Object key,
            Attempt body)
            throws Throwable {
        // An asynchronous call needs no run if it has no policies, or if it is finished: a null stage counts as a
        // success, and without tickets no admission is waiting for the outcome.
        boolean isFinished = result == null && tickets == null;
        if (staged && (isFinished || chain.plan().isEmpty())) {
            return result;
        }
        if (staged) {
            return StageDriver.follow(chain, tickets, result, self, arguments(key, body), body);
        }
        Run run = new Run(chain, self, arguments(key, body), tickets, body, /* timedFor= */ 0);
        return makeFurtherAttempts(CallDriver.returned(run, result), body);
    }

    /** Makes further attempts until the run is over. */
    private static @Nullable Object makeFurtherAttempts(Run begun, Attempt body) throws Throwable {
        Run run = begun;
        while (!run.isOver()) {
            try {
                run.succeed(body.make());
            } catch (Throwable failure) {
                run.fail(failure);
            }
            run = CallDriver.ended(run);
        }
        return run.value();
    }

    /** Returns the arguments of a method's call; for a guard, its key and its lambda. */
    private static @Nullable Object[] arguments(@Nullable Object key, Attempt body) {
        return body instanceof MethodGuard.Call call ? call.arguments() : GuardedLambda.arguments(key, body);
    }
}
