package dev.reknit.runtime;

import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.ExtensionEvent;
import dev.reknit.runtime.event.Listener;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.ClosedOnShutdown;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.internal.ReplanAware;
import dev.reknit.runtime.metrics.Metrics;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.time.Watch;
import dev.reknit.runtime.view.ProgramView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The clock, scheduler, randomness, configuration and listeners that the runtime uses. An application has one
 * environment and reaches it through {@link Reknit}. A test binds its own to its threads, so that tests can run in
 * parallel. Thread-safe.
 */
public final class Environment {
    // This class is the root from which the runtime reaches all of its state. Each section below serves one kind of
    // state, and can be read on its own.
    //
    // Terms:
    // - A "plan" is the list of policies of one method, built from its annotations and the configuration.
    // - A "part" is a runtime component of which each environment has one instance, such as the registry of stores.
    // - A "gate" is the interceptor of one method.
    // - The "stand-in" is a test's environment that replaces the system environment for threads without a binding.
    // - Attempts are "followed" while a listener or tracer needs the start and end of each.
    //
    // Gates cache the policies of the system environment only. So bind() disables these fast paths, and
    // updateFastPaths() notifies them whether successful calls must be seen.

    private static final Environment SYSTEM = new Environment(
            SystemTime.INSTANCE,
            SystemTime.INSTANCE,
            /* random= */ null,
            /* brokenListeners= */ null,
            /* isSystem= */ true);

    /** The number of bindings in all threads. While it is 0, {@link #current} skips the thread local. */
    private static final AtomicInteger ALL_BINDINGS = new AtomicInteger();

    private static final ThreadLocal<@Nullable Environment> OF_THREAD = new InheritableThreadLocal<>();

    /** The environment of threads without a binding; null for the system environment. */
    private static final AtomicReference<@Nullable Environment> STAND_IN = new AtomicReference<>();

    private final Clock clock;
    private final Scheduler scheduler;
    private final @Nullable RandomGenerator random;

    /** Receives the listeners that throw; null to report them on stderr. */
    private final @Nullable BiConsumer<Object, Throwable> brokenListeners;

    /** The number of open bindings of this environment, in all threads. */
    private final AtomicInteger bindings = new AtomicInteger();
    /** The number of attempts that are running or queued on the runtime's threads. */
    private final AtomicInteger ownThreadAttempts = new AtomicInteger();

    private final States states;
    /** The parts that stay when a test {@linkplain #switchParts switches} the others, by type. */
    private final Map<Class<?>, Object> sharedParts = new ConcurrentHashMap<>();

    /** The other parts, by type. {@link #switchParts} replaces the whole map. */
    private volatile Map<Class<?>, Object> parts = new ConcurrentHashMap<>();

    private final LazyConfiguration lazyConfiguration = new LazyConfiguration(this);
    private final Callbacks callbacks = new Callbacks();
    private final Metrics metrics = new Metrics(/* switched= */ callbacks, /* broken= */ callbacks);

    /**
     * The cached policy chains of each gate in this environment. Those of the system
     * environment are held by the gates themselves.
     */
    private final Map<Gate, ChainCache> chains = new ConcurrentHashMap<>();

    private final List<PlanListener> planListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> stateListeners = new CopyOnWriteArrayList<>();

    private final EventDelivery events;

    /** Whether a listener or tracer needs the start and end of each attempt. */
    private volatile boolean followed;

    /** The registrations of {@link #trace}, oldest first. Guarded by this. */
    private final List<CallTrace.Subscription> tracings = new ArrayList<>();

    /** The latest of {@link #tracings}; null if there is none, or it wants no spans. */
    private volatile CallTrace.@Nullable Subscription tracing;
    /** Set by {@link #inject}; null if no test has injected faults. */
    private volatile @Nullable FaultInjection faults;

    /** The source of the objects that annotations name by class. Shared by all environments. */
    private static volatile @Nullable InstanceSource instances;

    /** The watch that tracks the deadlines of calls; created on first use. */
    private volatile @Nullable Watch watch;

    /**
     * Creates an environment without listeners.
     *
     * @param random where jitter comes from; null for each thread's own generator
     */
    public Environment(Clock clock, Scheduler scheduler, @Nullable RandomGenerator random) {
        this(clock, scheduler, random, /* brokenListeners= */ null, /* isSystem= */ false);
    }

    /**
     * Creates an environment without listeners.
     *
     * @param random where jitter comes from; null for each thread's own generator
     * @param brokenListeners receives each event, meter or plan listener that throws, with its exception; must not
     *     throw
     */
    public Environment(
            Clock clock,
            Scheduler scheduler,
            @Nullable RandomGenerator random,
            BiConsumer<Object, Throwable> brokenListeners) {
        this(clock, scheduler, random, brokenListeners, /* isSystem= */ false);
    }

    private Environment(
            Clock clock,
            Scheduler scheduler,
            @Nullable RandomGenerator random,
            @Nullable BiConsumer<Object, Throwable> brokenListeners,
            boolean isSystem) {
        this.events = new EventDelivery(this, isSystem);
        this.states = new States(isSystem);
        this.clock = clock;
        this.scheduler = scheduler;
        this.random = random;
        this.brokenListeners = brokenListeners;
    }

    static {
        SystemTime.INSTANCE.onExhausted(SYSTEM.callbacks);
        SystemTime.INSTANCE.onFailure(SYSTEM.callbacks);
    }

    /**
     * Receives two callbacks of the metrics, and two of the system scheduler. Each has its own interface. They share a
     * class because one class loads faster than four lambdas.
     */
    @SuppressWarnings("overloads") // No caller passes a lambda to andThen.
    private final class Callbacks implements Runnable, BiConsumer<Object, Throwable>, IntConsumer, Consumer<Throwable> {
        /** Called by the metrics when the counting of successes is switched on or off. */
        @Override
        public void run() {
            updateFastPaths();
        }

        /** Called by the metrics when a meter listener throws. */
        @Override
        public void accept(Object meterListener, Throwable failure) {
            reportBrokenListener(meterListener, failure);
        }

        /** Called by the scheduler when its thread pool is exhausted. */
        @Override
        public void accept(int busyThreads) {
            publish(new Event.ThreadsExhausted(busyThreads));
        }

        /** Called by the scheduler when a background task throws. */
        @Override
        public void accept(Throwable ofBackgroundTask) {
            current().publish(RuntimeCode.BACKGROUND_TASK_FAILED.with(ofBackgroundTask), ofBackgroundTask);
        }
    }

    // ---- binding to threads

    /** Returns the application's environment, with the system clock and the application log. */
    public static Environment system() {
        return SYSTEM;
    }

    /**
     * Returns the environment bound to this thread. A thread inherits the environment of the thread that created it,
     * and uses it as long as that environment is bound to any thread. The default is the system environment, or its
     * {@linkplain #standIn replacement}.
     */
    public static Environment current() {
        if (ALL_BINDINGS.get() == 0) {
            return SYSTEM;
        }
        Environment own = OF_THREAD.get();
        // Check for bindings, because a pooled thread keeps its inherited environment long after the environment was
        // unbound.
        if (own != null && own.bindings.get() > 0) {
            return own;
        }
        Environment standIn = STAND_IN.get();
        return standIn == null ? SYSTEM : standIn;
    }

    /** Runs a task with this environment bound to the thread, and restores the previous binding. */
    public <T extends @Nullable Object> T call(Callable<T> task) throws Exception {
        try (Binding _ = bind()) {
            return task.call();
        }
    }

    /**
     * Binds this environment to the current thread until the returned binding is closed. The binding must be closed on
     * the same thread.
     */
    public Binding bind() {
        Environment before = OF_THREAD.get();
        OF_THREAD.set(this);
        bindings.incrementAndGet();
        ALL_BINDINGS.incrementAndGet();
        FastPaths.bindingOpened();
        return () -> {
            OF_THREAD.set(before);
            FastPaths.bindingClosed();
            ALL_BINDINGS.decrementAndGet();
            bindings.decrementAndGet();
        };
    }

    /**
     * Binds this environment to the current thread, and makes it the default for all threads without a binding, until
     * the result is closed. This is for tests of servers, whose threads were started before the test. {@linkplain #part
     * Parts} still come from the system environment, which has the stores and locks open.
     *
     * @throws IllegalStateException if another environment is already the default in this way
     * @hidden Internal; not part of the API.
     */
    public Binding standIn() {
        if (!STAND_IN.compareAndSet(null, this)) {
            throw new IllegalStateException(
                    "Another test has exclusive use of all threads; run such tests one at a time");
        }
        Binding bound = bind();
        return () -> {
            STAND_IN.set(null);
            bound.close();
        };
    }

    /** Undoes {@link #bind()} or a similar registration when it is closed. */
    public interface Binding extends AutoCloseable {
        @Override
        void close();
    }

    // ---- time, threads and randomness

    /** The clock. */
    public Clock clock() {
        return clock;
    }

    /** The scheduler. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /**
     * Returns the watch that tracks the deadlines of calls.
     *
     * @hidden Internal; not part of the API.
     */
    public Watch watch() {
        Watch known = watch;
        return known != null ? known : makeWatch();
    }

    /**
     * Returns the number of attempts that are running or queued on the runtime's threads, including abandoned ones.
     *
     * @hidden Internal; not part of the API.
     */
    public int attemptsOnOwnThreads() {
        return ownThreadAttempts.get();
    }

    /** Returns the counter behind {@link #attemptsOnOwnThreads}, which {@link DetachedAttempt} updates. */
    AtomicInteger ownThreadAttempts() {
        return ownThreadAttempts;
    }

    /** Returns {@link Watch#nearestNanos}, without creating the watch. */
    long nearestNanos() {
        Watch known = watch;
        return known == null ? Watch.NEVER : known.nearestNanos();
    }

    private synchronized Watch makeWatch() {
        Watch made = watch != null ? watch : Watch.of(clock, scheduler);
        watch = made;
        return made;
    }

    /** Returns the source of jitter. */
    public RandomGenerator random() {
        return random == null ? ThreadLocalRandom.current() : random;
    }

    // ---- the state of policies, pools and stores

    /**
     * Returns a snapshot of all policies, pools and stores. It does not slow down calls, but reads the instance source
     * of each pool.
     */
    public ProgramView view() {
        List<Record> others = new ArrayList<>();
        states.named(ViewContributor.class, (name, state) -> others.addAll(state.views(name, clock)));
        return ProgramView.of(states.methods().stream().map(MethodStatus::view).toList(), others);
    }

    /** Returns the state that policies keep between calls. */
    public States states() {
        return states;
    }

    /**
     * Notifies monitoring that there is new state to show, for state without a plan, such as a store.
     *
     * @param owner the application class that it belongs to
     * @hidden Internal; not part of the API.
     */
    public void shown(Class<?> owner) {
        statesChanged();
        if (this == SYSTEM) {
            Observers.planned(owner);
        }
    }

    /**
     * Runs a task whenever state without a plan is {@linkplain #shown announced}, or any state is discarded.
     *
     * @hidden Internal; not part of the API.
     */
    public void onStates(Runnable task) {
        stateListeners.add(task);
    }

    /**
     * Discards the breakers, limits, meters and MBeans of an application whose class loader is being replaced. That
     * includes all named state, so no other application may be running.
     *
     * @hidden Internal; not part of the API.
     */
    public void unload(ClassLoader application) {
        FastPaths.unregister(application);
        Set<String> names = states.discard(application);
        // A subject is either such a name, or a class name followed by a dot and a member.
        metrics.hide(subject -> names.contains(subject) || names.contains(subject.replaceFirst("\\.[^.]*$", "")));
        replan();
        statesChanged();
    }

    /** Discards the breaker, permits, meters and MBeans of a method whose container has stopped. */
    void discard(Guarded method) {
        states.discard(method.site());
        metrics.hide((method.site().owner().getName() + "." + method.name())::equals);
        statesChanged();
    }

    void statesChanged() {
        stateListeners.forEach(Runnable::run);
    }

    // ---- parts

    /**
     * Returns this environment's instance of a runtime component, such as the registry of stores.
     *
     * @param make creates it on first use; must not request another part
     * @hidden Internal; not part of the API.
     */
    public <T> T part(Class<T> type, Function<Environment, T> make) {
        Environment owner = ownerOfParts();
        Object known = owner.parts.get(type);
        return type.cast(known != null ? known : owner.parts.computeIfAbsent(type, each -> make.apply(owner)));
    }

    /**
     * Like {@link #part}, for a component that {@link #switchParts} leaves in place.
     *
     * @hidden Internal; not part of the API.
     */
    public <T> T sharedPart(Class<T> type, Function<Environment, T> make) {
        Environment owner = ownerOfParts();
        return type.cast(owner.sharedParts.computeIfAbsent(type, each -> make.apply(owner)));
    }

    /**
     * Returns the environment that holds the parts. A stand-in uses those of the system environment, which has the
     * stores and locks open.
     */
    private Environment ownerOfParts() {
        return STAND_IN.get() == this ? SYSTEM : this;
    }

    /** Closes the parts that are {@link ClosedOnShutdown}. */
    void closeParts() {
        for (Object each : ownerOfParts().parts.values()) {
            if (each instanceof ClosedOnShutdown part) {
                part.shutdown();
            }
        }
    }

    /**
     * Returns a {@linkplain #part part} that this environment holds itself, and otherwise null. Unlike {@code part}, a
     * stand-in does not consult the system environment here.
     *
     * @hidden Internal; not part of the API.
     */
    public <T> @Nullable T existingPart(Class<T> type) {
        return type.cast(parts.get(type));
    }

    /**
     * Switches this environment to another set of stores, durable objects, locks, breakers, limits and budgets, such as
     * that of a cached test context. The previous ones stay open.
     *
     * @param next a concurrent map that is empty, or was returned by this method
     * @return the previous set
     * @hidden Internal; not part of the API.
     */
    public Map<Class<?>, Object> switchParts(Map<Class<?>, Object> next) {
        Map<Class<?>, Object> previous = parts;
        parts = next;
        if (previous != next) {
            // Breakers, limits and budgets are not parts, but a table in States. While a set is not in use, its table
            // is stored in its map, so that the caller has only one object to keep.
            States.Table nextStates = (States.Table)
                    next.computeIfAbsent(States.Table.class, _ -> new States.Table(/* outlivesClasses= */ false));
            previous.put(States.Table.class, states.switchTo(nextStates));
            replan();
        }
        return previous;
    }

    // ---- metrics and tracing

    /** Returns the meters. */
    public Metrics metrics() {
        return metrics;
    }

    private void updateFastPaths() {
        if (this == SYSTEM) {
            FastPaths.setCounting(metrics.countsSuccesses() || followed);
        }
    }

    /** Returns whether a listener or tracer needs the start and end of each attempt. */
    boolean isFollowed() {
        return followed;
    }

    /** Traces calls until the result is closed. Only the latest registration is used, so spans are not duplicated. */
    public synchronized Binding trace(Tracing to, Tracing.Spans spans) {
        CallTrace.Subscription added = new CallTrace.Subscription(to, spans);
        tracings.add(added);
        useLatestTracing();
        return () -> {
            synchronized (this) {
                tracings.remove(added);
                useLatestTracing();
            }
        };
    }

    private void useLatestTracing() {
        CallTrace.Subscription latest = tracings.isEmpty() ? null : tracings.getLast();
        tracing = latest == null || latest.spans() == Tracing.Spans.NONE ? null : latest;
        updateFollowed();
    }

    CallTrace.@Nullable Subscription tracing() {
        return tracing;
    }

    // ---- plans and configuration

    /**
     * Adds a listener for plans that take effect. {@link States#methods} lists the existing ones.
     *
     * @hidden Internal; not part of the API.
     */
    public void onPlans(PlanListener listener) {
        planListeners.add(listener);
    }

    /** Announces that a plan has taken effect. */
    void announcePlan(MethodStatus method, Plan plan) {
        method.guardedBy(plan);
        metrics.show(method.meters());
        for (PlanListener each : planListeners) {
            try {
                each.planned(method);
            } catch (Throwable failure) {
                reportBrokenListener(each, failure);
            }
        }
        if (this == SYSTEM) {
            Observers.planned(method.site().owner());
        }
    }

    /** Returns the policy chains of a gate, creating the cache on first use. Not for the system environment. */
    ChainCache chains(Gate gate) {
        return chains.computeIfAbsent(gate, each -> each.chainsIn(this));
    }

    /**
     * Returns the configuration: the application's files, properties and variables, and the values set on this
     * environment. A change rebuilds the plans of the affected methods; running calls keep their plan. An invalid
     * change is reported as an event, and the method keeps its plan. Only the system environment watches the file.
     */
    public Configuration configuration() {
        return lazyConfiguration.get();
    }

    LazyConfiguration lazyConfiguration() {
        return lazyConfiguration;
    }

    /**
     * Rebuilds the plans of all methods that have been called in this environment. Running calls keep their plans. If a
     * plan is invalid, that is reported as an event, and the method keeps its current one.
     *
     * @hidden Internal; not part of the API.
     */
    public void replan() {
        replan(method -> true);
    }

    /**
     * Rebuilds the plans of the selected targets, one method at a time. State that several plans share is notified
     * before and afterwards. Such state knows each of its plans by the {@link PlanContext}, which it holds as an {@code
     * Object}, so it receives a predicate that selects the contexts.
     */
    void replan(Predicate<Target> concerned) {
        GuardedField.configurationChanged();
        List<States.Entry<ReplanAware>> sharedByPlans = states.all(ReplanAware.class);
        Predicate<Object> isReplaced = context -> context instanceof PlanContext planContext
                && concerned.test(planContext.method().configuredAs(planContext.bean()));
        sharedByPlans.forEach(each -> each.state().replanning(isReplaced));
        try {
            if (this == SYSTEM) {
                // The gates hold the policy chains of the system environment themselves.
                FastPaths.gates().forEach(each -> each.renew(concerned));
            } else {
                chains.replaceAll((gate, known) -> known.renewed(concerned));
            }
        } finally {
            sharedByPlans.forEach(each -> each.state().replanned());
        }
    }

    /** Notifies the shared state, during {@link #replan}, that a method keeps its plans after an invalid change. */
    void keepPlans(Site site) {
        Predicate<Object> isKept = context -> context instanceof PlanContext planContext
                && planContext.method().site().equals(site);
        states.all(ReplanAware.class).forEach(each -> each.state().keeping(isKept));
    }

    // ---- injected faults and instances

    /**
     * Replaces the faults that are injected into attempts. Running calls are not affected.
     *
     * @hidden Internal; not part of the API.
     */
    public void inject(FaultInjection injection) {
        faults = injection;
        replan();
    }

    /**
     * Registers a source for the objects that annotations name by class. All environments consult it before they create
     * one.
     */
    public static void instancesFrom(InstanceSource source) {
        instances = source;
    }

    /**
     * Returns the source that was {@linkplain #instancesFrom registered}, or one that finds nothing.
     *
     * @hidden Internal; not part of the API.
     */
    public static InstanceSource instances() {
        InstanceSource source = instances;
        return source != null ? source : type -> null;
    }

    /** Returns the policy that injects a test's faults into a method; null for none. */
    @Nullable
    Policy faultsFor(PlanContext context) {
        FaultInjection injection = faults;
        return injection == null ? null : injection.around(context);
    }

    /** Returns the faults that a test injects into a method of a pool; null for none. */
    FaultInjection.@Nullable MemberFaults faultsFor(PooledMethod method, Class<?> type) {
        FaultInjection injection = faults;
        return injection == null ? null : injection.ofMembers(method, type);
    }

    // ---- listeners and events

    /** Adds a listener. Listeners receive events in the order in which they were added. */
    public synchronized void add(Listener listener) {
        events.add(listener);
        updateFollowed();
    }

    private void updateFollowed() {
        boolean isNeeded = tracing != null || events.followsAttempts();
        if (isNeeded != followed) {
            followed = isNeeded;
            updateFastPaths();
        }
    }

    /** Removes a listener. Has no effect if the listener is not registered. */
    public synchronized void remove(Listener listener) {
        events.remove(listener);
        updateFollowed();
    }

    /** Returns whether any listener wants events of a type. Check it before creating an event. */
    public boolean wants(Class<? extends Event> type) {
        return events.wants(type);
    }

    /** Notifies the listeners. A listener's exception affects neither the caller nor the other listeners. */
    public void publish(Event event) {
        publish(event, /* failure= */ null, /* run= */ null);
    }

    /**
     * Notifies the listeners, like {@link #publish(Event)}.
     *
     * @param failure the exception of the current attempt, which identifies the call; null if it does not fail
     */
    public void publish(Event event, @Nullable Throwable failure) {
        publish(event, failure, /* run= */ null);
    }

    /**
     * Publishes that a rollback has kept changes, and keeps all policies from repeating the calls that the current
     * thread is in.
     *
     * @param parts describes the data that was not rolled back
     * @param failure the exception of the call; null if its result was rejected
     */
    @Internal
    public void reportRollbackConflict(Site site, String parts, @Nullable Throwable failure) {
        Repeats.forbidAfterConflict(failure);
        publish(RuntimeCode.ROLLBACK_CONFLICT.with(site, parts));
    }

    /**
     * Notifies the listeners.
     *
     * @param run the call that publishes the event; null if there is none
     */
    void publish(Event event, @Nullable Throwable failure, @Nullable Run run) {
        if (event instanceof ExtensionEvent) {
            sharedPart(EventCounts.class, EventCounts::new)
                    .get(event.getClass())
                    .count();
        }
        events.deliver(events.listeners(), event, failure, run);
    }

    /** Reports that a listener has thrown an exception. */
    void reportBrokenListener(Object listener, Throwable failure) {
        (brokenListeners != null ? brokenListeners : BrokenListeners.REPORT).accept(listener, failure);
    }

    EventDelivery events() {
        return events;
    }
}
