package dev.reknit.runtime.redundancy;

import dev.reknit.BulkheadException;
import dev.reknit.Strategy;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DetachedAttempt;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.LazyStage;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.event.InstanceEvent;
import dev.reknit.runtime.internal.Interrupts;
import dev.reknit.runtime.threads.AttemptThreads;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An attempt of a {@link PoolCall} that may call several instances at once, or abandon one that does not answer. For a
 * blocking caller, the instances are called on other threads, since only such calls can be abandoned.
 *
 * <p>Attempts end, and timers fire, on any thread. The resulting <i>decisions</i> run on one thread at a time, in order
 * of arrival: a thread that arrives while another is deciding leaves its step in a queue. So decisions need no lock,
 * and may call application code, such as a result predicate. Starting new attempts and completing the caller's future
 * happen outside decisions, since those may take any time.
 *
 * <p>{@link LazyStage#start} or {@link #await} starts the call. Each {@link Attempt} is <i>settled</i> once: by {@link #ended}
 * if the instance answers, by {@link #hung} if its time is up, by {@link #notStarted} if it gets no thread, or by
 * {@link Attempt#cancel}. The first three normally lead to {@link #judge}.
 */
final class ConcurrentCall extends LazyStage {
    private final Failover failover;
    private final Run run;
    private final FieldPlan plan;
    private final Environment environment;
    /** The caller's context, in which decisions and attempts run. */
    private final CapturedContext carried;
    /** Counts the votes; null unless the strategy is {@code VOTE}. */
    private final @Nullable Election election;

    private final Queue<Step> steps = new ConcurrentLinkedQueue<>();

    /** The number of steps that have not finished. The thread that raises it from 0 runs them. */
    private final AtomicInteger pendingSteps = new AtomicInteger();

    /** The attempts that a decision has scheduled, and that start after it. */
    private final Queue<Attempt> scheduledAttempts = new ConcurrentLinkedQueue<>();

    /** Completes the caller's future after the decision that has set it. */
    private final AtomicReference<@Nullable Runnable> completion = new AtomicReference<>();

    /** The threads that are in {@link #startScheduled}. */
    private final Queue<Thread> startingThreads = new ConcurrentLinkedQueue<>();

    /** The attempts that are not settled. Accessed only within decisions. */
    private final List<Attempt> running = new ArrayList<>();

    /** Whether the call has its outcome. Accessed only within decisions. */
    private boolean over;

    /**
     * A decision: a step that never runs concurrently with another step of the same call. If it throws, the call fails
     * with that exception.
     */
    interface Step {
        void run() throws Throwable;
    }

    ConcurrentCall(Failover failover, Run run) {
        this.run = run;
        this.failover = failover;
        this.plan = failover.plan();
        this.environment = failover.environment();
        this.carried = run.carried();
        this.election = plan.strategy() == Strategy.VOTE ? new Election(failover, this) : null;
    }

    @Override
    protected void begin() {
        decide(() -> {
            if (election != null) {
                election.begin();
            } else {
                schedule(failover.first());
            }
        });
    }

    /** Begins the call and waits for its outcome. */
    @Nullable
    Object await() throws Throwable {
        begin();
        try {
            return AttemptThreads.await(this, environment);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            throw cause == null ? failed : cause;
        } catch (InterruptedException stop) {
            cancel(true);
            Interrupts.restoreUnlessDeclared(failover.target().method(), stop);
            throw stop;
        }
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        if (completeExceptionally(new CancellationException())) {
            decide(() -> {
                running.forEach(each -> failover.abandoned(each.choice));
                endAndCancelAttempts();
            });
        }
        return isCancelled();
    }

    // ---- Decisions

    /**
     * Runs a step as a decision, or leaves it to the thread that is deciding. Then does the work that decisions defer.
     */
    private void decide(Step step) {
        steps.add(step);
        if (pendingSteps.getAndIncrement() == 0) {
            do {
                decideNext();
            } while (pendingSteps.decrementAndGet() > 0);
        }
        Runnable end = completion.getAndSet(null);
        if (end != null) {
            end.run();
        }
        startScheduled();
    }

    private void decideNext() {
        try {
            carried.run(() -> {
                steps.remove().run();
                return null;
            });
        } catch (Throwable failure) {
            fail(failure);
        }
        if (election != null && over && running.isEmpty()) {
            election.closed();
        }
    }

    /**
     * Starts the waiting attempts. Does nothing if this thread is already in this method, whose loop then starts them,
     * so that attempts that end immediately do not deepen the stack.
     */
    private void startScheduled() {
        Thread current = Thread.currentThread();
        if (scheduledAttempts.isEmpty() || startingThreads.contains(current)) {
            return;
        }
        startingThreads.add(current);
        Executor executor = carried.executor();
        try {
            for (Attempt next = scheduledAttempts.poll(); next != null; next = scheduledAttempts.poll()) {
                if (executor == null) {
                    next.begin();
                } else {
                    executor.execute(next::begin);
                }
            }
        } finally {
            startingThreads.remove(current);
        }
    }

    // ---- Actions of decisions, including those of the Election

    /** Schedules a call of an instance, to start after this decision. */
    void schedule(Choice choice) {
        Attempt attempt = new Attempt(choice);
        running.add(attempt);
        scheduledAttempts.add(attempt);
    }

    /**
     * Runs a step when a future completes, unless the call has ended by then. It runs on another thread, so that a
     * queue of calls does not overflow one stack.
     */
    void after(CompletableFuture<?> awaited, Step step) throws Throwable {
        if (awaited.isDone()) {
            step.run();
            return;
        }
        Step unlessOver = () -> {
            if (!over) {
                step.run();
            }
        };
        DetachedAttempt onOtherThread = new DetachedAttempt(carried, () -> {
            decide(unlessOver);
            return null;
        });
        awaited.thenRun(onOtherThread::start);
    }

    /**
     * Runs a task that brings a stateful instance up to date, on another thread and with a time limit.
     *
     * @param then the decision that follows, unless the call has ended; it receives the failure, or null
     */
    void synchronize(Choice choice, long limitNanos, CapturedContext.Task task, Consumer<@Nullable Throwable> then) {
        DetachedAttempt work = new DetachedAttempt(carried, task);
        CompletableFuture<@Nullable Throwable> outcome = new CompletableFuture<>();
        Cancellable timer = environment.scheduler().schedule(limitNanos, () -> {
            outcome.complete(new TimeoutException(
                    plan.site() + ": " + choice.name() + " took longer than " + Nanos.text(limitNanos)
                            + " to get the state; raise Redundant.timeout if that is normal",
                    Duration.ofNanos(limitNanos)));
            threads(choice).abandon(work, true);
        });
        choice.acquire();
        try {
            threads(choice).start(work);
        } catch (RuntimeException noThread) {
            outcome.complete(noThread);
            work.withdraw();
        }
        work.whenComplete((_, failure) -> {
            choice.release();
            timer.cancel();
            outcome.complete(failure);
        });
        outcome.thenAccept(failure -> decide(() -> {
            if (!over) {
                then.accept(failure);
            }
        }));
    }

    private AttemptThreads threads(Choice choice) {
        return AttemptThreads.of(environment, plan.site(), choice.record().threads);
    }

    List<Attempt> running() {
        return running;
    }

    boolean isOver() {
        return over;
    }

    /** Completes the call with a result. */
    void succeed(@Nullable Object value) {
        over = true;
        completion.set(() -> complete(value));
    }

    /** Completes the call with an exception that the instances agree on. */
    void throwAnswer(Throwable failure) {
        over = true;
        completion.set(() -> completeExceptionally(failure));
    }

    /** Fails the call, and cancels all running attempts. */
    void fail(Throwable failure) {
        if (!over) {
            completion.set(() -> completeExceptionally(failure));
        }
        endAndCancelAttempts();
    }

    /** Marks the call as over, and cancels all attempts. */
    void endAndCancelAttempts() {
        over = true;
        for (Attempt each : List.copyOf(running)) {
            each.cancel();
        }
    }

    /** Limits the remaining time of the attempts that are still running. */
    void limitRunning(long nanos) {
        for (Attempt each : running) {
            each.limit(nanos);
        }
    }

    /** Invokes a member, and returns the stage of an asynchronous result. */
    @Nullable
    Object start(Choice choice) throws Throwable {
        Object result = failover.invoke(choice);
        return failover.target().asynchronous() ? run.staged(result) : result;
    }

    // ---- Outcomes of attempts

    private void ended(Attempt attempt, @Nullable Object value, @Nullable Throwable thrown) throws Throwable {
        try {
            boolean wasRunning = attempt.settle();
            if (wasRunning) {
                judge(attempt, value, failover.assess(attempt.choice, value, thrown));
            }
        } finally {
            // Track the result last, because tracking may close it, and a late vote must be compared first.
            run.track(value);
        }
    }

    /**
     * Acts on the outcome of an attempt: counts its vote, ends the call, or fails over. {@code failed} is null for a
     * success.
     */
    private void judge(Attempt attempt, @Nullable Object value, @Nullable FailedAttempt failed) throws Throwable {
        if (election != null) {
            election.ended(attempt.choice, value, failed);
        } else if (failed == null) {
            failover.succeeded(attempt.choice);
            succeed(value);
            endAndCancelAttempts();
        } else {
            boolean mayFailOver = failover.failed(attempt.choice, failed, /* callerWaits= */ false);
            if (mayFailOver) {
                failOver();
            } else {
                // Unless the outcome is a result, deliver throws it.
                succeed(failover.deliver(failed));
                endAndCancelAttempts();
            }
        }
    }

    /** Schedules the next member. If there is none, the call ends, unless another attempt may still succeed. */
    private void failOver() throws Throwable {
        Choice next = failover.next();
        if (next != null) {
            failover.reportFailover(next);
            schedule(next);
        } else if (running.isEmpty()) {
            // Unless it has a result to deliver, giveUp throws.
            succeed(failover.giveUp());
        }
    }

    /** Handles an instance that has exceeded its time limit. */
    private void hung(Attempt attempt, long limitNanos) throws Throwable {
        attempt.choice.count(plan, /* hasSucceeded= */ false);
        boolean wasRunning = attempt.cancel();
        if (!wasRunning) {
            return;
        }
        TimeoutException failure = new TimeoutException(
                plan.site() + ": " + failover.target().name() + " of " + attempt.choice.name() + " took longer than "
                        + Nanos.text(limitNanos) + "; raise Redundant."
                        + (limitNanos == plan.timeoutNanos() ? "timeout" : "delay") + " if that is normal",
                Duration.ofNanos(limitNanos));
        judge(attempt, null, new FailedAttempt(Fault.HUNG, failure, Verdict.TRANSIENT, null));
    }

    /**
     * Handles an attempt for which no thread was available, usually because earlier calls of the instance hang. Other
     * instances are tried regardless of {@code failOn}.
     */
    private void notStarted(Attempt attempt, RuntimeException reason) throws Throwable {
        if (!(reason instanceof BulkheadException)) {
            throw reason;
        }
        boolean wasRunning = attempt.settle();
        if (wasRunning) {
            judge(attempt, null, new FailedAttempt(Fault.HUNG, reason, Verdict.NOT_EXECUTED, null));
        }
    }

    /** Hedges a slow instance by calling another one as well. */
    private void hedge(Attempt attempt) {
        if (attempt.settled || over) {
            return;
        }
        boolean mayRunTwice = !failover.target().consumes() && failover.permits(Repeat.IF_IDEMPOTENT, attempt.choice);
        if (!mayRunTwice) {
            return;
        }
        Choice next = failover.next();
        if (next != null) {
            if (environment.wants(InstanceEvent.Slow.class)) {
                environment.publish(new InstanceEvent.Slow(
                        plan.site(),
                        failover.target().name(),
                        attempt.choice.name(),
                        next.name(),
                        now() - attempt.beganNanos));
            }
            schedule(next);
        }
    }

    private long now() {
        return environment.clock().nanoTime();
    }

    /** A call of one instance. */
    final class Attempt {
        private final Choice choice;
        private final List<Cancellable> timers = new ArrayList<>();
        private volatile long beganNanos;
        /** Whether the instance is or was called, so that the duration of this attempt is recorded. */
        private volatile boolean begun;
        /** Whether {@link #cancel} has ended this attempt. {@link #begin} checks it, since the two may race. */
        private volatile boolean cancelled;
        /** The pending outcome; null until the instance has been called. */
        private volatile @Nullable CompletionStage<?> stage;

        /** Whether the outcome of this attempt is known or no longer needed. Accessed only within decisions. */
        private boolean settled;

        Attempt(Choice choice) {
            this.choice = choice;
        }

        Choice choice() {
            return choice;
        }

        /** Starts the timers and calls the instance. Runs outside decisions. */
        private void begin() {
            // Failover.first and next have already acquired the member, whereas a voter is acquired only below.
            // Acquiring twice, or releasing without having acquired, does nothing.
            if (cancelled) {
                choice.release();
                return;
            }
            beganNanos = now();
            begun = true;
            choice.acquire();
            if (plan.timeoutNanos() > 0) {
                limit(plan.timeoutNanos());
            }
            if (plan.strategy() == Strategy.FASTEST) {
                decideAfter(plan.delayNanos(), () -> hedge(this));
            }
            if (election == null && failover.target().asynchronous()) {
                addTimer(failover.watchDeadline(choice));
            }
            CompletionStage<?> outcome;
            try {
                outcome = call();
            } catch (RuntimeException noThread) {
                begun = false;
                choice.release();
                decide(() -> notStarted(this, noThread));
                return;
            }
            stage = outcome;
            if (cancelled) {
                cancelStage(outcome);
            }
            outcome.whenComplete((value, failure) -> {
                choice.releaseAfter(run.rest(value));
                decide(() -> ended(this, value, failure == null ? null : Stages.unwrapped(failure)));
            });
            if (outcome instanceof LazyStage) {
                startWork(outcome);
            }
        }

        private void startWork(CompletionStage<?> work) {
            try {
                carried.run(() -> {
                    LazyStage.start(work);
                    return null;
                });
            } catch (Throwable broken) {
                work.toCompletableFuture().completeExceptionally(broken);
            }
        }

        /** Calls the instance: a blocking method on another thread, an asynchronous one on this thread. */
        private CompletionStage<?> call() {
            if (!failover.target().asynchronous()) {
                DetachedAttempt attempt = new DetachedAttempt(carried, () -> failover.invoke(choice));
                threads(choice).start(attempt);
                return attempt;
            }
            try {
                Object result = carried.run(() -> start(choice));
                if (Stages.isMissing(result, run.method())) {
                    return failedFuture(Stages.missing(run.method()));
                }
                return result instanceof CompletionStage<?> outcome ? outcome : completedFuture(result);
            } catch (Throwable thrown) {
                return failedFuture(thrown);
            }
        }

        /** Lets the attempt count as hung if it is not settled within a time. */
        private void limit(long nanos) {
            decideAfter(nanos, () -> hung(this, nanos));
        }

        private void decideAfter(long nanos, Step step) {
            addTimer(environment.scheduler().schedule(nanos, () -> decide(step)));
        }

        private void addTimer(Cancellable timer) {
            synchronized (timers) {
                timers.add(timer);
            }
        }

        /** Marks this attempt as finished. Returns false if it already was. */
        private boolean settle() {
            if (settled) {
                return false;
            }
            settled = true;
            running.remove(this);
            if (begun) {
                choice.record().took(now() - beganNanos, now());
            }
            synchronized (timers) {
                timers.forEach(Cancellable::cancel);
            }
            return true;
        }

        /** Cancels this attempt. Returns false if it has already finished. */
        private boolean cancel() {
            boolean wasRunning = settle();
            if (!wasRunning) {
                return false;
            }
            cancelled = true;
            choice.countAbandoned(plan);
            CompletionStage<?> outcome = stage;
            if (outcome != null) {
                cancelStage(outcome);
            }
            return true;
        }

        private void cancelStage(CompletionStage<?> stage) {
            if (stage instanceof DetachedAttempt attempt) {
                threads(choice).abandon(attempt, true);
            } else {
                Stages.cancel(stage, true);
            }
        }
    }
}
