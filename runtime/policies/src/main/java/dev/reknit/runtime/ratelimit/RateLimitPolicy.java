package dev.reknit.runtime.ratelimit;

import dev.reknit.OnOutage;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.RateLimitStore;
import dev.reknit.runtime.RateLimitStores;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.SlowPathSignal;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.context.Contexts;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.RetryLinks;
import dev.reknit.runtime.internal.StackTraceQuota;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.RateLimitMeters;
import dev.reknit.runtime.scope.CallScope;
import dev.reknit.runtime.scope.TenantValues;
import dev.reknit.runtime.time.Nanos;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits how often a method is called. The permits come from a local {@link RateLimiter}, from one such limiter for
 * each key, or from a {@link RateLimitStore} that processes share, the <i>back end</i>.
 *
 * <p>A call that gets a local permit at once passes only its {@link #admission}. Calls that wait, or ask a back end, go
 * through {@link RateLimitLayer}. The limiter of an idle key may be <i>retired</i> at any moment; a call that finds it
 * so looks the key up again, and gets its replacement.
 *
 * <p>The <i>outcome</i> of a request is {@link Limit#TAKEN}, or else the nanoseconds after which to try again.
 * Decisions are counted twice: in {@code meters} for this method, and in {@code state} for the limit, which methods may
 * share. A local limiter counts its own decisions in the state; only the others need {@link RateLimitState#count}.
 */
final class RateLimitPolicy implements Policy {
    private final RateLimitSettings settings;
    private final CallScope scope;
    private final Map<String, Integer> tenantValues;
    private final long maxWaitNanos;
    private final int maxKeys;

    /** Whether the permits come from a back end, a {@link RateLimitStore}. */
    private final boolean shared;

    /** The number of permits that a call needs. */
    private final Weight weight;

    /** Reads the amount that a result has used; null unless the limit is settled. */
    private final @Nullable Invoker amountOfResult;

    private final boolean pausesOnRetryAfter;
    private final RateLimit limit;
    private final Site site;
    private final Environment environment;
    private final RateLimitState state;
    private final RateLimitBean bean;
    private final RateLimitMeters meters;
    private final LatestRejection latestRejection;

    /** Null unless calls may wait, and have a {@code callTimeout}. */
    final @Nullable AttemptReserve attemptReserve;

    /** Created by the first rejection. A race only adds stack traces. */
    private @Nullable StackTraceQuota traces;

    RateLimitPolicy(RateLimit limit, PlanContext context, Map<String, Object> options) {
        this.limit = limit;
        settings = RateLimitSettings.of(limit);
        scope = new CallScope(name(), limit.scope(), limit.name(), context);
        tenantValues = limit.tenantValues().isBlank()
                ? Map.of()
                : TenantValues.parse(name(), limit.tenantValues(), limit.scope());
        maxWaitNanos = Math.min(RateLimitNumbers.LONGEST_NANOS, Nanos.of(limit.maxWait(), limit.maxWaitUnit()));
        attemptReserve = maxWaitNanos > 0 && options.containsKey(RetryLinks.PERMIT_WAIT_NANOS)
                ? new AttemptReserve(options, scope)
                : null;
        maxKeys = limit.maxKeys();
        shared = limit.shared();
        weight = Weight.of(limit, context.method());
        amountOfResult = limit.permitsUsed().isEmpty() ? null : linkAmount(limit, context.method());
        if (!tenantValues.isEmpty()) {
            Violation.refuseAny(RateLimitNumbers.of(limit).violations(tenantValues), "RateLimit", "");
        }
        pausesOnRetryAfter = limit.pauseOnRetryAfter();
        site = context.method().site();
        environment = context.environment();
        state = scope.isKeyed()
                ? scope.state(KeyedLimiters.class, () -> new KeyedLimiters(settings, environment.clock()))
                : scope.state(RateLimiter.class, () -> new RateLimiter(settings, environment.clock()));
        bean = scope.state(RateLimitBean.class, () -> new RateLimitBean(state));
        latestRejection =
                context.stateOrElse(limit.scope(), limit.name().strip(), LatestRejection.class, new LatestRejection());
        meters = new RateLimitMeters(context.meters());
    }

    private static Invoker linkAmount(RateLimit limit, Guarded method) {
        Violation.refuseAny(RateLimitNumbers.of(limit).violations(limit.permitsUsed()), "RateLimit", "");
        boolean _ = method.mayStream("RateLimit.permitsUsed");
        return method.resultAmount("RateLimit.permitsUsed", limit.permitsUsed());
    }

    @Override
    public String name() {
        return "RateLimit";
    }

    @Override
    public void activate() {
        scope.announce(List.of(settings, shared, pausesOnRetryAfter));
        if (state instanceof KeyedLimiters keys) {
            keys.adopt(settings, tenantValues);
        } else {
            ((RateLimiter) state).adopt(settings);
        }
        bean.show(state);
    }

    /**
     * Returns the admission for the fast path. Each configuration has its own admission class, so that the JIT compiles
     * only the code that a call site uses.
     */
    @Override
    public Admission admission() {
        if (shared || !weight.isConstant() || amountOfResult != null) {
            return Admission.DETOUR;
        }
        if (maxWaitNanos > 0 || weight.permits() > 1) {
            return new Waiting(this, weight.permits());
        }
        return state instanceof KeyedLimiters keys
                ? new Keyed(this, scope, keys)
                : new Unkeyed(this, (RateLimiter) state);
    }

    @Override
    public @Nullable TicketTransfer transfer() {
        return attemptReserve == null && !pausesOnRetryAfter && !scope.isByTenant() ? TicketTransfer.PLAIN : null;
    }

    @Override
    public List<Counter> successes() {
        return List.of(meters.permitted());
    }

    @Override
    public Layer around(Run run, long ticket) {
        // With this ticket, the first attempt got its permit on the fast path, but has not been counted yet.
        if (ticket == Admission.QUIET) {
            meters.asked(true);
        }
        var _ = scope.argumentOf(run); // Fixes the tenant while the call has its caller's context.
        return new RateLimitLayer(this, run);
    }

    boolean isShared() {
        return shared;
    }

    OnOutage onOutage() {
        return limit.onOutage();
    }

    RateLimitState state() {
        return state;
    }

    /** Returns how long the current call may wait. */
    long waitLimitNanos() {
        return maxWaitNanos == 0 ? 0 : Math.min(maxWaitNanos, Deadline.remainingNanos(environment));
    }

    /** Requests a local permit; see {@link PermitQueue#add}. */
    CompletableFuture<Long> request(Run run, long waitLimitNanos) {
        int permits = permits(run);
        if (maxWaitNanos == 0) {
            return CompletableFuture.completedFuture(take(run.self(), scope.argumentOf(run), permits));
        }
        CompletableFuture<Long> request = new CompletableFuture<>();
        // A retired limiter, that of an idle key, refuses the request; the next lookup replaces it.
        boolean queued;
        do {
            queued = limiter(run.self(), scope.argumentOf(run))
                    .enqueue(request, permits, waitLimitNanos, environment.scheduler());
        } while (!queued);
        return request;
    }

    /** Requests a permit from the back end. The result is empty if the back end is down. */
    CompletableFuture<Optional<RateLimitStore.Reservation>> reserve(Run run, long waitLimitNanos) {
        RateLimitStores stores = RateLimitStores.of(environment);
        if (amountOfResult != null) {
            var _ = stores.settling(site); // Rejects an unsuitable back end before the call.
        }
        return stores.reserve(sharedRequest(run, waitLimitNanos), permits(run), site);
    }

    private RateLimitStore.PermitRequest sharedRequest(Run run, long waitLimitNanos) {
        RateLimitSettings current = settingsOf(scope.argumentOf(run));
        return new RateLimitStore.PermitRequest(
                limit.name().strip(),
                scope.isKeyed() ? scope.keyText(run.self(), scope.argumentOf(run)) : "",
                current.value(),
                Duration.ofNanos(current.windowNanos()),
                current.type(),
                Duration.ofNanos(waitLimitNanos));
    }

    /** Returns the settlement of an attempt that has just got its permits; null if this limit is not settled. */
    @Nullable
    Settlement settlement(Run run, boolean isOfBackEnd) {
        if (amountOfResult == null) {
            return null;
        }
        LongConsumer target;
        if (isOfBackEnd) {
            RateLimitStore.Settling store = RateLimitStores.of(environment).settling(site);
            RateLimitStore.PermitRequest request = sharedRequest(run, /* waitLimitNanos= */ 0);
            target = difference -> store.settle(request, difference);
        } else {
            target = difference -> settle(run, difference);
        }
        return new Settlement(run, amountOfResult, weight.permits(), (int) weight.of(run.arguments()), target);
    }

    /** The key may have been dropped during the call. It then returns even beyond {@code maxKeys}, with its deficit. */
    private void settle(Run run, long difference) {
        RateLimiter limiter;
        do {
            limiter = state instanceof KeyedLimiters keys
                    ? keys.of(scope.key(run.self(), scope.argumentOf(run)), Integer.MAX_VALUE)
                    : (RateLimiter) state;
        } while (limiter != null && !limiter.settle(difference));
    }

    private RateLimitSettings settingsOf(@Nullable Object key) {
        return state instanceof KeyedLimiters keys ? keys.settingsOf(key) : state.settings();
    }

    private int permits(Run run) {
        long permits = weight.of(run.arguments());
        int value = settingsOf(scope.argumentOf(run)).value();
        if (permits > value) {
            throw new RefusedCallException(scope + ": the call needs " + permits + " permits, and a window has " + value
                    + "; split the call, or raise value");
        }
        return (int) permits;
    }

    /** Reports a rejected inner call, and pauses the limit if the outcome of an attempt asks for a delay. */
    void ended(Run run) {
        Throwable failure = run.failure();
        // Report, only once, an attempt that has failed because this same limit rejected a call within it.
        boolean isFirstNestedRejection = failure != null && latestRejection.markIfFoundIn(failure);
        if (isFirstNestedRejection) {
            run.publish(RuntimeCode.RATE_LIMIT_NESTED.with(site));
        }
        // Do not pause for a rejection by another local rate limit, because the callee did not request that delay.
        if (!pausesOnRetryAfter || (failure != null && FailureMatcher.isCausedBy(failure, RateLimitException.class))) {
            return;
        }
        long longest = Math.min(
                RateLimitNumbers.LONGEST_NANOS,
                run.classification().maxRetryAfter().toNanos());
        long nanos =
                Math.min(longest, TimeUnit.NANOSECONDS.convert(run.verdict().delay()));
        if (nanos != 0) {
            pause(run, nanos);
        }
    }

    /** Pauses the limiter of a call, if it has one, or its replacement if it was retired meanwhile. */
    private void pause(Run run, long nanos) {
        RateLimiter limiter;
        do {
            limiter = limiterOrNull(run.self(), scope.argumentOf(run));
        } while (limiter != null && !limiter.pause(nanos));
    }

    /** Counts an attempt that has its permit, or throws its rejection. */
    void admitOrReject(long outcome) {
        rejectUnlessTaken(outcome);
        meters.asked(true);
    }

    /** Takes permits as {@link RateLimiter#take} does, and tries again if the limiter of the key was retired. */
    private long take(@Nullable Object self, @Nullable Object key, int permits) {
        while (true) {
            RateLimiter limiter = limiter(self, key);
            long wait = limiter.take(permits);
            if (!limiter.isRetired()) {
                return wait;
            }
        }
    }

    /** Returns the limiter of a call; null if there are too many keys. */
    private @Nullable RateLimiter limiterOrNull(@Nullable Object self, @Nullable Object key) {
        return state instanceof KeyedLimiters keys ? keys.of(scope.key(self, key), maxKeys) : (RateLimiter) state;
    }

    /** Returns the limiter of a call, or rejects the call if there are too many keys. */
    private RateLimiter limiter(@Nullable Object self, @Nullable Object key) {
        if (!(state instanceof KeyedLimiters keys)) {
            return (RateLimiter) state;
        }
        RateLimiter limiter = keys.of(scope.key(self, key), maxKeys);
        if (limiter == null) {
            state.count(/* accepted= */ false);
            throw rejection(maxKeys + " other keys are in use", keys.sweepIntervalNanos(), ", or raise maxKeys");
        }
        return limiter;
    }

    /** Throws a rejection, unless {@code wait} is {@link Limit#TAKEN}. */
    private void rejectUnlessTaken(long wait) {
        if (wait != Limit.TAKEN) {
            throw rejection(
                    describeLimit(), wait, maxWaitNanos == 0 ? ", or raise value" : ", or raise value or maxWait");
        }
    }

    /** Describes the limit that a rejected call has exceeded. */
    private String describeLimit() {
        RateLimitSettings current = tenantValues.isEmpty() ? state.settings() : settingsOf(Contexts.tenant());
        String spacing = current.minSpacingNanos() == 0
                ? ""
                : ", or less than " + Nanos.text(current.minSpacingNanos()) + " apart";
        String unit = weight.isConstant() && weight.permits() == 1 ? " calls per " : " permits per ";
        String pause = pausesOnRetryAfter ? ", or the callee has asked for a pause" : "";
        return "more than " + current.value() + unit + Nanos.text(current.windowNanos()) + scope.qualifier() + spacing
                + pause;
    }

    /** Reports a rejection, and returns its exception. */
    RateLimitException rejection(String reason, long waitNanos, String remedy) {
        meters.asked(false);
        if (traces == null) {
            traces = new StackTraceQuota();
        }
        RateLimitException rejection = new RateLimitException(
                scope + ": " + reason + "; call again in " + Nanos.text(waitNanos) + remedy,
                Duration.ofNanos(waitNanos),
                traces.tryUse(environment.clock().nanoTime()));
        latestRejection.set(rejection);
        if (environment.wants(Event.CallRejected.class)) {
            environment.publish(new Event.CallRejected(site, name(), reason), rejection);
        }
        return rejection;
    }

    /** An admission whose permits are never returned. */
    private interface Consuming extends Admission {
        @Override
        default boolean leave(long ticket, @Nullable Object self, @Nullable Object key) {
            return true;
        }
    }

    private record Unkeyed(RateLimitPolicy policy, RateLimiter limiter) implements Consuming {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            if (!limiter.takeQuickly()) {
                policy.rejectUnlessTaken(limiter.take(1));
            }
            return QUIET;
        }
    }

    private record Keyed(RateLimitPolicy policy, CallScope scope, KeyedLimiters keys) implements Consuming {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            Object argument = scope.argument(key);
            if (!keys.takeQuickly(scope.key(self, argument))) {
                policy.rejectUnlessTaken(policy.take(self, argument, 1));
            }
            return QUIET;
        }
    }

    /** The admission for calls that may wait or that take several permits. */
    private record Waiting(RateLimitPolicy policy, int permits) implements Consuming {
        @Override
        public long enter(@Nullable Object self, @Nullable Object key) {
            RateLimiter limiter = policy.limiter(self, policy.scope.argument(key));
            // Waiting calls go first. Unlike take, poll counts no rejection, since the layer asks again.
            boolean taken = !limiter.hasWaiters() && limiter.poll(permits) == Limit.TAKEN;
            if (!taken || limiter.isRetired()) {
                throw SlowPathSignal.TAKEN;
            }
            return QUIET;
        }
    }
}
