package dev.reknit.runtime.redundancy;

import dev.reknit.Key;
import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.Strategy;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedField;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.PooledMethod;
import dev.reknit.runtime.SuspendFunction;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.budget.BudgetShare;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.input.ReadOnce;
import dev.reknit.runtime.repeat.FirstAttempts;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Nanos;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The validated settings of a redundant field, shared by all objects of its class. A change of the configuration
 * creates a new plan.
 *
 * <p>Besides the settings, a plan holds the methods that the annotation names, and a {@link Target} for each method of
 * the field's interface. The <i>owner</i> is the object that has the field. A <i>direct call</i> is one that the
 * generated proxy makes itself; see {@link Group}.
 *
 * <p>The replicas of a class have a plan too, but no field. Their "instances" are their names, and the durable module
 * makes the calls. Such a plan has no call paths and no budget, uses the system environment, and is never replaced.
 */
final class FieldPlan {
    private final MethodHandles.Lookup lookup;
    private final Site site;
    /** Whether the methods that the annotation names must be static: for a static field, and for replicas. */
    private final boolean ofStatic;

    private final Environment environment;

    // Where the instances come from.
    private final Source source;
    private final InstanceReader reader;

    // How a member is chosen and judged.
    private final Strategy strategy;
    private final HealthSettings health;
    private final SuccessRates.@Nullable Settings outliers;
    private final @Nullable ProbePlan probe;
    private final Agreement agreement;
    private final long slowStartNanos;
    private final long timeoutNanos;
    private final long delayNanos;
    /** False only for {@code FAILOVER} without {@code failBack}, where calls stay with the new primary. */
    private final boolean failsBack;

    // When a call fails over, and when it gives up.
    private final FailoverRule rule;
    private final int maxAttempts;
    private final @Nullable BudgetShare budget;
    private final String budgetName;
    /** Whether a call that has no member left ends with a member's own outcome. */
    private final boolean rethrows;

    // The owner's methods that the attributes of the same names refer to; null if an attribute is not set.
    private final @Nullable OwnerMethod accept;
    private final String acceptName;
    private final @Nullable OwnerMethod weight;
    private final @Nullable OwnerMethod id;

    // What holds for the methods of the interface as a whole.
    private final boolean direct;
    private final boolean inspectsResults;
    private final boolean lendsResources;
    private final @Nullable FirstAttempts firstAttempts;

    /** The call path of each method of the interface; empty for replicas. */
    private final Map<Method, PooledMethod> paths = new HashMap<>();

    /** The guarded field; null if this plan is for the replicas of a class, which the durable module calls. */
    private final @Nullable GuardedField field;

    /** The configuration version for which this plan is valid. */
    private volatile int version;

    private final PoolWarnings warnings = new PoolWarnings(this);

    /** The methods of the interface that were called so far. */
    private final Map<Method, Target> targets = new ConcurrentHashMap<>();

    /**
     * A method of the interface.
     *
     * @param asynchronous whether its result is a stage, and the call lasts until that stage completes
     * @param key the index of the parameter annotated with {@link Key}; -1 for none
     * @param tested whether its results may have the type that the {@code accept} method takes
     * @param consumes whether it has a parameter that an attempt consumes, such as a stream
     * @param pooled its call path, which runs the attempts; null for replicas
     */
    record Target(
            Method method,
            Invoker invoker,
            boolean asynchronous,
            int key,
            boolean tested,
            boolean consumes,
            @Nullable PooledMethod pooled) {
        PooledMethod path() {
            return Objects.requireNonNull(pooled);
        }

        Classification classification() {
            return pooled == null ? Classification.DEFAULT : pooled.classification();
        }

        String name() {
            return method.getName();
        }
    }

    /**
     * Checks an annotation.
     *
     * @throws IllegalArgumentException if a value is not allowed
     */
    static FieldPlan of(
            MethodHandles.Lookup lookup, Site site, Field field, GuardedField configured, Redundant written) {
        Redundant redundant = configured.settings(written);
        if (redundant.alternates().length > 0) {
            throw new IllegalArgumentException(
                    "Redundant on " + site + ": alternates is for methods; use from on a field");
        }
        if (redundant.from().isEmpty()) {
            throw new IllegalArgumentException(
                    "Redundant on " + site + ": from is missing; name the method or field that supplies the instances");
        }
        Violation.refuseAny(RedundantNumbers.of(redundant).violations(), "Redundant", site.toString());
        Violation.refuseAny(
                RedundantNumbers.limitViolations(
                        redundant.maxAttempts(), redundant.budgetRatio(), redundant.budgetFloor()),
                "Redundant",
                site.toString());
        boolean ofStatic = Modifier.isStatic(field.getModifiers());
        Source source = Source.find(lookup, place(site, "from", redundant.from()), redundant.from(), ofStatic);
        return new FieldPlan(lookup, site, redundant, source, field.getType(), ofStatic, configured);
    }

    /** Creates the plan for the replicas of a class. The owner of their group is the list of their names. */
    static FieldPlan ofReplicas(MethodHandles.Lookup lookup, Site site, Redundant redundant) {
        return new FieldPlan(
                lookup,
                site,
                redundant,
                Source.ofOwner(site.toString()),
                String.class,
                /* ofStatic= */ true,
                /* field= */ null);
    }

    private FieldPlan(
            MethodHandles.Lookup lookup,
            Site site,
            Redundant redundant,
            Source source,
            Class<?> type,
            boolean ofStatic,
            @Nullable GuardedField field) {
        this.field = field;
        this.environment = field == null ? Environment.system() : Environment.current();
        this.lookup = lookup;
        this.site = site;
        this.ofStatic = ofStatic;
        this.strategy = redundant.strategy();
        this.health = HealthSettings.of(redundant);
        this.outliers = SuccessRates.Settings.of(redundant);
        this.rule = FailoverRule.of(redundant);
        this.source = source;
        this.reader = new InstanceReader(source, type);
        this.acceptName = redundant.accept();
        this.accept = ownerMethod("accept", acceptName, "boolean", "(result)", 1, boolean.class);
        this.weight = ownerMethod("weight", redundant.weight(), "number", "(instance)", 1, Number.class);
        OwnerMethod agree = ownerMethod("agree", redundant.agree(), "boolean", "(result, result)", 2, boolean.class);
        this.agreement = new Agreement(agree, redundant.tolerance(), /* alike= */ (one, other) -> false);
        this.probe = findProbe(redundant.probe(), type);
        this.id = ownerMethod("id", redundant.id(), "String", "(instance)", 1, String.class);
        this.maxAttempts = redundant.maxAttempts();
        this.rethrows = redundant.rethrow();
        this.failsBack = redundant.failBack() || strategy != Strategy.FAILOVER;
        this.budgetName = redundant.budget();
        this.budget = field == null || budgetName.isEmpty() ? null : budgetShare(field, redundant);
        if (field != null) {
            Arrays.stream(type.getMethods())
                    .filter(each -> !Modifier.isStatic(each.getModifiers()))
                    .forEach(each -> paths.put(each, field.method(each)));
        }
        this.firstAttempts = paths.values().stream()
                .map(PooledMethod::firstAttempts)
                .reduce(FirstAttempts::or)
                .orElse(null);
        this.inspectsResults =
                paths.values().stream().anyMatch(each -> each.classification().inspectsResults());
        this.lendsResources =
                paths.values().stream().anyMatch(each -> AutoCloseable.class.isAssignableFrom(each.valueType()));
        this.slowStartNanos = Nanos.of(redundant.slowStart(), redundant.ejectionTimeUnit());
        this.timeoutNanos = Nanos.of(redundant.timeout(), redundant.timeoutUnit());
        this.delayNanos = Nanos.of(redundant.delay(), redundant.delayUnit());
        this.direct = allowsDirectCalls();
    }

    private static String place(Site site, String attribute, String value) {
        return "Redundant." + attribute + " = \"" + value + "\" on " + site;
    }

    /**
     * Finds the method of the owner that an attribute names; returns null if it names none. The two texts describe the
     * expected declaration in error messages.
     */
    private @Nullable OwnerMethod ownerMethod(
            String attribute, String name, String resultText, String parametersText, int parameters, Class<?> result) {
        Class<?> wanted = OwnerMethod.boxed(result);
        String shape = resultText + " " + name + parametersText;
        return OwnerMethod.find(
                lookup, place(site, attribute, name), name, shape, parameters, wanted::isAssignableFrom, ofStatic);
    }

    /** Returns the probe that {@code Redundant.probe} names, or else that of the interface; null if there is none. */
    private @Nullable ProbePlan findProbe(String name, Class<?> type) {
        String shape = "boolean " + name + "(instance)";
        OwnerMethod named =
                OwnerMethod.find(lookup, place(site, "probe", name), name, shape, 1, ProbePlan::isResult, ofStatic);
        return named == null ? ProbePlan.of(lookup, type, field) : ProbePlan.of(named.invoker(), named.method(), field);
    }

    private static BudgetShare budgetShare(GuardedField field, Redundant redundant) {
        return BudgetShare.of(
                field.context(),
                "Redundant",
                redundant.budget(),
                new BudgetNumbers(redundant.budgetRatio(), redundant.budgetFloor()));
    }

    /**
     * Returns whether the settings allow direct calls. Such a call chooses its member by the strategy alone, injects no
     * faults, cannot abandon an instance, and does not check primitive results.
     */
    private boolean allowsDirectCalls() {
        boolean strategyAlone = accept == null && weight == null && outliers == null && slowStartNanos == 0;
        return strategyAlone
                && paths.values().stream().noneMatch(PooledMethod::hasFaults)
                && !isConcurrent()
                && paths.values().stream().noneMatch(FieldPlan::inspectsPrimitiveResult);
    }

    private static boolean inspectsPrimitiveResult(PooledMethod path) {
        return path.method().getReturnType().isPrimitive()
                && path.classification().inspectsResults();
    }

    // ---- Settings

    Site site() {
        return site;
    }

    /** Activates this plan for the given configuration version. */
    void activate(int configurationVersion) {
        if (budget != null) {
            budget.activate();
        }
        version = configurationVersion;
    }

    /** Returns whether the configuration and the environment are still those for which this plan was made. */
    boolean isCurrent() {
        return (version == GuardedField.configurationVersion() && environment == Environment.current())
                || isOfReplicas();
    }

    @Nullable
    GuardedField field() {
        return field;
    }

    boolean isOfReplicas() {
        return field == null;
    }

    Environment environment() {
        return environment;
    }

    boolean rethrows() {
        return rethrows;
    }

    boolean failsBack() {
        return failsBack;
    }

    /** Returns whether the results of any method are classified. */
    boolean inspectsResults() {
        return inspectsResults;
    }

    /** Returns whether any method returns something that the caller must close. */
    boolean lendsResources() {
        return lendsResources;
    }

    Strategy strategy() {
        return strategy;
    }

    HealthSettings health() {
        return health;
    }

    /**
     * Returns the settings for ejecting instances that fail more often than the others, or null if such instances are
     * never ejected.
     */
    SuccessRates.@Nullable Settings outliers() {
        return outliers;
    }

    FailoverRule rule() {
        return rule;
    }

    Source source() {
        return source;
    }

    InstanceReader reader() {
        return reader;
    }

    PoolWarnings warnings() {
        return warnings;
    }

    Agreement agreement() {
        return agreement;
    }

    /** How instances are probed; null if they are not. */
    @Nullable
    ProbePlan probe() {
        return probe;
    }

    /** The time limit for one instance; 0 for none. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    long delayNanos() {
        return delayNanos;
    }

    /**
     * Returns the {@link FirstAttempts} that direct calls of all the pool's methods share; null if the pool has no
     * methods.
     */
    @Nullable
    FirstAttempts firstAttempts() {
        return firstAttempts;
    }

    /** Returns whether an instance may be called directly while all are healthy. */
    boolean isDirect() {
        return direct;
    }

    /** Returns whether a call may have to abandon an instance that has not answered. */
    boolean isConcurrent() {
        return strategy == Strategy.FASTEST || strategy == Strategy.VOTE || timeoutNanos > 0;
    }

    // ---- Limits of failovers

    boolean hasBudget() {
        return budget != null;
    }

    /** Counts a call for the budget, if there is one. */
    void countCall() {
        if (budget != null) {
            budget.called();
        }
    }

    /**
     * Checks {@code maxAttempts} and withdraws an attempt from the budget. Returns the reason if it is denied, and
     * otherwise null.
     */
    @Nullable
    String requestAttempt(int attempts) {
        if (attempts == maxAttempts) {
            return "maxAttempts is " + maxAttempts;
        }
        return budget == null || budget.withdraw(environment) ? null : "budget " + budgetName + " is used up";
    }

    // ---- Calls of the owner's methods

    /** Returns the id of an instance, which need not be unique yet. */
    MemberId id(@Nullable Object owner, Object instance, @Nullable DiscoveredMember discovered) {
        if (id == null) {
            return discovered == null ? MemberId.of(instance) : discovered.id();
        }
        try {
            return MemberId.of(Objects.requireNonNull(id.call(owner, instance), "the id is null"));
        } catch (Throwable failure) {
            throw new IllegalStateException(
                    "Redundant.id on " + site + " failed for a "
                            + instance.getClass().getName() + "; return a string for every instance",
                    failure);
        }
    }

    /** Returns why {@code accept} rejects a result, or null. An exception of that method is propagated. */
    @Nullable
    ResultRejectedException rejectionOf(@Nullable Object owner, @Nullable Object result, Target target, String instance)
            throws Throwable {
        OwnerMethod test = accept;
        if (test == null || !target.tested() || !test.takes(result)) {
            return null;
        }
        boolean accepted = Boolean.TRUE.equals(test.call(owner, result));
        if (accepted) {
            return null;
        }
        return new ResultRejectedException(
                site + ": the result of " + target.name() + " of " + instance + " was not accepted by " + acceptName,
                result);
    }

    /** The weight of each instance; null if all are the same. */
    double @Nullable [] weights(@Nullable Object owner, Roster roster, Clock clock) {
        boolean warmsUp = slowStartNanos > 0 && strategy != Strategy.VOTE;
        if (weight == null && !warmsUp) {
            return null;
        }
        long now = clock.nanoTime();
        double[] weights = new double[roster.size()];
        for (int i = 0; i < weights.length; i++) {
            double own = weight == null ? 1 : weight(weight, owner, roster.record(i));
            weights[i] = warmsUp ? own * roster.record(i).warmth(slowStartNanos, now) : own;
        }
        return weights;
    }

    private double weight(OwnerMethod method, @Nullable Object owner, MemberRecord member) {
        Object given;
        try {
            given = method.call(owner, member.instance());
        } catch (RuntimeException | Error own) {
            throw own;
        } catch (Throwable checked) {
            throw new IllegalStateException("Redundant.weight on " + site + " threw " + checked, checked);
        }
        double weight = given instanceof Number number ? number.doubleValue() : Double.NaN;
        if (weight >= 0 && weight < Double.POSITIVE_INFINITY) {
            return weight;
        }
        throw new IllegalStateException("Redundant.weight on " + site + " returned " + given + " for " + member.name()
                + "; it must return a number of 0 or more");
    }

    // ---- Methods of the interface

    Target target(Method method) {
        Target known = targets.get(method);
        return known != null ? known : targets.computeIfAbsent(method, this::link);
    }

    /** Creates the target for a method that is called for the first time. */
    private Target link(Method method) {
        PooledMethod path = paths.get(method);
        boolean asynchronous = PooledMethod.isAsynchronous(method);
        try {
            Invoker direct = Invoker.of(lookup, method);
            return new Target(
                    method,
                    path != null && path.deferred() instanceof SuspendFunction function
                            ? function.invoker(method, direct)
                            : direct,
                    asynchronous,
                    path == null ? -1 : path.keyParameter(),
                    isTested(method, asynchronous),
                    ReadOnce.isAmongParameters(method),
                    path);
        } catch (IllegalAccessException denied) {
            throw new IllegalStateException(
                    site + ": " + method + " cannot be called; " + OpenPackages.cure(method.getDeclaringClass()),
                    denied);
        }
    }

    /**
     * Returns whether a method's results may have the type that {@code accept} takes. The actual type may be known only
     * at run time, as with a generic method.
     */
    private boolean isTested(Method method, boolean asynchronous) {
        if (accept == null) {
            return false;
        }
        Class<?> given = OwnerMethod.boxed(valueClass(method, asynchronous));
        Class<?> taken = OwnerMethod.boxed(accept.parameter());
        return given != Void.class && (taken.isAssignableFrom(given) || given.isAssignableFrom(taken));
    }

    /** Returns the class of a method's result, or of the value of its stage; {@code Object} if that is unknown. */
    private static Class<?> valueClass(Method method, boolean asynchronous) {
        Type value = method.getGenericReturnType();
        if (asynchronous && SuspendFunction.isSuspend(method)) {
            value = SuspendFunction.valueType(method);
        } else if (asynchronous) {
            value = value instanceof ParameterizedType stage ? stage.getActualTypeArguments()[0] : Object.class;
        }
        Type raw = value instanceof ParameterizedType generic ? generic.getRawType() : value;
        return raw instanceof Class<?> type ? type : Object.class;
    }

    /**
     * Warns if a method that is declared to return {@code Object} has returned a result whose deferred work is not
     * guarded.
     */
    void checkResult(Method method, @Nullable Object result) {
        if (method.getReturnType() == Object.class && field != null) {
            field.checkResult(result);
        }
    }
}
