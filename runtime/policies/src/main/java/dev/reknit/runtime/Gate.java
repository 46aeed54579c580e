package dev.reknit.runtime;

import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.input.Inputs;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.time.SystemTime;
import java.lang.invoke.MethodHandles;
import java.nio.Buffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The interceptor of one woven method: a constant of its class, through which woven code reaches the policies. In Java,
 * the wrapper of a method with {@code @Retry} would read
 *
 * <pre>{@code
 * Run run = null;
 * PolicyChain chain = GATE.begin(this);                    // null unless a success must be seen
 * do {
 *     R result;
 *     try {
 *         result = reknit$fetch(name);                     // the body
 *     } catch (Throwable failure) {
 *         run = GATE.failed(run, null, null, failure, this, new Object[] {name});
 *         continue;
 *     }
 *     if (run == null) return result;
 *     run = GATE.returned(run, null, null, result, this, new Object[] {name});
 * } while (!run.isOver());
 * return (R) run.value();
 * }</pre>
 *
 * From the first failure on, a {@link Run} decides. The woven method makes the attempts itself, so stack traces show
 * only the wrapper and the body.
 *
 * <p>A policy that must see every call has an {@link Admission}. For two such policies, these lines surround the body:
 *
 * <pre>{@code
 * chain = getClass() == Prices.class ? GATE.ownChain(this) : GATE.chain(this);
 * ticket0 = chain.slot0.enter(this, key);
 * ticket1 = chain.slot1.enter(this, key);
 *
 * if (run == null && (ticket1 == QUIET || chain.slot1.leave(ticket1, this, key))) {
 *     ticket1 = LEFT;
 *     if (ticket0 == QUIET || chain.slot0.leave(ticket0, this, key)) return result;
 * }
 * }</pre>
 *
 * A <i>slot</i> is the position of an admission, and its <i>ticket</i> is what {@code enter} returns for {@code leave}.
 * A method whose annotations need no admission has one <i>optional</i> slot, for settings and meters, which it enters
 * only if {@link #begin} returns a chain.
 * A call that needs a run before its first attempt takes the <i>slow path</i>: a {@link SlowPathSignal} is thrown into
 * the wrapper's catch block, which passes it to {@link #failed}.
 *
 * <p>Each call site of an admission has its own JIT profile, so the policies can be inlined.
 *
 * <p>The plan is built when it is first needed. If that fails, the call throws a {@link SetupException}, which no
 * policy sees, and the next call tries again. Thread-safe.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class Gate {
    // Woven code calls these methods, in this order:
    // - To start: ownChain() or chain(); begin() if the method has only the optional slot; or takeSlowPath() in a class
    //   that was woven after loading.
    // - After an attempt of a blocking method: failed() or returned().
    // - After the first attempt of an asynchronous method: staged() or stageFailed().
    // - After a call whose declared result type may hide unfinished work: checkResult().
    //
    // The field chains holds all policy chains of the system environment, and lookUpChain() finds one. Three plain
    // fields are shortcuts past that lookup: quiet (a successful call needs no chain), ownChain and chain. A shortcut
    // must not be set while another thread invalidates it. So the gate asks FastPaths, which takes its global lock and
    // calls back one of the methods in the section "shortcuts".
    //
    // A "bypass" lets a container's proxy apply the policies instead of the woven method.

    /** The sampling weight of a call that is timed without sampling, and so stands only for itself. */
    private static final int UNSAMPLED = 1;

    private final GuardTarget target;
    /** The number of admissions that the woven code calls on the fast path. */
    private final int slots;

    /** Whether the weaver found that no annotation needs to see a first attempt that succeeds; settings still may. */
    private final boolean declaredQuiet;

    /**
     * Whether a call may skip looking up its policy chain. Not volatile, because that would keep the JIT compiler from
     * merging the calls of nested gates (0.7 ns each). A thread that sees a change late uses the previous chain.
     */
    private boolean quiet;

    /**
     * The policy chain for instances of the declaring class, or for a static method; null while unknown. Not volatile,
     * for the same reason as {@code quiet}.
     */
    private @Nullable PolicyChain ownChain;

    /** The policy chain of the first receiver class seen. Not volatile, for the same reason as {@code quiet}. */
    private PolicyChain chain = PolicyChain.UNKNOWN;

    /** Checks that enough stack is left for the work of the runtime. */
    private final StackReserve stackReserve = new StackReserve();

    /**
     * The check for results with unfinished work, created by the first {@link #checkResult}. Not volatile: a race only
     * repeats a report.
     */
    private @Nullable UnfinishedResults unfinishedResults;

    /** The policy chains in the system environment; null until one is needed. */
    private volatile @Nullable ChainCache chains;

    /**
     * The bypass; null unless a proxy applies the policies for some calls. A gate with a bypass does not cache a fast
     * path.
     */
    private volatile @Nullable Bypass bypass;

    private Gate(GuardTarget target, int slots, boolean declaredQuiet) {
        this.target = target;
        this.slots = slots;
        this.declaredQuiet = declaredQuiet;
    }

    /**
     * Creates the gate of a method. The initializer of a woven class calls it, so it resolves nothing yet.
     *
     * @param lookup the woven class, with its access rights
     * @param name the method's name
     * @param descriptor its descriptor
     * @param slots how many admissions the woven code calls on the fast path; 0 if it has only the optional
     *     slot
     */
    public static Gate create(MethodHandles.Lookup lookup, String name, String descriptor, int slots) {
        return create(new GuardTarget.Named(lookup, name, descriptor, /* isWrapper= */ slots > 0), slots);
    }

    /** Creates the gate of any target; see {@link #create(MethodHandles.Lookup, String, String, int)}. */
    static Gate create(GuardTarget target, int slots) {
        return FastPaths.register(new Gate(target, Math.max(slots, 1), /* declaredQuiet= */ slots == 0));
    }

    /**
     * Creates the gate of a method whose code has no slots.
     *
     * @param declaredQuiet whether the weaver found that no policy needs to see a first attempt that succeeds
     */
    static Gate withoutSlots(MethodHandles.Lookup lookup, String name, String descriptor, boolean declaredQuiet) {
        return FastPaths.register(new Gate(
                new GuardTarget.Named(lookup, name, descriptor, /* isWrapper= */ false),
                /* slots= */ 0,
                declaredQuiet));
    }

    // ---- the start of a call

    /** Returns whether the woven code can skip the lookup of a policy chain. */
    private boolean mayBeQuiet() {
        return declaredQuiet || slots == 0;
    }

    /**
     * Begins a call of a method with the optional slot. Returns its policy chain; null if the call need not enter that
     * slot.
     */
    public @Nullable PolicyChain begin(@Nullable Object self) {
        return quiet ? null : beginWithChain(self);
    }

    private @Nullable PolicyChain beginWithChain(@Nullable Object self) {
        PolicyChain known = chain;
        if (known.type != (self == null ? null : self.getClass())) {
            if (tryQuietPath()) {
                return null;
            }
            try {
                known = lookUpChain(self);
            } catch (IllegalStateException notSetUp) {
                // The wrapper would take the exception for that of an attempt. The slow path repeats the set-up
                // instead.
                throw SlowPathSignal.TAKEN;
            }
        }
        return known.isQuiet() ? null : known;
    }

    /** Returns the tickets of a call with the optional slot; null if the call has no policy chain. */
    public static long @Nullable [] tickets(@Nullable PolicyChain callChain, long ticket) {
        return callChain == null ? null : new long[] {ticket};
    }

    /**
     * Returns whether this call needs no policy chain unless it fails, because nothing is configured. If so, also asks
     * for this gate to become quiet, so that no plan is built before the first failure.
     */
    private boolean tryQuietPath() {
        stackReserve.requireOnce(); // The first call may have to read the configuration.
        SystemTime.resume(); // A shutdown may have paused the background work, and the runtime is now in use again.
        boolean unconfigured = Environment.current() == Environment.system() && isUnconfigured() && target.isReadable();
        if (unconfigured) {
            FastPaths.makeQuiet(this);
        }
        return unconfigured;
    }

    /**
     * Returns whether no annotation, setting, meter, listener or tracking of non-idempotent calls needs to see a
     * success, and neither a plan nor a bypass exists yet.
     */
    private boolean isUnconfigured() {
        ClassLoader loader = target.site().owner().getClassLoader();
        return declaredQuiet
                && chains == null
                && bypass == null
                && !AttemptMark.isUsed()
                && !Environment.system().metrics().countsSuccesses()
                && !Environment.system().isFollowed()
                && Environment.system().lazyConfiguration().isEmpty(loader);
    }

    /**
     * Returns the policy chain for a receiver whose class is exactly the one that declares the method.
     *
     * @param self the receiver; null for a static method
     */
    public PolicyChain ownChain(@Nullable Object self) {
        PolicyChain known = ownChain;
        return known != null ? known : lookUpChain(self);
    }

    /** Returns the position and limit of a buffer, which the wrapper passes after its tickets if an attempt fails. */
    public static long position(@Nullable Buffer buffer) {
        return buffer == null ? 0 : (long) buffer.position() << Integer.SIZE | buffer.limit();
    }

    /** Returns the offset in an input stream, which the wrapper passes likewise; -1 if it needs none. */
    public static long offset(PolicyChain callChain, @Nullable Object stream) {
        return callChain.keepsPositions() ? Inputs.offsetOf(stream) : -1;
    }

    /** Returns the size that belongs to an {@link #offset}. */
    public static long size(PolicyChain callChain, @Nullable Object stream) {
        return callChain.keepsPositions() ? Inputs.sizeOf(stream) : -1;
    }

    /** Returns the policy chain for a receiver, which is null for a static method. */
    public PolicyChain chain(@Nullable Object self) {
        PolicyChain known = chain;
        return known.type == (self == null ? null : self.getClass()) ? known : lookUpChain(self);
    }

    /** Finds the policy chain for a receiver in the current environment, and caches it in this gate if possible. */
    private PolicyChain lookUpChain(@Nullable Object self) {
        SystemTime.resume(); // As in tryQuietPath().
        Bypass bypassing = bypassOf(self);
        if (bypassing != null) {
            return bypassing.chain();
        }
        Environment environment = Environment.current();
        ChainCache cache = chains(environment);
        // asWanted() selects the variant that counts, publishes or marks calls as the environment now requires.
        PolicyChain found = cache.of(self == null ? null : self.getClass()).asWanted();
        if (environment == Environment.system() && bypass == null && isWorthCaching(found)) {
            FastPaths.cacheChain(this, cache, found);
        }
        return found;
    }

    /**
     * Returns whether a policy chain would set one of the three shortcuts. Checked first, because caching takes a
     * global lock.
     */
    private boolean isWorthCaching(PolicyChain found) {
        return chain == PolicyChain.UNKNOWN
                || (ownChain == null && found.type == target.site().owner())
                || (mayBeQuiet() && !quiet && found.isQuiet());
    }

    // ---- the policy chains of each environment, and the bypass

    ChainCache chains(Environment environment) {
        if (environment != Environment.system()) {
            return environment.chains(this);
        }
        ChainCache known = chains;
        return known != null ? known : createSystemChains();
    }

    private synchronized ChainCache createSystemChains() {
        ChainCache known = chains;
        if (known == null) {
            known = chainsIn(Environment.system());
            chains = known;
        }
        return known;
    }

    GuardTarget target() {
        return target;
    }

    /** Returns the bypass, creating it on first use. */
    synchronized Bypass bypass() {
        Bypass known = bypass;
        if (known == null) {
            known = new Bypass(target.find());
            bypass = known;
            FastPaths.clearCache(this);
        }
        return known;
    }

    private @Nullable Bypass bypassOf(@Nullable Object self) {
        Bypass known = bypass;
        return known != null && known.takes(self) ? known : null;
    }

    /** Creates an empty cache of policy chains for an environment. */
    ChainCache chainsIn(Environment environment) {
        StackReserve.require();
        return ChainCache.of(target, environment, slots);
    }

    /** Rebuilds the existing plans of the system environment from its configuration. */
    synchronized void renew(Predicate<Target> concerned) {
        ChainCache known = chains;
        if (known != null) {
            chains = known.renewed(concerned);
        }
        FastPaths.clearCache(this);
    }

    // ---- shortcuts; only FastPaths calls these methods, under its lock

    void makeQuietIfUnconfigured() {
        // Checked again, because a setting may have appeared before the lock of FastPaths was taken.
        quiet = isUnconfigured();
    }

    /** Sets each shortcut that a policy chain is suitable for. */
    void cacheChain(ChainCache source, PolicyChain found) {
        if (source != chains || bypass != null) {
            // The policy chains were rebuilt during the lookup.
            return;
        }
        if (mayBeQuiet()) {
            quiet = found.isQuiet();
        }
        if (found.type == null || found.type == target.site().owner()) {
            ownChain = found;
        }
        if (chain == PolicyChain.UNKNOWN) {
            chain = found;
        }
    }

    void clearCache() {
        quiet = false;
        ownChain = null;
        chain = PolicyChain.UNKNOWN;
    }

    // ---- calls that leave the fast path

    /** Returns whether a call needs no {@link #takeSlowPath}. */
    public boolean isQuiet() {
        return quiet;
    }

    /**
     * Begins a call in a class that was woven after loading. Such a method has no slots and does not catch a {@link
     * SlowPathSignal}, so this method starts the run itself.
     *
     * @return the run, which is over or needs its first attempt; null if the call stays on the fast path
     * @throws Throwable the final failure of the call
     */
    public @Nullable Run takeSlowPath(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
        if (tryQuietPath()) {
            return null;
        }
        PolicyChain found = lookUpChain(self);
        if (found.isQuiet()) {
            return null;
        }
        Run run = beginRun(found, /* tickets= */ null, SlowPathSignal.TAKEN, self, arguments, /* body= */ null);
        return run == null ? null : CallDriver.failed(run, SlowPathSignal.TAKEN);
    }

    /**
     * Handles an attempt of a blocking method that threw, or that a policy rejected.
     *
     * @param run null if this was the first attempt
     * @param callChain the policy chain of the call; null if it was not looked up
     * @param tickets by slot; null if the call has reached no admission
     * @return the run, which is over or needs another attempt
     * @throws Throwable the final failure of the call
     */
    public Run failed(
            @Nullable Run run,
            @Nullable PolicyChain callChain,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws Throwable {
        if (run != null) {
            run.fail(failure);
            return CallDriver.ended(run);
        }
        if (callChain != null && callChain.endsIfRejected(tickets, failure)) {
            throw failure;
        }
        Bypass bypassing = failure instanceof SlowPathSignal ? bypassOf(self) : null;
        if (bypassing != null) {
            return bypassing.runBody(self, arguments);
        }
        Run begun = beginRun(callChain, tickets, failure, self, arguments, /* body= */ null);
        if (begun == null) {
            throw failure;
        }
        return CallDriver.failed(begun, failure);
    }

    /** Handles an attempt of a blocking method that returned; see {@link #failed}. */
    public Run returned(
            @Nullable Run run,
            @Nullable PolicyChain callChain,
            long @Nullable [] tickets,
            @Nullable Object result,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws Throwable {
        if (run != null) {
            run.succeed(result);
            return CallDriver.ended(run);
        }
        Run begun = new Run(
                callChain == null ? lookUpChain(self) : callChain,
                self,
                arguments,
                tickets,
                /* body= */ null,
                /* timedFor= */ 0);
        return CallDriver.returned(begun, result);
    }

    /** Handles the stage that the first attempt of an asynchronous method returned, and returns the caller's stage. */
    public @Nullable Object staged(
            @Nullable PolicyChain callChain,
            long @Nullable [] tickets,
            @Nullable Object stage,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        PolicyChain found = callChain == null ? chain(self) : callChain;
        // A null stage counts as a success, and without tickets no admission is waiting for the outcome.
        boolean isFinished = stage == null && tickets == null;
        if (isFinished || found.plan().isEmpty()) {
            return stage;
        }
        return StageDriver.follow(found, tickets, stage, self, arguments, /* body= */ null);
    }

    /** Handles a first attempt of an asynchronous method that threw or was rejected; see {@link #staged}. */
    public @Nullable Object stageFailed(
            @Nullable PolicyChain callChain,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        Bypass bypassing = failure instanceof SlowPathSignal ? bypassOf(self) : null;
        if (bypassing != null) {
            return bypassing.runBody(self, arguments).value();
        }
        Run run = beginRun(callChain, tickets, failure, self, arguments, /* body= */ null);
        if (run == null) {
            throw undeclared(failure);
        }
        return new StageDriver(run).failed(failure);
    }

    /**
     * Creates the run of a call whose first attempt failed; returns null if no policy applies. An error here
     * must not replace the application's exception, unless the policies cannot be set up.
     */
    @Nullable
    Run beginRun(
            @Nullable PolicyChain callChain,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments,
            @Nullable Attempt body) {
        if (!mayBeQuiet() && callChain == null && failure instanceof SetupException) {
            return null; // The wrapper has no policy chain because the set-up has failed, so no attempt was made.
        }
        try {
            if (failure instanceof StackOverflowError overflow) {
                stackReserve.requireDuring(overflow);
            }
            PolicyChain found = callChain == null ? lookUpChain(self) : callChain;
            // A deferred result, such as a publisher, is guarded by DeferredCall.
            if (found.deferred() != null) {
                return DeferredCall.answered(found, self, arguments, body);
            }
            // The weight of the call's durations in the histograms; 0 if the call is not timed. The fast path samples
            // calls by throwing a SlowPathSignal with a weight. A policy chain that always takes the slow path has no
            // sampling, so all calls count.
            int timedFor = 0;
            if (found.needsSlowPath()) {
                timedFor = UNSAMPLED;
            } else if (failure instanceof SlowPathSignal signal) {
                timedFor = signal.timedFor;
            }
            boolean unguarded = found.plan().isEmpty() && !(failure instanceof SlowPathSignal);
            return unguarded ? null : new Run(found, self, arguments, tickets, body, timedFor);
        } catch (IllegalStateException notSetUp) {
            // The set-up has thrown a SetupException. If it was put off until the first attempt had failed, that
            // failure is attached.
            if (!(failure instanceof SlowPathSignal || failure instanceof SetupException)) {
                notSetUp.addSuppressed(failure);
            }
            throw notSetUp;
        } catch (VirtualMachineError outOfSpace) {
            // No run can be created, so release the admissions here, and let the caller rethrow the failure.
            if (callChain != null && tickets != null) {
                callChain.leave(tickets, self, arguments);
            }
            // A SlowPathSignal must not reach the application, so the error replaces it. Testing for StackOverflowError
            // first avoids loading the SlowPathSignal class while the stack is exhausted.
            if (!(failure instanceof StackOverflowError) && failure instanceof SlowPathSignal) {
                throw outOfSpace;
            }
            return null;
        }
    }

    /** Throws a failure unchanged, even if it is a checked exception. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <T extends Throwable> RuntimeException undeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    /** Returns whether a stage is null or has completed normally. */
    public static boolean succeededAlready(@Nullable Object stage) {
        return stage == null
                || (stage instanceof CompletableFuture<?> future
                        && !Stages.isMinimal(future)
                        && future.isDone()
                        && !future.isCompletedExceptionally());
    }

    // ---- results with unfinished work

    /**
     * Checks a result whose declared type does not show whether its work is finished. Unfinished work is reported once,
     * because the policies do not guard it.
     */
    public void checkResult(@Nullable Object self, @Nullable Object result) {
        UnfinishedResults known = unfinishedResults;
        if (result != null && (known == null || known.isNew(result))) {
            checkResult(self, result, known != null ? known : new UnfinishedResults());
        }
    }

    private void checkResult(@Nullable Object self, Object result, UnfinishedResults check) {
        unfinishedResults = check;
        String fix = check.fix(result, /* ofGuard= */ target instanceof GuardedLambda);
        if (fix.isEmpty()) {
            return; // The result has no unfinished work to report.
        }
        PolicyChain found = lookUpChain(self);
        if (!found.plan().isEmpty()) {
            found.environment()
                    .publish(new Event.PolicyWithoutEffect(
                            found.method().site(),
                            String.join(", ", found.plan().names()),
                            RuntimeCode.DEFERRED_RESULT_UNGUARDED
                                    .with(result.getClass().getName(), fix)
                                    .text()));
        }
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static Gate of(MethodHandles.Lookup lookup, String name, String descriptor, int slots) {
        throw WeavingFormat.unnumbered();
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static Gate of(MethodHandles.Lookup lookup, String name, String descriptor, int slots, long stamp) {
        throw WeavingFormat.unnumbered();
    }
}
