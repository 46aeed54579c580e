package dev.reknit.runtime;

import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.SetupException;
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
 * The {@link PolicyChain}s of one method in one environment, by receiver class. Each is built on first
 * use. If that fails, the call {@linkplain SetupException throws}, and the next call tries again.
 *
 * <p>After a change of the configuration, {@link #renewed} returns a new cache, which replaces this one. Thread-safe.
 */
final class ChainCache {
    /** Finds the {@link #method} by reflection. */
    private final GuardTarget finder;

    /** The guarded method; empty until it has been resolved. */
    private volatile Optional<Guarded> method;

    private final Environment environment;

    /** How many admissions the woven code can call on its fast path. */
    private final int slots;

    /** The receiver classes in {@link #byClass}, which cannot list them. */
    private final List<WeakReference<Class<?>>> classes = new CopyOnWriteArrayList<>();

    /** The policy chain of a static method; null until it is built. */
    private volatile @Nullable PolicyChain ofStatic;

    /** Plans that {@link #renewed} has built in advance; each is removed when its policy chain is created. */
    private final Map<Class<?>, Plan> preparedPlans = new ConcurrentHashMap<>();

    /** The policy chains of an instance method. Reading an entry builds it. */
    private final PerClass<PolicyChain> byClass;

    private ChainCache(GuardTarget finder, Optional<Guarded> method, Environment environment, int slots) {
        this.finder = finder;
        this.method = method;
        this.environment = environment;
        this.slots = slots;
        this.byClass = new PerClass<>(/* outlivesClasses= */ environment == Environment.system()) {
            @Override
            protected PolicyChain computeValue(Class<?> type) {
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
    static ChainCache of(GuardTarget finder, Environment environment, int slots) {
        return new ChainCache(finder, Optional.empty(), environment, slots);
    }

    /**
     * Returns the policy chain for a receiver class, which is null for a static method. Builds the chain if it is
     * missing.
     */
    PolicyChain of(@Nullable Class<?> type) {
        PolicyChain known = type == null ? ofStatic : byClass.get(type);
        return known != null ? known : buildStatic();
    }

    /** Builds the policy chain of a static method, unless another thread has already done so. */
    private synchronized PolicyChain buildStatic() {
        PolicyChain known = ofStatic;
        if (known == null) {
            StackReserve.require();
            known = build(null);
            ofStatic = known;
        }
        return known;
    }

    /** Builds and activates a policy chain. */
    private PolicyChain build(@Nullable Class<?> type) {
        try {
            if (method.isEmpty()) {
                // Reflection fails for a class that mentions, in any method, a class that cannot be loaded.
                Guarded found = finder.find();
                // Code without slots cannot defer a call, so a result such as a publisher counts as a plain value.
                method = Optional.of(slots == 0 ? found.atOnce() : found);
            }
            Guarded guarded = method.get();
            Plan prepared = preparedPlans.remove(preparedKey(type));
            Plan plan = prepared != null ? prepared : buildPlan(guarded, type);
            plan.activate();
            PolicyChain chain = new PolicyChain(type, guarded, environment, plan, slots);
            environment.announcePlan(
                    PlanBuilder.context(guarded, type, environment).status(), plan);
            return chain;
        } catch (Exception | LinkageError failure) {
            Site site = method.map(Guarded::site).orElse(finder.site());
            SetupException refusal = SetupException.of(site.toString(), failure);
            if (!SetupException.isToleratedIn(site.owner())
                    || (method.isPresent() && PlanBuilder.isRecorded(method.get()))) {
                throw refusal;
            }
            environment.publish(new Event.PlanFailed(site, failure));
            return new PolicyChain(type, method.orElse(null), environment, Plan.EMPTY, slots);
        }
    }

    /**
     * Builds the plan as configured. If that fails after a setting has applied, two more builds find the cause: one
     * without settings, and one with them again. Only if the settings are at fault does it report them, and use the
     * annotations as written.
     */
    private Plan buildPlan(Guarded guarded, @Nullable Class<?> type) {
        Class<?> bean = guarded.bean(type);
        Overrides settings = settingsFor(guarded, type, environment);
        try {
            return PlanBuilder.link(guarded, type, environment, settings);
        } catch (Exception | LinkageError failure) {
            TransientErrors.throwIfCauseOf(failure);
            IncompleteRuntimeException.throwIfCauseOf(failure);
            if (settings == null || !settings.isUsed()) {
                throw failure;
            }
            // If this throws too, the fault is in the annotations, and no setting is reported.
            Plan asWritten = PlanBuilder.link(guarded, type, environment, Overrides.none(guarded.method(), bean));
            try {
                // The first failure may have been transient, and unrelated to the settings.
                return PlanBuilder.link(guarded, type, environment, settingsFor(guarded, type, environment));
            } catch (Exception | LinkageError again) {
                environment.configuration().rejected(guarded.site(), settings, failure);
                return asWritten;
            }
        }
    }

    /** Returns the settings for a receiver class; null if the application has no configuration at all. */
    private static @Nullable Overrides settingsFor(Guarded guarded, @Nullable Class<?> type, Environment environment) {
        Class<?> bean = guarded.bean(type);
        if (guarded.isIntercepted()) {
            return Overrides.none(guarded.method(), bean);
        }
        // A named configuration is checked even if there are no settings, to report that it is missing.
        Configuration configuration = PlanBuilder.mayNameConfiguration(guarded, bean)
                ? environment.configuration()
                : environment.lazyConfiguration().forPlan(bean.getClassLoader());
        return configuration == null
                ? null
                : configuration.overrides(guarded.configuredAs(type), guarded.method(), bean);
    }

    /**
     * Rebuilds the existing policy chains from the current configuration. Either all new plans take effect, or none.
     *
     * @param concerned selects the targets that a change affects
     * @return this cache if none is affected, or if a plan is invalid, which is reported as an event
     */
    ChainCache renewed(Predicate<Target> concerned) {
        List<@Nullable Class<?>> receivers = receiverClasses();
        if (method.isEmpty() || receivers.stream().noneMatch(each -> concerns(concerned, each))) {
            return this;
        }
        Guarded guarded = method.get();
        ChainCache renewed = new ChainCache(finder, method, environment, slots);
        for (Class<?> each : receivers) {
            Overrides settings = settingsFor(guarded, each, environment);
            try {
                renewed.preparedPlans.put(preparedKey(each), PlanBuilder.link(guarded, each, environment, settings));
            } catch (Exception | LinkageError failure) {
                Overrides rejected = settings != null ? settings : Overrides.none(guarded.method(), guarded.bean(each));
                environment.configuration().rejected(guarded.site(), rejected, failure);
                environment.keepPlans(guarded.site());
                return this;
            }
        }
        // All plans are valid, so create their policy chains, which activates them.
        receivers.forEach(renewed::of);
        environment.configuration().accepted(guarded.site());
        return renewed;
    }

    private boolean concerns(Predicate<Target> concerned, @Nullable Class<?> type) {
        return method.isPresent() && concerned.test(method.get().configuredAs(type));
    }

    /**
     * Returns the key in {@link #preparedPlans} for a receiver class. For a static method, the key is this cache's own
     * class.
     */
    private static Class<?> preparedKey(@Nullable Class<?> type) {
        return type == null ? ChainCache.class : type;
    }

    /** Returns the receiver classes that have a policy chain; null stands for a static method. */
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
