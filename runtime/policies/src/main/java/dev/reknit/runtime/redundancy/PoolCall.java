package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Gate;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.SlowPathSignal;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One call of a pool, executed in the same way as a call of a guarded method. An attempt either invokes one member, or
 * is a {@link ConcurrentCall} of several members. The {@link Failover} makes the decisions.
 *
 * <p>The <i>fast path</i> is {@link #call}: a first attempt that succeeds at once. Any other call takes the <i>slow
 * path</i>, on which the {@link PooledMethod} creates a {@link Run} with this object as a {@link Layer}. The run calls
 * {@link #after} with each outcome, and {@link #make} for each further attempt that {@code after} requests.
 */
final class PoolCall implements PooledMethod.Call, Layer {
    private final Failover failover;
    private final PooledMethod path;
    private @Nullable Run run;

    /** The member of the running or next attempt; null if there is none. */
    private @Nullable Choice current;

    /** The rejection of the first result. It is kept here because the result is checked before the run is created. */
    private @Nullable FailedAttempt rejection;

    /** What an asynchronous call awaits before its first attempt: the member list and first probes; or null. */
    private @Nullable CompletableFuture<?> pendingMembers;

    private Cancellable deadlineWatch = () -> {};

    PoolCall(Failover failover) {
        this(failover, null);
    }

    /** Continues after a direct call of a member. */
    PoolCall(Failover failover, @Nullable Choice first) {
        this.failover = failover;
        this.path = failover.target().path();
        this.current = first;
    }

    /** Makes the call. As in a woven method, a first attempt that succeeds at once needs no run. */
    @Nullable
    Object call() throws Throwable {
        if (failover.plan().isConcurrent()) {
            return path.start(this);
        }
        Object result = null;
        try {
            pendingMembers = failover.awaitMembers();
            if (pendingMembers == null) {
                enterFirstAttempt();
                result = make();
            }
        } catch (Throwable failure) {
            return failed(failure);
        }
        // No attempt was made. This is outside the try block, because failures of the slow path must not restart it.
        if (pendingMembers != null) {
            return path.start(this);
        }
        boolean completed = tryComplete(result);
        if (!completed) {
            return returned(result);
        }
        if (AttemptMark.isUsed()) {
            path.firstAttempts().leave();
        }
        return result;
    }

    /**
     * Admits a first attempt to the fast path. Only a process that uses {@link AttemptMark}s needs to check.
     * {@link #call} undoes this after a success; on the slow path, the run takes the attempt over.
     *
     * @throws SlowPathSignal which {@link #call} passes to {@link #failed}, so that the attempt is made on the slow
     *     path
     */
    private void enterFirstAttempt() {
        if (AttemptMark.isUsed() && !path.firstAttempts().enter()) {
            throw SlowPathSignal.TAKEN;
        }
    }

    /** Credits and releases the member if the first result is complete and good, and returns whether it is. */
    @Override
    public boolean tryComplete(@Nullable Object result) {
        Choice choice = Objects.requireNonNull(current);
        if (path.asynchronous() && !Gate.succeededAlready(result)) {
            return false;
        }
        try {
            Object value = path.asynchronous() && result instanceof CompletableFuture<?> done ? done.join() : result;
            rejection = failover.assess(choice, value, /* thrown= */ null);
        } catch (Throwable broken) {
            return false; // The layer will test the result again, and then fail the call.
        }
        if (rejection == null) {
            choice.release();
            succeeded(choice);
        }
        return rejection == null;
    }

    /** Credits a member, unless it has returned only after the caller's deadline. */
    private void succeeded(Choice choice) {
        boolean wasBlamed = Group.isOverdue() && failover.blameIfOverdue(choice);
        if (!wasBlamed) {
            failover.succeeded(choice);
        }
    }

    /** Continues on the slow path after a first attempt that has thrown. */
    @Nullable
    Object failed(Throwable failure) throws Throwable {
        return path.failed(this, failure);
    }

    /** Continues on the slow path after a first attempt whose result is pending or was not accepted. */
    @Nullable
    Object returned(@Nullable Object result) throws Throwable {
        return path.returned(this, result);
    }

    @Override
    public @Nullable Object make() throws Throwable {
        if (failover.plan().isConcurrent()) {
            ConcurrentCall race = new ConcurrentCall(failover, Objects.requireNonNull(run));
            return path.asynchronous() ? race : race.await();
        }
        if (current == null) {
            current = failover.first();
        }
        return failover.invoke(current);
    }

    @Override
    public Layer around(Run begun) {
        run = begun;
        failover.continueIn(begun);
        return this;
    }

    @Override
    public @Nullable CompletionStage<?> before() {
        return pendingMembers != null ? pendingMembers : failover.awaitMembers();
    }

    @Override
    public CompletionStage<?> started(CompletionStage<?> stage) {
        if (current != null) {
            deadlineWatch = failover.watchDeadline(current);
        }
        return stage;
    }

    /** Judges an attempt. Returns {@code PASS} to end the call, or a delay of 0 to try the next member at once. */
    @Override
    public long after() throws Throwable {
        Run call = Objects.requireNonNull(run);
        Choice choice = endAttempt();
        if (choice == null) {
            return PASS;
        }
        choice.releaseAfter(call.rest(call.value()));
        FailedAttempt attempt = rejection != null ? rejection : failover.assess(choice, call.value(), call.failure());
        rejection = null;
        if (attempt == null) {
            succeeded(choice);
            return PASS;
        }
        boolean mayFailOver = failover.failed(choice, attempt, /* callerWaits= */ !path.asynchronous());
        if (!mayFailOver) {
            // Unless the outcome is a result, deliver throws it.
            call.succeed(failover.deliver(attempt));
            return PASS;
        }
        call.fail(attempt.failure());
        current = failover.next();
        if (current == null) {
            // Likewise, giveUp throws unless it has a result to deliver.
            call.succeed(failover.giveUp());
            return PASS;
        }
        failover.reportFailover(current);
        return 0;
    }

    @Override
    public void interrupted() {
        var _ = abandoned();
    }

    @Override
    public @Nullable Runnable abandoned() {
        Choice choice = endAttempt();
        if (choice != null) {
            choice.release();
            failover.abandoned(choice);
        }
        return null;
    }

    private @Nullable Choice endAttempt() {
        Choice choice = current;
        current = null;
        deadlineWatch.cancel();
        return choice;
    }

    @Override
    public @Nullable Object self() {
        return failover.owner();
    }

    @Override
    public @Nullable Object[] arguments() {
        return failover.arguments();
    }

    @Override
    public List<Object> members() {
        return Arrays.asList(failover.roster().instances());
    }
}
