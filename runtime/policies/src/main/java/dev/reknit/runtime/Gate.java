package dev.reknit.runtime;

import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.FirstAttempts;
import java.lang.invoke.MethodHandles;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The guard of one woven method: a constant of the class, and all that woven code knows of policies.
 * What is left of a method with {@code @Retry} is, in the language it was written in,
 *
 * <pre>{@code
 * Run run = null;
 * Way way = GATE.begin(this);                              // null if nobody counts calls that succeed
 * do {
 *     R result;
 *     try {
 *         result = reknit$fetch(name);                     // the body
 *     } catch (Throwable failure) {
 *         run = GATE.failed(run, null, null, failure, this, new Object[] {name});
 *         continue;
 *     }
 *     if (run == null) {
 *         if (way != null) way.succeeded();
 *         return result;
 *     }
 *     run = GATE.returned(run, null, null, result, this, new Object[] {name});
 * } while (!run.isOver());
 * return (R) run.value();
 * }</pre>
 *
 * From the first failure on a {@link Run} decides. Attempts are made by the woven method itself, so stack traces have the
 * application's frames, the method and its body.
 *
 * <p>Policies that have to know of every call have an {@link Admission}. For two of them, these lines stand before and after the body:
 *
 * <pre>{@code
 * way = getClass() == Prices.class ? GATE.ownWay(this) : GATE.way(this);
 * ticket0 = way.slot0.enter(this, key);
 * ticket1 = way.slot1.enter(this, key);
 *
 * if (run == null && (ticket1 == QUIET || way.slot1.leave(ticket1, this, key))) {
 *     ticket1 = LEFT;
 *     if (ticket0 == QUIET || way.slot0.leave(ticket0, this, key)) return result;
 * }
 * }</pre>
 *
 * Because the admissions are asked in the method itself, each call site has a profile of its own, and the JIT compiler knows which they
 * are. Code that was woven before successes were counted calls {@link #enter} in place of {@link #begin}; while somebody counts, it takes the
 * detour.
 *
 * <p>Policies are looked up when they are first needed. Where they cannot be put together, an error
 * is logged and the method runs unguarded until a later call succeeds in that; if a class of the runtime is missing,
 * the call fails instead.
 * Safe for use by several threads.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class Gate {
    private final GuardTarget target;
    private final int slots;
    private final boolean declaredQuiet;

    /**
     * Whether a call may enter without looking for its way. Not volatile, since that keeps calls of several gates from
     * being compiled into one another (0.7 ns each): a thread that sees a change late takes the way it took before.
     */
    private boolean quiet;

    /** The way for objects of the class itself, or of a static method; null while unknown. Not volatile, as above. */
    private @Nullable Way ownWay;

    /** The way of the class that was called first; not volatile for the same reason. */
    private Way way = Way.UNKNOWN;

    private final StackReserve stack = new StackReserve();

    /** Created by the first {@link #look}. Not volatile: a race only repeats a report. */
    private @Nullable LaterWork laterWork;

    /** The ways in the system's environment; null until one is needed. */
    private volatile @Nullable WayCache ways;

    /** Null unless a proxy applies the policies for some calls. A gate that has one keeps no fast path. */
    private volatile @Nullable Bypass bypass;

    private Gate(GuardTarget target, int slots, boolean quiet) {
        this.target = target;
        this.slots = slots;
        this.declaredQuiet = quiet;
    }

    /**
     * Creates the guard of a method. Called by the initializer of a woven class, so it does next to nothing.
     *
     * @param lookup the woven class and its rights
     * @param name the method's name
     * @param descriptor its descriptor
     * @param slots how many policies the woven code asks on the clean path; 0 if the weaver saw that a call which
     *     succeeds at once concerns none
     */
    public static Gate of(MethodHandles.Lookup lookup, String name, String descriptor, int slots) {
        return of(new GuardTarget.Named(lookup, name, descriptor), slots);
    }

    /** The guard of something. As {@link #of(MethodHandles.Lookup, String, String, int)}. */
    static Gate of(GuardTarget target, int slots) {
        return FastPaths.register(new Gate(target, slots, slots == 0));
    }

    /**
     * The guard of a method whose code has no slots.
     *
     * @param quiet whether the weaver saw that a call which succeeds at once concerns no policy
     */
    static Gate withoutSlots(MethodHandles.Lookup lookup, String name, String descriptor, boolean quiet) {
        return FastPaths.register(new Gate(new GuardTarget.Named(lookup, name, descriptor), 0, quiet));
    }

    /** Begins a call of a method without slots. */
    public void enter(@Nullable Object self) {
        if (!quiet && !isUnconfigured() && hasDetour(wayOf(self))) {
            throw Detour.TAKEN;
        }
    }

    private static boolean hasDetour(Way found) {
        return found.detours() || found.counts() || found.firstAttempts() != null;
    }

    /**
     * Begins a call of a method without slots.
     *
     * @return what is to know that the call has {@linkplain Way#succeeded succeeded}; null if nobody wants to
     */
    public @Nullable Way begin(@Nullable Object self) {
        return quiet ? null : beginKnown(self);
    }

    private @Nullable Way beginKnown(@Nullable Object self) {
        Way known = way;
        if (known.type != (self == null ? null : self.getClass())) {
            if (isUnconfigured()) {
                return null;
            }
            known = wayOf(self);
        }
        if (known.detours()) {
            throw Detour.TAKEN;
        }
        FirstAttempts marked = known.firstAttempts();
        if (marked != null && !marked.enter()) {
            throw Detour.TAKEN;
        }
        return marked != null || known.counts() ? known : null;
    }

    /**
     * Whether the weaver saw that no policy is concerned and nothing is configured that could change that; then the
     * gate is quiet from now on, and no plan is made before the first failure.
     */
    private boolean isUnconfigured() {
        stack.requireOnce();
        boolean unconfigured = Environment.current() == Environment.system() && staysQuiet();
        if (unconfigured) {
            FastPaths.open(this);
        }
        return unconfigured;
    }

    private boolean staysQuiet() {
        ClassLoader loader = target.site().owner().getClassLoader();
        return declaredQuiet
                && ways == null
                && bypass == null
                && !AttemptMark.isUsed()
                && !Environment.system().metrics().countsSuccesses()
                && !Environment.system().isFollowed()
                && Environment.system().lazyConfiguration().isEmpty(loader);
    }

    /**
     * The way for a call on an object of the very class that has this gate.
     *
     * @param self the object; null for a static method
     */
    public Way ownWay(@Nullable Object self) {
        Way known = ownWay;
        return known != null ? known : wayOf(self);
    }

    /** The way for a call on an object; null for a static method. */
    public Way way(@Nullable Object self) {
        Way known = way;
        return known.type == (self == null ? null : self.getClass()) ? known : wayOf(self);
    }

    private Way wayOf(@Nullable Object self) {
        Bypass marked = bypassOf(self);
        if (marked != null) {
            return marked.way();
        }
        Environment environment = Environment.current();
        WayCache taken = ways(environment);
        Way found = taken.of(self == null ? null : self.getClass()).asWanted();
        if (environment == Environment.system()
                && bypass == null
                && !WayCache.isFailed(found)
                && isWorthKeeping(found)) {
            FastPaths.keep(this, taken, found);
        }
        return found;
    }

    /** Whether calls may find a way sooner if the gate keeps it; asked first, since all gates share a lock for that. */
    private boolean isWorthKeeping(Way found) {
        return way == Way.UNKNOWN
                || (ownWay == null && found.type == target.site().owner())
                || (slots == 0 && !quiet && !hasDetour(found));
    }

    WayCache ways(Environment environment) {
        if (environment != Environment.system()) {
            return environment.ways(this);
        }
        WayCache known = ways;
        return known != null ? known : findWays();
    }

    private synchronized WayCache findWays() {
        WayCache known = ways;
        if (known == null) {
            known = waysIn(Environment.system());
            ways = known;
        }
        return known;
    }

    GuardTarget target() {
        return target;
    }

    /** Returns the bypass, which the first call creates. */
    synchronized Bypass bypass() {
        Bypass known = bypass;
        if (known == null) {
            known = new Bypass(target.find());
            bypass = known;
            FastPaths.forget(this);
        }
        return known;
    }

    private @Nullable Bypass bypassOf(@Nullable Object self) {
        Bypass known = bypass;
        return known != null && known.takes(self) ? known : null;
    }

    /** Ways of their own for an environment. */
    WayCache waysIn(Environment environment) {
        StackReserve.require();
        return WayCache.of(target, environment, slots);
    }

    /** Makes new plans from the configuration of the system's environment, if there are any yet. */
    synchronized void renew(Predicate<Target> concerned) {
        WayCache known = ways;
        if (known != null) {
            ways = known.renewed(concerned);
        }
        FastPaths.forget(this);
    }

    /** Nothing keeps this gate from short cuts; called by {@link FastPaths}. */
    void open() {
        // Asked again, since something may have been configured before the short cuts were locked.
        quiet = staysQuiet();
    }

    /** Lets calls on objects of a class take a way without looking for it; called by {@link FastPaths}. */
    void keep(WayCache of, Way found) {
        if (of != ways || bypass != null) {
            // New ways were laid while this one was looked for.
            return;
        }
        if (slots == 0) {
            quiet = !hasDetour(found);
        }
        if (found.type == null || found.type == target.site().owner()) {
            ownWay = found;
        }
        if (way == Way.UNKNOWN) {
            way = found;
        }
    }

    /** Has calls look for their way; called by {@link FastPaths}. */
    void forget() {
        quiet = false;
        ownWay = null;
        way = Way.UNKNOWN;
    }

    /** Whether a call needs no {@link #detour}. */
    public boolean isQuiet() {
        return quiet;
    }

    /**
     * Begins a call of a method without slots that cannot throw a {@link Detour}.
     *
     * @return the run: over, or wanting its first attempt; null if the call is none of any policy's business yet
     * @throws Throwable what the caller is to see
     */
    public @Nullable Run detour(@Nullable Object self, @Nullable Object[] arguments) throws Throwable {
        if (isUnconfigured()) {
            return null;
        }
        Way found = wayOf(self);
        Run run = hasDetour(found) ? begin(found, null, Detour.TAKEN, self, arguments, null) : null;
        return run == null ? null : CallDriver.failed(run, Detour.TAKEN);
    }

    /**
     * An attempt of a method that does not return a stage threw, or a policy rejected it.
     *
     * @param run the run; null if this was the first attempt
     * @param taken the way that the call took; null if it has not come so far, or the method has no slots
     * @param tickets by slot; null as well
     * @return the run: over, or wanting another attempt
     * @throws Throwable what the caller is to see
     */
    public Run failed(
            @Nullable Run run,
            @Nullable Way taken,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws Throwable {
        if (run != null) {
            run.fail(failure);
            return CallDriver.ended(run);
        }
        Bypass marked = failure instanceof Detour ? bypassOf(self) : null;
        if (marked != null) {
            return marked.runBody(self, arguments);
        }
        Run begun = begin(taken, tickets, failure, self, arguments, null);
        if (begun == null) {
            throw failure;
        }
        return CallDriver.failed(begun, failure);
    }

    /** An attempt of a method that does not return a stage returned. As {@link #failed}. */
    public Run returned(
            @Nullable Run run,
            @Nullable Way taken,
            long @Nullable [] tickets,
            @Nullable Object result,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws Throwable {
        if (run != null) {
            run.succeed(result);
            return CallDriver.ended(run);
        }
        Run begun = new Run(taken == null ? wayOf(self) : taken, self, arguments, tickets, null, 0);
        return CallDriver.returned(begun, result);
    }

    /**
     * Looks at what a method returned whose declared type does not say whether its work is done then. If it is not, that is told
     * once, as the policies have seen only the call.
     */
    public void look(@Nullable Object self, @Nullable Object result) {
        LaterWork known = laterWork;
        if (result != null && (known == null || known.isNew(result))) {
            lookAt(self, result, known != null ? known : new LaterWork());
        }
    }

    private void lookAt(@Nullable Object self, Object result, LaterWork check) {
        laterWork = check;
        String cure = check.cure(result, target instanceof GuardedLambda);
        Way taken = cure.isEmpty() ? Way.UNKNOWN : wayOf(self);
        if (!taken.plan().isEmpty()) {
            taken.environment()
                    .publish(new Event.PolicyWithoutEffect(
                            taken.method().site(),
                            String.join(", ", taken.plan().names()),
                            RuntimeCode.DEFERRED_RESULT_UNGUARDED
                                    .with(result.getClass().getName(), cure)
                                    .text()));
        }
    }

    /** The first attempt of a method that returns a stage returned one; the stage for the caller. */
    public @Nullable Object staged(
            @Nullable Way taken,
            long @Nullable [] tickets,
            @Nullable Object stage,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        Way way = taken == null ? wayOf(self) : taken;
        if (stage == null && tickets == null || way.plan().isEmpty()) {
            return stage;
        }
        return new StageDriver(new Run(way, self, arguments, tickets, null, 0)).follow(stage);
    }

    /** The first attempt of a method that returns a stage threw instead, or a policy rejected it. As {@link #staged}. */
    public @Nullable Object stageFailed(
            @Nullable Way taken,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        Bypass marked = failure instanceof Detour ? bypassOf(self) : null;
        if (marked != null) {
            return marked.runBody(self, arguments).value();
        }
        Run run = begin(taken, tickets, failure, self, arguments, null);
        if (run == null) {
            throw undeclared(failure);
        }
        return new StageDriver(run).failed(failure);
    }

    /** Throws what the method threw; the compiler need not know that it may be checked. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    static <T extends Throwable> RuntimeException undeclared(Throwable failure) throws T {
        throw (T) failure;
    }

    /** Whether a stage has its result, or there is none to wait for. */
    public static boolean succeededAlready(@Nullable Object stage) {
        return stage == null
                || (stage instanceof CompletableFuture<?> future
                        && future.isDone()
                        && !future.isCompletedExceptionally());
    }

    /**
     * Begins a run with a failure; null where the method runs unguarded. What goes wrong here must not take the
     * place of the application's own exception, unless the runtime is incomplete.
     */
    @Nullable
    Run begin(
            @Nullable Way taken,
            long @Nullable [] tickets,
            Throwable failure,
            @Nullable Object self,
            @Nullable Object[] arguments,
            @Nullable Attempt body) {
        try {
            if (failure instanceof StackOverflowError overflow) {
                stack.requireDuring(overflow);
            }
            Way way = taken == null ? wayOf(self) : taken;
            if (way.deferred() != null) {
                return DeferredCall.answered(way, self, arguments, body);
            }
            int timedFor = way.detours() ? 1 : failure instanceof Detour detour ? detour.timedFor : 0;
            return way.plan().isEmpty() && !(failure instanceof Detour)
                    ? null
                    : new Run(way, self, arguments, tickets, body, timedFor);
        } catch (IllegalStateException incomplete) {
            if (!(failure instanceof Detour || failure instanceof IncompleteRuntimeException)) {
                incomplete.addSuppressed(failure);
            }
            throw incomplete;
        } catch (VirtualMachineError outOfSpace) {
            if (taken != null && tickets != null) {
                taken.leave(tickets, self, arguments);
            }
            // The first test spares loading a class at the end of the stack.
            if (!(failure instanceof StackOverflowError) && failure instanceof Detour) {
                throw outOfSpace;
            }
            return null;
        }
    }
}
