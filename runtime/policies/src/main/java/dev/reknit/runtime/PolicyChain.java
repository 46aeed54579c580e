package dev.reknit.runtime;

import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.InvocationMeters;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.SuccessCount;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.FirstAttempts;
import dev.reknit.runtime.repeat.FirstAttempts.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The resolved policies of one method for one receiver class: its plan, and the admissions as fields that woven
 * code reads. Immutable. A change of the configuration creates new chains, but a running call keeps the chain that it
 * started with.
 *
 * <p>{@link #asWanted} selects a <i>variant</i> of a policy chain, with the same plan: a <i>counted</i> one counts the
 * calls that succeed at once, a <i>followed</i> one publishes every attempt, and a <i>marked</i> one tracks
 * non-idempotent calls during first attempts ({@link FirstAttempts}).
 *
 * <p>A <i>slot</i> is a field that holds one admission. A call that takes the <i>slow path</i> gets a {@link Run}
 * before its first attempt. A <i>mark</i> shows enclosing retries that a non-idempotent call may have been executed;
 * see {@link Repeats}. The counted and followed variants exclude each other, and both keep the marks.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class PolicyChain {
    /** How many admissions woven code can call. If a plan has more, every call takes the slow path. */
    public static final int SLOTS = 8;

    /** A placeholder that forces a lookup, because its type is that of no receiver. */
    static final PolicyChain UNKNOWN = new PolicyChain(Gate.class);

    /** The outermost admission; {@link Admission#NONE} if there is none. */
    public final Admission slot0;

    /** The next admission inward; likewise for the following slots. */
    public final Admission slot1;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot2;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot3;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot4;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot5;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot6;

    @SuppressWarnings("MissingJavadoc")
    public final Admission slot7;

    /** The receiver class; null for a static method. */
    final @Nullable Class<?> type;

    private final @Nullable Guarded method;
    private final Environment environment;
    private final Plan plan;

    /** How many slots the woven code has. */
    private final int slots;

    /** Counts finished calls; null for a policy chain without policies, and for that of a pool. */
    private final @Nullable InvocationMeters invocations;

    /** Counts calls that succeed at once; null if they are not counted. */
    private final @Nullable SuccessCount successes;

    /**
     * The adapter for a result whose work runs after the method has returned, such as a publisher; null for other
     * results.
     */
    private final @Nullable DeferredResult<?> deferred;

    /** Whether every call takes the slow path. */
    private final boolean needsSlowPath;

    private final boolean keepsPositions;

    /** Whether a call that succeeds at once needs no action. */
    private final boolean quiet;

    /** Whether the method is asynchronous, and its discarded values are {@link AutoCloseable} and must be closed. */
    private final boolean closeableValues;

    /** Whether every call gets a run, so that each attempt can be published. */
    private final boolean followed;

    /** The marks of first attempts; null unless this variant is marked. */
    private final @Nullable FirstAttempts firstAttempts;

    // The variants, and the name of the method in marks. Each is created on first use; a race only creates it twice.
    private volatile @Nullable PolicyChain countedVariant;
    private volatile @Nullable PolicyChain followedVariant;
    private volatile @Nullable PolicyChain markedVariant;
    private volatile @Nullable PolicyChain subscriptionVariant;
    private @Nullable String nameInMarks;
    private @Nullable PendingPath pendingPath;

    private PolicyChain(Class<?> type) {
        this(type, null, Environment.system(), Plan.EMPTY, 0);
    }

    /**
     * Creates a policy chain.
     *
     * @param method null if reflection on it failed; the plan is then empty
     * @param slots how many slots the woven code has
     */
    PolicyChain(@Nullable Class<?> type, @Nullable Guarded method, Environment environment, Plan plan, int slots) {
        this(
                type,
                method,
                environment,
                plan,
                slots,
                invocations(type, method, environment, plan),
                /* successes= */ null,
                /* followed= */ false,
                /* firstAttempts= */ null,
                /* defers= */ true);
    }

    private PolicyChain(
            @Nullable Class<?> type,
            @Nullable Guarded method,
            Environment environment,
            Plan plan,
            int slots,
            @Nullable InvocationMeters invocations,
            @Nullable SuccessCount successes,
            boolean followed,
            @Nullable FirstAttempts firstAttempts,
            boolean defers) {
        this.firstAttempts = firstAttempts;
        this.type = type;
        this.method = method;
        this.environment = environment;
        this.plan = plan;
        this.slots = slots;
        this.invocations = invocations;
        this.successes = successes;
        this.followed = followed;
        closeableValues = method != null
                && method.asynchronous()
                && plan.classification().closesDiscarded()
                && AutoCloseable.class.isAssignableFrom(method.valueType());
        List<Admission> admissions = plan.admissions();
        deferred = method == null || plan.isEmpty() || !defers ? null : method.deferred();
        // The fast path cannot publish attempts, defer a call, call more admissions than it has slots, or record the
        // position of an argument for another attempt.
        needsSlowPath = followed
                || deferred != null
                || admissions.size() > slots
                || (method != null && method.needsRunForPositions() && plan.callsAgain());
        keepsPositions = !needsSlowPath && method != null && method.hasRewindableParameter() && plan.callsAgain();
        quiet = !needsSlowPath && admissions.isEmpty() && successes == null && firstAttempts == null;
        // The outermost slot also does the work of the variant, so that woven code needs no further calls.
        slot0 = needsSlowPath ? Admission.DETOUR : withMarking(withCounting(slot(0, admissions)));
        slot1 = slot(1, admissions);
        slot2 = slot(2, admissions);
        slot3 = slot(3, admissions);
        slot4 = slot(4, admissions);
        slot5 = slot(5, admissions);
        slot6 = slot(6, admissions);
        slot7 = slot(7, admissions);
    }

    /** Returns the policy chain of a pool's method. The pool has meters of its own. */
    static PolicyChain ofPool(PooledMethod method, Environment environment, Plan plan) {
        return new PolicyChain(
                null,
                method,
                environment,
                plan,
                /* slots= */ 1,
                /* invocations= */ null,
                /* successes= */ null,
                /* followed= */ false,
                /* firstAttempts= */ null,
                /* defers= */ true);
    }

    /**
     * Returns a policy chain without policies that sends every call on the slow path. It is declared followed only
     * because a followed chain always takes the slow path.
     */
    static PolicyChain ofBypass(Guarded method) {
        return new PolicyChain(
                null,
                method,
                Environment.system(),
                Plan.EMPTY,
                /* slots= */ 0,
                /* invocations= */ null,
                /* successes= */ null,
                /* followed= */ true,
                /* firstAttempts= */ null,
                /* defers= */ true);
    }

    /** Returns the counters of finished calls; null for a policy chain without policies. */
    private static @Nullable InvocationMeters invocations(
            @Nullable Class<?> type, @Nullable Guarded method, Environment environment, Plan plan) {
        if (method == null || plan.isEmpty()) {
            return null;
        }
        return new InvocationMeters(meters(type, method, environment), plan.has("Fallback"));
    }

    private static MeterSet meters(@Nullable Class<?> type, Guarded method, Environment environment) {
        return PlanBuilder.context(method, type, environment).meters();
    }

    private Admission slot(int number, List<Admission> admissions) {
        return needsSlowPath || number >= admissions.size() ? Admission.NONE : admissions.get(number);
    }

    private Admission withMarking(Admission outermost) {
        return firstAttempts == null ? outermost : new MarkedAdmission(outermost, firstAttempts);
    }

    private Admission withCounting(Admission outermost) {
        return successes == null || method == null
                ? outermost
                : new CountedAdmission(
                        outermost,
                        successes,
                        meters(type, method, environment).sampling(environment.clock()::nanoTime));
    }

    // ---- variants

    /** Returns the variant that marks, counts or publishes attempts as the environment currently requires. */
    PolicyChain asWanted() {
        if (method == null || invocations == null) {
            return this; // A policy chain without policies, or that of a pool, has no variants.
        }
        if (lacksMarks()) {
            return markedVariant(method).asWanted();
        }
        if (environment.isFollowed()) {
            return followedVariant(method, invocations);
        }
        return environment.metrics().countsSuccesses() ? countedVariant(method, invocations) : this;
    }

    /** Returns whether {@link #asWanted} would return this variant. */
    boolean isAsWanted() {
        return plan.isEmpty()
                || (!lacksMarks()
                        && followed == environment.isFollowed()
                        && (followed || counts() == environment.metrics().countsSuccesses()));
    }

    /**
     * Returns whether the marked variant is needed instead: the call may set marks, or may be repeated and so must see
     * the marks of the calls within it. The policies of MicroProfile's interceptor need marks only for rollback
     * conflicts.
     */
    private boolean lacksMarks() {
        if (firstAttempts != null) {
            return false;
        }
        if (plan.mayRepeat() && AttemptMark.conflicts() > 0) {
            return true;
        }
        boolean setsMarks = plan.classification().effect() != Effect.NONE;
        boolean needsMarks = setsMarks || (plan.encloses() && AttemptMark.isUsed());
        return needsMarks && method != null && !method.isIntercepted();
    }

    private PolicyChain markedVariant(Guarded method) {
        PolicyChain known = markedVariant;
        if (known == null) {
            FastPaths.useMarks();
            FirstAttempts attempts = new FirstAttempts(
                    Repeats.nameOf(method), plan.classification().effect());
            known = new PolicyChain(
                    type,
                    method,
                    environment,
                    plan,
                    slots,
                    invocations,
                    /* successes= */ null,
                    /* followed= */ false,
                    attempts,
                    /* defers= */ deferred != null);
            markedVariant = known;
        }
        return known;
    }

    private PolicyChain followedVariant(Guarded method, InvocationMeters invocations) {
        PolicyChain known = followedVariant;
        if (known == null) {
            known = new PolicyChain(
                    type,
                    method,
                    environment,
                    plan,
                    slots,
                    invocations,
                    /* successes= */ null,
                    /* followed= */ true,
                    firstAttempts,
                    /* defers= */ deferred != null);
        }
        followedVariant = known;
        return followedVariant;
    }

    private PolicyChain countedVariant(Guarded method, InvocationMeters invocations) {
        PolicyChain known = countedVariant;
        if (known == null) {
            // A call that succeeds at once is a success for every policy, and a call that has returned.
            List<Counter> counters = plan.successes(/* from= */ 0);
            counters.add(invocations.returned());
            SuccessCount all = meters(type, method, environment).successes(counters);
            known = new PolicyChain(
                    type,
                    method,
                    environment,
                    plan,
                    slots,
                    invocations,
                    all,
                    /* followed= */ false,
                    firstAttempts,
                    /* defers= */ deferred != null);
            countedVariant = known;
        }
        return known;
    }

    /**
     * Returns the policy chain on which a subscription to this chain's deferred result makes its first attempt without
     * a run; null if it needs a run from the start.
     */
    @Nullable
    PolicyChain ofSubscription() {
        PolicyChain known = subscriptionVariant;
        if (known == null) {
            known = createSubscriptionVariant(method());
            subscriptionVariant = known;
        }
        PolicyChain wanted = known.asWanted();
        return wanted.pendingPath().isOpen && environment.tracing() == null ? wanted : null;
    }

    private PolicyChain createSubscriptionVariant(Guarded method) {
        // Only a run records the positions of arguments, and keeps the CallMemory of a replicated object.
        if (method.hasRewindableParameter() || Repeats.hasStateAnnotation(method)) {
            return this;
        }
        // The work starts after the attempt has left the thread, which is too late to inherit a mark.
        boolean needsMark = plan.mayRepeat() && plan.classification().effect() == Effect.NONE;
        return new PolicyChain(
                type,
                method,
                environment,
                plan,
                SLOTS,
                invocations,
                /* successes= */ null,
                /* followed= */ false,
                needsMark ? new FirstAttempts(name(), Effect.NONE) : firstAttempts,
                /* defers= */ false);
    }

    // ---- calls and accessors

    /**
     * Ends a call that its outermost policy has rejected, and returns whether it was such a call. No layer would see
     * that rejection, so the call needs no run, unless enclosing calls must learn that its body has not begun.
     */
    boolean endsIfRejected(long @Nullable [] tickets, Throwable failure) {
        boolean ends = tickets != null
                && tickets[0] == Admission.NOT_ENTERED
                && failure instanceof FaultToleranceException
                && !plan.isEmpty()
                && plan.slot(0) == 0
                && firstAttempts == null
                && AttemptMark.current().isRoot()
                && environment.tracing() == null;
        if (ends) {
            ended(/* returned= */ false, /* fallback= */ false);
        }
        return ends;
    }

    PendingPath pendingPath() {
        PendingPath known = pendingPath;
        if (known == null) {
            known = new PendingPath(this);
            pendingPath = known;
        }
        return known;
    }

    /** Counts a call whose first attempt has succeeded, if such calls are counted. */
    void countSuccess() {
        if (successes != null) {
            successes.increment();
        }
    }

    /** Counts a finished call. */
    void ended(boolean returned, boolean fallback) {
        if (invocations != null) {
            invocations.ended(returned, fallback);
        }
    }

    int slots() {
        return slots;
    }

    /** Returns whether every call needs a {@link Run}, for instance because the woven code has too few slots. */
    boolean needsSlowPath() {
        return needsSlowPath;
    }

    /** Returns whether the wrapper must record the positions of streams, because a further attempt may need them. */
    boolean keepsPositions() {
        return keepsPositions;
    }

    /** Returns whether a call that succeeds at once needs no action. */
    boolean isQuiet() {
        return quiet;
    }

    /** Returns whether calls that succeed at once are counted. */
    boolean counts() {
        return successes != null;
    }

    @Nullable
    FirstAttempts firstAttempts() {
        return firstAttempts;
    }

    /**
     * Returns the {@link DeferredResult} adapter for the method's result; null if the work is done when the method
     * returns.
     */
    @Nullable
    DeferredResult<?> deferred() {
        return deferred;
    }

    boolean hasCloseableValues() {
        return closeableValues;
    }

    /** Returns the name of the method in marks. */
    String name() {
        String known = nameInMarks;
        if (known == null) {
            known = Repeats.nameOf(method());
            nameInMarks = known;
        }
        return known;
    }

    Plan plan() {
        return plan;
    }

    Environment environment() {
        return environment;
    }

    /** Returns the method; call it only if the plan is not empty. */
    Guarded method() {
        if (method == null) {
            throw new IllegalStateException("a method that cannot be looked at has no plan");
        }
        return method;
    }

    /**
     * Returns the ticket that a policy has issued, given its index in the plan; {@link Admission#NOT_ENTERED} if the
     * call has not passed its admission.
     *
     * @param tickets by slot; null if the call has reached no admission
     */
    long ticket(int policy, long @Nullable [] tickets) {
        int slot = plan.slot(policy);
        if (slot < 0) {
            return Admission.QUIET; // The policy has no admission, so the call holds nothing of it.
        }
        return needsSlowPath || tickets == null || slot >= tickets.length
                ? Admission.NOT_ENTERED
                : ownTicket(tickets[slot]);
    }

    /** Returns the ticket that the policy itself issued, which {@link CountedAdmission} may have replaced. */
    static long ownTicket(long ticket) {
        return ticket == CountedAdmission.COUNTED ? Admission.QUIET : ticket;
    }

    /** Releases the tickets of a call that cannot get a run, because the stack or the heap is exhausted. */
    void leave(long[] tickets, @Nullable Object self, @Nullable Object[] arguments) {
        List<Admission> admissions = plan.admissions();
        int parameter = method == null ? -1 : method.keyParameter();
        Object key = parameter < 0 ? null : arguments[parameter];
        for (int i = Math.min(Math.min(tickets.length, slots), admissions.size()) - 1; i >= 0; i--) {
            long ticket = ownTicket(tickets[i]);
            // The three special tickets stand for no permit or other resource.
            boolean isHeld = ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT && ticket != Admission.QUIET;
            if (isHeld) {
                boolean _ = admissions.get(i).leave(ticket, self, key);
            }
        }
    }
}
