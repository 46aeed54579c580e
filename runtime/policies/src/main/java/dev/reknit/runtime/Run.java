package dev.reknit.runtime;

import dev.reknit.FaultToleranceException;
import dev.reknit.RateLimitException;
import dev.reknit.RefusedCallException;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Event.AttemptBegan;
import dev.reknit.runtime.event.Event.AttemptEnded;
import dev.reknit.runtime.input.Inputs;
import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.internal.DurableAttempts;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.internal.UnfinishedWork;
import dev.reknit.runtime.repeat.AttemptMark;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A call that has left the fast path, as its {@link Layer}s see it: the target, the arguments and the outcome so far.
 * {@link CallDriver} drives blocking calls, and {@link StageDriver} asynchronous ones. Used by one thread at a time.
 *
 * @apiNote SPI, for authors of extensions.
 */
public final class Run {
    private final Way way;
    private final Guarded method;
    private final @Nullable Object self;
    private @Nullable Object[] arguments;
    private final Environment environment;
    private final LayerChain layers;

    /** The body; null if it is the guarded method's own. */
    private final @Nullable Attempt body;

    private @Nullable Object value;
    private @Nullable Throwable failure;
    private @Nullable DurableAttempts durableAttempts;

    /**
     * The arguments that can be read only once; null if there are none, or they were not {@linkplain #prepare
     * prepared}.
     */
    private @Nullable Inputs inputs;

    /** The target of further attempts; null for the body. */
    private @Nullable Invoker alternate;

    /** Converts the result of an attempt to a stage; null if no conversion is needed. */
    private @Nullable UnaryOperator<@Nullable Object> staging;

    /** The function that finds the work that continues after an attempt's value; null if no work ever continues. */
    private @Nullable Function<Object, @Nullable CompletableFuture<?>> rests;

    /** See {@link #timedFor()}. */
    private final int timedFor;

    /** The listener that made the call; null if none did. */
    private final @Nullable ListenerFrame causedBy = ListenerFrame.current();

    /** The number that identifies this call in events. Assigned when the first event needs it. */
    private volatile long number;

    /** The latest attempt; null unless attempts are published. */
    private @Nullable Followed followed;

    /** Whether the latest attempt is still running. */
    private boolean attempting;

    /** The spans of this call; null unless calls are traced. */
    private final @Nullable CallTrace trace;

    private final Repeats repeats;

    /**
     * The thread binding of the attempt mark, which tracks nested non-idempotent calls, and of the admissions, while the woven method makes an
     * attempt on the caller's thread. The binding is closed when the attempt ends.
     */
    private AttemptMark.@Nullable Binding marked;

    private final CallMemory memory;
    private final Object generation = Host.generation();

    /** The stage that the caller holds. */
    private @Nullable GuardedStage callersStage;

    /** The {@linkplain DependentStage#origin origin} of the stage of the last attempt. */
    private @Nullable Object attemptOrigin;

    /** The classification of the current outcome; null until it is needed. */
    private @Nullable Verdict verdict;

    /** The closeable results of this call; null until an attempt returns such a result. */
    private volatile @Nullable OpenResults open;

    /** Whether the outcome is final, so that results that arrive from now on no longer reach the caller. */
    private volatile boolean delivered;

    /** The tracker of the attempt's unfinished work; null unless a bulkhead needs to know when that work has ended. */
    private volatile @Nullable UnfinishedWork unfinishedWork;

    /** Counts the attempts in this call's bulkhead; null if it has none. */
    private @Nullable IntSupplier running;

    /** Whether the latest attempt ended before the body ran. */
    private boolean notStarted;

    private boolean over;
    private boolean fallback;
    private boolean counted;

    /** An attempt whose start and end are published. */
    private record Followed(int attempt, long sinceNanos) {}

    /**
     * Creates the layers for a call that has begun.
     *
     * @param tickets the results of the admissions, by slot; null if the call has reached none
     * @param body the code of each attempt; null for the {@linkplain Guarded#body() method's own}
     * @param timedFor see {@link #timedFor()}
     */
    Run(
            Way way,
            @Nullable Object self,
            @Nullable Object[] arguments,
            long @Nullable [] tickets,
            @Nullable Attempt body,
            int timedFor) {
        this.way = way;
        this.method = way.method();
        this.self = self;
        this.arguments = arguments;
        this.environment = way.environment();
        this.body = body;
        this.timedFor = timedFor;
        this.trace = way.plan().isEmpty() || method.isPooled() || environment.tracing() == null
                ? null
                : CallTrace.begin(environment, method.site());
        this.repeats = new Repeats(this, way, !way.detours() && (tickets != null || !method.isPooled()));
        this.layers = new LayerChain(this, way, tickets, body);
        this.memory = new CallMemory(self, method.method());
    }

    /**
     * Returns the memory that all attempts share.
     *
     * @hidden Internal; not part of the API.
     */
    public CallMemory memory() {
        return memory;
    }

    /** Returns the method that was called. */
    public Guarded method() {
        return method;
    }

    /** Returns the receiver; null for a static method. */
    public @Nullable Object self() {
        return self;
    }

    /** Returns the arguments. The array must not be modified. */
    public @Nullable Object[] arguments() {
        return arguments;
    }

    /** Returns the argument whose parameter is marked as the key; null if there is none. */
    public @Nullable Object key() {
        int parameter = method.keyParameter();
        return parameter < 0 ? null : arguments[parameter];
    }

    /** Returns the environment, with the clock, randomness and listeners. */
    public Environment environment() {
        return environment;
    }

    /** Returns the sampling weight of this call's durations; 0 if it is not timed. */
    public int timedFor() {
        return timedFor;
    }

    /** Captures the context for other threads. Call it on the caller's thread. */
    public CapturedContext carried() {
        return CapturedContext.of(environment, method.site().owner());
    }

    /**
     * Returns whether the call must not be retried because its container is closing. Destruction callbacks keep their
     * retries, since they may be the last opportunity to deliver data.
     *
     * @hidden Internal; not part of the API.
     */
    public boolean isStopped() {
        return hasHostStopped() && (method.asynchronous() || !Host.isClosingThread());
    }

    boolean hasHostStopped() {
        return method.isIntercepted() ? ((InterceptedMethod) method).isClosed() : Host.hasStopped(self, generation);
    }

    /** Prepares the arguments and marks before the first attempt, so that further attempts are possible. */
    void prepare() {
        repeats.detoured();
        if (method.readsOnce()) {
            inputs = Inputs.of(method.method().getParameterTypes(), arguments, body == null && method.hasBody());
            arguments = inputs.given();
        }
    }

    /**
     * Rewinds stream arguments to their positions before the first attempt.
     *
     * @return null on success; otherwise the reason why they cannot be rewound
     */
    public @Nullable String rewind() {
        return inputs == null ? null : inputs.rewind();
    }

    /** Returns whether an argument can be read only once, so that concurrent attempts would compete for its data. */
    public boolean readsOnce() {
        return method.readsOnce();
    }

    /** Returns the exception of the last attempt; null if it returned. */
    public @Nullable Throwable failure() {
        return failure;
    }

    /** Returns the result of the last attempt; null also if it threw. */
    public @Nullable Object value() {
        return value;
    }

    /** Makes a failure the outcome. */
    public void fail(Throwable outcome) {
        failure = outcome;
        value = null;
        verdict = null;
    }

    /** Makes a result the outcome. */
    public void succeed(@Nullable Object outcome) {
        failure = null;
        value = outcome;
        verdict = null;
        track(outcome);
    }

    /** Makes a policy's rejection the outcome. The attempt was not started. */
    void reject(Throwable rejection) {
        notStarted();
        fail(rejection);
        if (verdict().repeat() != Repeat.NEVER) {
            verdict = verdict().with(Repeat.ALWAYS);
        }
    }

    /**
     * Records that the latest attempt has ended before the body ran.
     *
     * @hidden Internal; not part of the API.
     */
    public void notStarted() {
        notStarted = true;
    }

    /** Returns whether the latest attempt ended before the body ran, such as by a rejection or in a queue. */
    public boolean wasNotStarted() {
        return notStarted;
    }

    /**
     * Returns the tracker of work that outlives the attempt and holds its bulkhead permit; null if the attempt has no
     * such permit.
     *
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("exports")
    public @Nullable UnfinishedWork unfinishedWork() {
        return unfinishedWork;
    }

    /**
     * Sets the tracker with which the work of the attempt is registered; null for none.
     *
     * @hidden Internal; not part of the API.
     */
    @SuppressWarnings("exports")
    public void unfinishedWork(@Nullable UnfinishedWork work) {
        unfinishedWork = work;
    }

    /** Returns the classification of the current outcome. */
    public Verdict verdict() {
        if (verdict == null) {
            verdict = classification().verdict(self, value, failure);
            if (!way.plan().awaitsPermits()
                    && failure != null
                    && FailureMatcher.isCausedBy(failure, RateLimitException.class)) {
                verdict = verdict.after(Duration.ZERO);
            }
        }
        return verdict;
    }

    /**
     * Returns whether the idempotency of this call permits another attempt under a condition, and logs the reason if it
     * does not.
     */
    public boolean permits(Repeat condition) {
        return repeats.permits(condition, null, "", failure != null ? failure : value);
    }

    Repeats repeats() {
        return repeats;
    }

    /**
     * Returns the classification settings of the method.
     *
     * @hidden Internal; not part of the API.
     */
    public Classification classification() {
        return way.plan().classification();
    }

    /**
     * Registers the result of an attempt. A closeable result is closed unless it is returned to the application. May be
     * called from any thread, even after the call has ended.
     */
    public void track(@Nullable Object result) {
        if (result == null || !classification().closesDiscarded()) {
            return;
        }
        AutoCloseable resource =
                result instanceof AutoCloseable own ? own : classification().resource(result);
        if (resource != null) {
            OpenResults results = openResults();
            results.add(result, resource);
            if (delivered) {
                results.closeExcept(value, failure);
            }
        }
    }

    private synchronized OpenResults openResults() {
        OpenResults results = open == null ? new OpenResults(this) : open;
        open = results;
        return results;
    }

    /**
     * Registers the results in a failure that a policy is about to drop.
     *
     * @hidden Internal; not part of the API.
     */
    public void trackResultsOf(Throwable dropped) {
        if (dropped instanceof FaultToleranceException) {
            OpenResults.carriedBy(dropped).forEach(this::track);
        }
    }

    /**
     * Leaves the results that a failure carries open, because a fallback receives that failure.
     *
     * @hidden Internal; not part of the API.
     */
    public void handOver(Throwable received) {
        OpenResults results = open;
        if (results != null) {
            results.handOver(received);
        }
    }

    /** Frees the connections that earlier attempts hold. */
    void beforeRetry() {
        OpenResults results = open;
        if (results != null) {
            results.closeUnique();
        }
    }

    /**
     * Called when the caller has completed or cancelled its stage itself, and so receives only the value of that stage.
     */
    void preempted(@Nullable Object received) {
        value = received;
        failure = null;
        closeDiscarded();
    }

    private void closeDiscarded() {
        delivered = true;
        OpenResults results = open;
        if (results != null) {
            results.closeExcept(value, failure);
        }
    }

    /** Redirects further attempts to another target; null restores the body. */
    public void attempt(@Nullable Invoker target) {
        alternate = target;
    }

    /** Returns whether any listener wants events of a type. */
    public boolean wants(Class<? extends Event> type) {
        return environment.wants(type);
    }

    /** Notifies the listeners. */
    public void publish(Event event) {
        environment.publish(event, null, this);
    }

    /** Returns the listener that made the call; null if no listener did. */
    @Nullable
    ListenerFrame causedBy() {
        return causedBy;
    }

    /** Returns the number that identifies this call in events. */
    synchronized long number() {
        if (number == 0) {
            number = CallNumbers.ofRun(failure);
        }
        return number;
    }

    /** Records whether the caller's thread makes another attempt of this call, or is finished with it. */
    void attempted(boolean again) {
        Run unused = CallMemory.attempting(again ? this : null);
        if (number != 0 && again) {
            CallNumbers.enter(this);
        } else if (number != 0) {
            CallNumbers.leave(this);
        }
    }

    /** Publishes the start of an attempt, if a listener or tracer needs attempt events. */
    void attemptBegins() {
        notStarted = false;
        if (environment.isFollowed() && !method.isPooled()) {
            int attempt = followed == null ? 1 : followed.attempt + 1;
            followed = new Followed(attempt, environment.clock().nanoTime());
            attempting = true;
            publish(new AttemptBegan(method.site(), attempt));
        }
    }

    /**
     * Unbinds the mark of the attempt, and publishes the attempt's outcome if a listener or tracer needs attempt
     * events.
     */
    void attemptEnds() {
        if (marked != null) {
            marked.close();
            marked = null;
        }
        Followed latest = followed;
        boolean ends = attempting;
        attempting = false;
        if (ends && latest != null && environment.isFollowed()) {
            if (trace != null) {
                trace.attemptEnded(latest.sinceNanos, failure);
            }
            publish(new AttemptEnded(
                    method.site(), latest.attempt, environment.clock().nanoTime() - latest.sinceNanos, failure));
        }
    }

    /** Returns how many attempts are running in this call's bulkhead; 0 if it has none. */
    @Internal
    public int runningAttempts() {
        return running == null ? 0 : running.getAsInt();
    }

    /** Sets the source of {@link #runningAttempts()}. */
    @Internal
    public void runningAttempts(IntSupplier count) {
        running = count;
    }

    /** Returns whether a {@linkplain Layer#deadline deadline} of this call's layers has passed. */
    @Internal
    public boolean isPastDeadline() {
        return layers.deadline().leftNanos() == 0;
    }

    /** Returns whether the call has ended and {@link #value()} is its result. Called by woven code. */
    public boolean isOver() {
        return over;
    }

    /**
     * Abandons a running attempt for which a layer supplies the outcome. Inner layers receive {@link Layer#abandoned()}
     * instead of that outcome. Call it once per attempt, before setting the outcome.
     *
     * @param by the layer
     * @param going completes when the attempt finishes
     */
    public void abandon(Layer by, CompletionStage<?> going) {
        if (inputs != null) {
            inputs.leave();
        }
        going.thenAccept(this::track);
        layers.abandon(by, going);
    }

    /** Records in the metrics that a fallback is used. */
    public void fallback() {
        fallback = true;
    }

    PooledMethod.@Nullable Call poolCall() {
        return body instanceof PooledMethod.Call call ? call : null;
    }

    LayerChain layers() {
        return layers;
    }

    /** Makes the outcome final, closes discarded results and counts the call. */
    void end() {
        over = true;
        repeats.end();
        closeDiscarded();
        if (trace != null && !counted) {
            trace.ended(failure, fallback);
        }
        count(failure == null);
    }

    /** Counts a call that the caller has cancelled, once its work has ended. */
    void cancelled() {
        attemptEnds();
        if (trace != null && !counted) {
            trace.cancelled();
        }
        count(false);
    }

    private void count(boolean returned) {
        if (!counted) {
            counted = true;
            way.ended(returned, fallback);
        }
    }

    /** Returns the invoker of the next attempt; null if the woven method is to run its body itself. */
    @Nullable
    Invoker attempt() {
        MarkedAttempt plain = new MarkedAttempt(alternate);
        Invoker attempt = layers.within(plain);
        if (attempt != plain || alternate != null || (inputs != null && inputs.isReplaced())) {
            return attempt;
        }
        try {
            marked = plain.begin();
            return null;
        } catch (RefusedCallException rival) {
            return (target, given) -> {
                throw rival;
            };
        }
    }

    /** An invoker that runs each invocation as an attempt with its own mark and its admissions, on whichever thread calls it. */
    private final class MarkedAttempt implements Invoker {
        /** The invoker to call; null to call the method's body. */
        private final @Nullable Invoker target;

        private final AdmittedAttempt[] admitted = layers.admissions();

        MarkedAttempt(@Nullable Invoker target) {
            this.target = target;
        }

        @Override
        public @Nullable Object invoke(@Nullable Object receiver, @Nullable Object[] given) throws Throwable {
            try (AttemptMark.Binding ignored = begin()) {
                return target == null ? body(receiver, given) : target.invoke(receiver, given);
            }
        }

        /** Begins the attempt on this thread, until the result is closed. */
        AttemptMark.Binding begin() {
            AttemptMark.Binding mark = repeats.beginAttempt();
            if (admitted.length == 0) {
                return mark;
            }
            long before = AdmissionStack.bind(admitted, false);
            return new AttemptMark.Binding() {
                @Override
                public void close() {
                    AdmissionStack.unbind(before);
                    mark.close();
                }
            };
        }
    }

    /** Sets how a deferred result is started, and how its remaining work is found. */
    void stageBy(UnaryOperator<@Nullable Object> how, Function<Object, @Nullable CompletableFuture<?>> rest) {
        staging = how;
        rests = rest;
    }

    /** Returns the work that continues after the current value, such as the rest of a stream; null if there is none. */
    @Nullable
    CompletableFuture<?> rest() {
        return rest(value);
    }

    /**
     * Returns the work that continues after a value of any attempt; null if there is none.
     *
     * @hidden Internal; not part of the API.
     */
    public @Nullable CompletableFuture<?> rest(@Nullable Object first) {
        return rests == null || first == null ? null : rests.apply(first);
    }

    /**
     * Starts the work of a result and returns its stage. Returns a plain result unchanged.
     *
     * @hidden Internal; not part of the API.
     */
    public @Nullable Object staged(@Nullable Object result) {
        attemptOrigin = DependentStage.origin(result);
        Object stage;
        try (AttemptMark.Binding ignored = repeats.continueMemberAttempt()) {
            Object kept = keepingLateValue(result);
            stage = FutureStage.of(staging == null ? kept : staging.apply(kept), environment);
        }
        if (callersStage != null && stage instanceof FutureStage future) {
            callersStage.watches(future);
        }
        return stage;
    }

    /**
     * Returns a copy of a plain future, so that the policies cancel the copy instead of the original. The copy is
     * needed if the future's value must be closed, or a permit must be released when the future completes. Cancelling a
     * plain future that has no dependents does not stop its work, but hides its value and its completion. Cancelling
     * Feign's future drops the response in the same way, and a minimal stage cannot be cancelled.
     */
    private @Nullable Object keepingLateValue(@Nullable Object result) {
        UnfinishedWork work = unfinishedWork;
        if (result instanceof CompletableFuture<?> future
                && (Stages.isMinimal(future)
                        || future.getClass().getName().startsWith("feign.")
                        || ((way.hasCloseableValues() || (work != null && !future.isDone()))
                                && future.getClass() == CompletableFuture.class
                                && future.getNumberOfDependents() == 0))) {
            var unused = future.thenAccept(this::track);
            if (work != null) {
                work.add(future);
            }
            return future.toCompletableFuture().copy();
        }
        return result;
    }

    /** Records the stage that is returned to the caller. */
    void gives(GuardedStage stage) {
        callersStage = stage;
    }

    /** Returns the token by which dependent stages identify this call; null if it returns no stage. */
    @Nullable
    Object origin() {
        return DependentStage.origin(callersStage);
    }

    /** Returns whether the last attempt returned the stage of the given call, or a stage that depends on it. */
    boolean follows(@Nullable Object call) {
        return call != null && call == attemptOrigin;
    }

    /** Makes the next attempt of a method that returns a stage. */
    @Nullable
    Object start() throws Throwable {
        try (Environment.Binding ignored = layers.deadline().bind()) {
            return layers.started(makeAttempt());
        }
    }

    /**
     * Makes a concurrent copy of the running attempt.
     *
     * @return its result, which is a stage for an asynchronous method
     * @hidden Internal; not part of the API.
     */
    public @Nullable Object again() throws Throwable {
        try (Environment.Binding ignored = layers.deadline().bind()) {
            return makeAttempt();
        }
    }

    private @Nullable Object makeAttempt() throws Throwable {
        Invoker plain = alternate == null ? this::body : alternate;
        try (AttemptMark.Binding ignored = new MarkedAttempt(null).begin()) {
            return staged(layers.within(plain).invoke(self, arguments));
        }
    }

    private @Nullable Object body(@Nullable Object target, @Nullable Object[] given) throws Throwable {
        Run before = CallMemory.attempting(this);
        try {
            return body == null ? method.body().invoke(target, given) : body.make();
        } finally {
            Run unused = CallMemory.attempting(before);
        }
    }

    @Override
    public String toString() {
        return "Run[" + method.site() + "]";
    }

    /**
     * Returns the recorded attempts if this call is a step of a workflow.
     *
     * @hidden Internal; not part of the API.
     */
    public @Nullable DurableAttempts durableAttempts() {
        return durableAttempts;
    }

    /**
     * Makes this call a step of a workflow.
     *
     * @hidden Internal; not part of the API.
     */
    public void durableAttempts(DurableAttempts step) {
        durableAttempts = step;
    }

    /**
     * Lets {@link Layer#before} supply the result, so that no inner layer and no attempt runs.
     *
     * @hidden Internal; not part of the API.
     */
    public void answer(@Nullable Object result) {
        succeed(result);
        layers().skipAttempt();
    }
}
