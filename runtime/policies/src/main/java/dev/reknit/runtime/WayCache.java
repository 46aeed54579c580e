package dev.reknit.runtime;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.internal.TransientErrors;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The resolved policy chains ({@link Way}s) of one method in one environment, by receiver class. Each is built on first
 * use. If that fails, a placeholder usually lets the method run unguarded until the set-up is retried.
 *
 * <p>After a change of the configuration, {@link #renewed} returns a new cache, which replaces this one. Thread-safe.
 */
final class WayCache {
    /** The plan of a way whose set-up failed and will be retried. */
    private static final Plan FAILED = new Plan(List.of(), Classification.DEFAULT);

    /** Finds the {@link #method} by reflection. */
    private final GuardTarget finder;

    /** The failures to set up the policies; null until a setup has failed. */
    @GuardedBy("this")
    private @Nullable SetupFailures failures;

    /** The guarded method; empty until it has been resolved. */
    private volatile Optional<Guarded> method;

    private final Environment environment;
    private final int slots;

    /** The receiver classes in {@link #byClass}, which cannot list them. */
    private final List<WeakReference<Class<?>>> classes = new CopyOnWriteArrayList<>();

    /** The way of a static method; null until it is built. */
    private volatile @Nullable Way ofStatic;

    /** Plans that {@link #renewed} has built in advance; each is removed when its way is created. */
    private final Map<Class<?>, Plan> preparedPlans = new ConcurrentHashMap<>();

    /** The ways of an instance method. Reading an entry builds it. */
    private final PerClass<Way> byClass;

    private WayCache(GuardTarget finder, Optional<Guarded> method, Environment environment, int slots) {
        this.finder = finder;
        this.method = method;
        this.environment = environment;
        this.slots = slots;
        this.byClass = new PerClass<>(/* outlivesClasses= */ environment == Environment.system()) {
            @Override
            protected Way computeValue(Class<?> type) {
                StackReserve.require();
                if (!receiverClasses().contains(type)) {
                    classes.add(new WeakReference<>(type));
                }
                return build(type);
            }
        };
    }

    /**
     * Creates an empty cache.
     *
     * @param slots how many slots the woven code has
     */
    static WayCache of(GuardTarget target, Environment environment, int slots) {
        return new WayCache(target, Optional.empty(), environment, slots);
    }

    /** Returns whether a way is only a placeholder for a way whose setup failed, and so must not be cached. */
    static boolean isFailed(Way way) {
        return way.plan() == FAILED;
    }

    /** Returns the way for a receiver class. The receiver class is null for a static method. */
    Way of(@Nullable Class<?> type) {
        Way known = type == null ? ofStatic : byClass.get(type);
        boolean retriesSetup = known != null && isFailed(known) && failures().isRetryDue();
        if (known != null && !retriesSetup) {
            return known;
        }
        if (type == null) {
            return buildStatic(known);
        }
        byClass.remove(type);
        return byClass.get(type);
    }

    private synchronized SetupFailures failures() {
        if (failures == null) {
            failures = new SetupFailures(environment);
        }
        return failures;
    }

    /**
     * Builds the way of a static method, unless another thread has already replaced the given missing or failed one.
     */
    private synchronized Way buildStatic(@Nullable Way replaced) {
        Way known = ofStatic;
        if (known == null || known == replaced) {
            StackReserve.require();
            known = build(null);
            ofStatic = known;
        }
        return known;
    }

    /**
     * Builds and activates a way. On failure, returns a placeholder. Throws instead after a transient error, if the
     * runtime is incomplete, or for a workflow or step, which must not run unguarded.
     */
    private Way build(@Nullable Class<?> type) {
        try {
            if (method.isEmpty()) {
                // Reflection fails for a class that mentions, in any method, a class that cannot be loaded.
                Guarded found = finder.find();
                // Code without slots cannot defer a call, so a result such as a publisher counts as a plain value.
                method = Optional.of(slots == 0 ? found.atOnce() : found);
            }
            Guarded target = method.get();
            Plan planned = preparedPlans.remove(key(type));
            Plan plan = planned != null ? planned : link(target, type);
            plan.activate();
            Way way = new Way(type, target, environment, plan, slots);
            environment.announcePlan(
                    PlanBuilder.context(target, type, environment).status(), plan);
            return way;
        } catch (Exception | LinkageError failure) {
            // This rethrows a transient error, and that of an incomplete runtime.
            failures().add(method.map(Guarded::site).orElse(finder.site()), failure);
            if (method.isPresent() && PlanBuilder.isRecorded(method.get())) {
                throw new IncompleteRuntimeException(
                        finder.site() + " must not run unrecorded. Fix its policies: " + failure, failure);
            }
            return new Way(type, method.orElse(null), environment, FAILED, slots);
        }
    }

    /** Builds the plan as configured. If a setting is invalid, reports that and uses the annotations as written. */
    private Plan link(Guarded target, @Nullable Class<?> type) {
        Class<?> bean = target.bean(type);
        Overrides configured = configured(target, type, environment);
        try {
            return PlanBuilder.link(target, type, environment, configured);
        } catch (Exception | LinkageError failure) {
            TransientErrors.throwIfCauseOf(failure);
            IncompleteRuntimeException.throwIfCauseOf(failure);
            if (configured == null || !configured.isUsed()) {
                throw failure;
            }
            // If this throws too, the fault is in the annotations, and no setting is reported.
            Plan written = PlanBuilder.link(target, type, environment, Overrides.none(target.method(), bean));
            try {
                // Try the configured plan once more, since the failure may have been transient and unrelated to the
                // configuration.
                return PlanBuilder.link(target, type, environment, configured(target, type, environment));
            } catch (Exception | LinkageError again) {
                environment.configuration().rejected(target.site(), configured, failure);
                return written;
            }
        }
    }

    /** Returns the settings for a receiver class; null if the application has no configuration at all. */
    private static @Nullable Overrides configured(Guarded target, @Nullable Class<?> type, Environment environment) {
        Class<?> bean = target.bean(type);
        if (target.isIntercepted()) {
            return Overrides.none(target.method(), bean);
        }
        Configuration configuration = PlanBuilder.mayNameConfiguration(target, bean)
                ? environment.configuration()
                : environment.lazyConfiguration().forPlan(bean.getClassLoader());
        return configuration == null ? null : configuration.overrides(target.configuredAs(type), target.method(), bean);
    }

    /**
     * Rebuilds the existing ways from the current configuration. Either all new plans take effect, or none.
     *
     * @param concerned selects the targets that a change affects
     * @return this cache if none is affected, or if a plan is invalid, which is reported as an event
     */
    WayCache renewed(Predicate<Target> concerned) {
        List<@Nullable Class<?>> known = receiverClasses();
        if (method.isEmpty() || known.stream().noneMatch(each -> concerns(concerned, each))) {
            return this;
        }
        Guarded target = method.get();
        WayCache renewed = new WayCache(finder, method, environment, slots);
        for (Class<?> each : known) {
            Overrides configured = configured(target, each, environment);
            try {
                renewed.preparedPlans.put(key(each), PlanBuilder.link(target, each, environment, configured));
            } catch (Exception | LinkageError failure) {
                Overrides asked = configured != null ? configured : Overrides.none(target.method(), target.bean(each));
                environment.configuration().rejected(target.site(), asked, failure);
                environment.keepPlans(target.site());
                return this;
            }
        }
        // All plans are valid, so create their ways, which activates them.
        known.forEach(renewed::of);
        return renewed;
    }

    private boolean concerns(Predicate<Target> concerned, @Nullable Class<?> type) {
        return method.isPresent() && concerned.test(method.get().configuredAs(type));
    }

    /**
     * Returns the key in {@link #preparedPlans} for a receiver class. For a static method, the key is this cache's own
     * class.
     */
    private static Class<?> key(@Nullable Class<?> type) {
        return type == null ? WayCache.class : type;
    }

    /** Returns the receiver classes that have a way; null stands for a static method. */
    private List<@Nullable Class<?>> receiverClasses() {
        List<@Nullable Class<?>> known = new ArrayList<>();
        for (WeakReference<Class<?>> each : classes) {
            Class<?> type = each.get();
            if (type != null) {
                known.add(type);
            }
        }
        if (ofStatic != null) {
            known.add(null);
        }
        return known;
    }
}
