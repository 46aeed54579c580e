package dev.reknit.runtime;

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
 * The way that calls of a method take which are made on objects of one class: its plan, and what each call passes on
 * its way in, laid out for woven code. Immutable; a changed configuration makes new ways, and a call that has begun
 * keeps the one it took.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class Way {
    /** How many policies of a method woven code can ask; where a plan has more, every call takes the detour. */
    public static final int SLOTS = 8;

    /** Of no class: has calls look for theirs. */
    static final Way UNKNOWN = new Way(Gate.class);

    /** What a call passes first: the outermost policy that has an admission, or nothing. */
    public final Admission slot0;

    /** What a call passes after the slot before; and so on. */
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

    /** The class of the objects; null for a static method. */
    final @Nullable Class<?> type;

    private final @Nullable Guarded method;
    private final Environment environment;
    private final Plan plan;
    private final int slots;
    private final @Nullable InvocationMeters invocations;

    /** Counts calls that succeed at once; null if nobody wants to know. */
    private final @Nullable SuccessCount successes;

    /** What makes the calls of a method whose result does its work later; null where that is done when the method returns. */
    private final @Nullable DeferredResult<?> deferred;

    /** For the answers of those. */
    private final @Nullable Way unguarded;

    private final boolean detours;
    private final boolean quiet;
    private final boolean closeableValues;

    /** Whether every call has a run, so that each attempt can be told of. */
    private final boolean followed;

    /** Of the same plan, where every call is counted; made when it is first needed, by whichever thread. */
    private volatile @Nullable Way counted;

    /** Of the same plan, where every attempt is followed. As above. */
    private volatile @Nullable Way ofFollowed;

    /** Null unless first attempts need a mark. */
    private final @Nullable FirstAttempts firstAttempts;

    /** Of the same plan, where they have one. As above. */
    private volatile @Nullable Way marked;

    private Way(Class<?> type) {
        this(type, null, Environment.system(), Plan.EMPTY, 0);
    }

    /**
     * Lays a way out.
     *
     * @param method the method; null if it cannot be looked at, the plan is empty then
     * @param slots how many slots the woven code has
     */
    Way(@Nullable Class<?> type, @Nullable Guarded method, Environment environment, Plan plan, int slots) {
        this(type, method, environment, plan, slots, invocations(type, method, environment, plan), null, false, null);
    }

    /** Returns the way of a pool's method. The pool has meters of its own. */
    static Way ofPool(PooledMethod method, Environment environment, Plan plan) {
        return new Way(null, method, environment, plan, 1, null, null, false, null);
    }

    /** Returns a way without policies that sends every call on the detour. */
    static Way ofBypass(Guarded method) {
        return new Way(null, method, Environment.system(), Plan.EMPTY, 0, null, null, true, null);
    }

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

    private Way(
            @Nullable Class<?> type,
            @Nullable Guarded method,
            Environment environment,
            Plan plan,
            int slots,
            @Nullable InvocationMeters invocations,
            @Nullable SuccessCount successes,
            boolean followed,
            @Nullable FirstAttempts firstAttempts) {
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
        List<Admission> passed = plan.admissions();
        deferred = method == null || plan.isEmpty() ? null : method.deferred();
        unguarded = deferred == null ? null : new Way(type, method, environment, Plan.EMPTY, slots);
        detours = followed
                || deferred != null
                || passed.size() > slots
                || (method != null && method.readsOnce() && plan.callsAgain());
        quiet = !detours && passed.isEmpty() && successes == null && firstAttempts == null;
        slot0 = detours ? Admission.DETOUR : marked(counted(slot(0, passed)));
        slot1 = slot(1, passed);
        slot2 = slot(2, passed);
        slot3 = slot(3, passed);
        slot4 = slot(4, passed);
        slot5 = slot(5, passed);
        slot6 = slot(6, passed);
        slot7 = slot(7, passed);
    }

    private Admission slot(int number, List<Admission> passed) {
        return detours || number >= passed.size() ? Admission.NONE : passed.get(number);
    }

    private Admission marked(Admission outermost) {
        return firstAttempts == null ? outermost : new MarkedAdmission(outermost, firstAttempts);
    }

    private Admission counted(Admission outermost) {
        return successes == null || method == null
                ? outermost
                : new CountedAdmission(
                        outermost,
                        successes,
                        meters(type, method, environment).sampling(environment.clock()::nanoTime));
    }

    /** The way of the same plan for calls of which its environment wants to know as much as it does now. */
    Way asWanted() {
        if (method == null || invocations == null) {
            return this;
        }
        if (lacksMarks()) {
            return marked(method).asWanted();
        }
        if (environment.isFollowed()) {
            Way known = ofFollowed;
            ofFollowed = known != null
                    ? known
                    : new Way(type, method, environment, plan, slots, invocations, null, true, firstAttempts);
            return ofFollowed;
        }
        return environment.metrics().countsSuccesses() ? counted(method, invocations) : this;
    }

    private boolean lacksMarks() {
        return firstAttempts == null
                && (plan.classification().effect() != Effect.NONE || (plan.encloses() && AttemptMark.isUsed()))
                && method != null
                && !method.isIntercepted();
    }

    private Way marked(Guarded method) {
        Way known = marked;
        if (known == null) {
            FastPaths.useMarks();
            FirstAttempts attempts = new FirstAttempts(
                    Repeats.nameOf(method), plan.classification().effect());
            known = new Way(type, method, environment, plan, slots, invocations, null, false, attempts);
            marked = known;
        }
        return known;
    }

    @Nullable
    FirstAttempts firstAttempts() {
        return firstAttempts;
    }

    private Way counted(Guarded method, InvocationMeters invocations) {
        Way known = counted;
        if (known == null) {
            List<Counter> counters = plan.successes(0);
            counters.add(invocations.returned());
            SuccessCount all = meters(type, method, environment).successes(counters);
            known = new Way(type, method, environment, plan, slots, invocations, all, false, firstAttempts);
            counted = known;
        }
        return known;
    }

    /** Whether it is what {@link #asWanted} gives. */
    boolean isAsWanted() {
        return plan.isEmpty()
                || (!lacksMarks()
                        && followed == environment.isFollowed()
                        && (followed || counts() == environment.metrics().countsSuccesses()));
    }

    /** Whether calls that succeed at once are counted. */
    boolean counts() {
        return successes != null;
    }

    /**
     * The first attempt of a call has succeeded, and there was no policy to be asked. Called by woven code that has no
     * slots; where there are some, the outermost admission counts.
     */
    public void succeeded() {
        if (successes != null) {
            successes.increment();
        }
        if (firstAttempts != null) {
            firstAttempts.leave();
        }
    }

    /** A call has ended. */
    void ended(boolean value, boolean fallback) {
        if (invocations != null) {
            invocations.ended(value, fallback);
        }
    }

    /** Whether woven code has too few slots for the plan, or may not take it by itself. */
    boolean detours() {
        return detours;
    }

    /** Whether a call that succeeds at once concerns no policy. */
    boolean isQuiet() {
        return quiet;
    }

    /** See {@link DeferredResult}; null if the work is done when the method returns. */
    @Nullable
    DeferredResult<?> deferred() {
        return deferred;
    }

    /** The same without policies. */
    Way unguarded() {
        return unguarded == null ? this : unguarded;
    }

    boolean hasCloseableValues() {
        return closeableValues;
    }

    Plan plan() {
        return plan;
    }

    Environment environment() {
        return environment;
    }

    /** The method; only to be asked where the plan is not empty. */
    Guarded method() {
        if (method == null) {
            throw new IllegalStateException("a method that cannot be looked at has no plan");
        }
        return method;
    }

    /**
     * The ticket that a policy of the plan has given.
     *
     * @param tickets by slot; null if the call has not come to any
     */
    long ticket(int policy, long @Nullable [] tickets) {
        int slot = plan.slot(policy);
        if (slot < 0) {
            return Admission.QUIET;
        }
        return detours || tickets == null || slot >= tickets.length ? Admission.NOT_ENTERED : ownTicket(tickets[slot]);
    }

    /** Returns the ticket that the policy itself gave, which {@link CountedAdmission} may have replaced. */
    private static long ownTicket(long ticket) {
        return ticket == CountedAdmission.COUNTED ? Admission.QUIET : ticket;
    }

    /** A call that has come to policies ends without a run: there is no room for one. Leaves what can be left so. */
    void leave(long[] tickets, @Nullable Object self, @Nullable Object[] arguments) {
        List<Admission> passed = plan.admissions();
        int parameter = method == null ? -1 : method.keyParameter();
        Object key = parameter < 0 ? null : arguments[parameter];
        for (int i = Math.min(tickets.length, passed.size()) - 1; i >= 0; i--) {
            long ticket = ownTicket(tickets[i]);
            if (ticket != Admission.NOT_ENTERED && ticket != Admission.LEFT && ticket != Admission.QUIET) {
                boolean ignored = passed.get(i).leave(ticket, self, key);
            }
        }
    }
}
