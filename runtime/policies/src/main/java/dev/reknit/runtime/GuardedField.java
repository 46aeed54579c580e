package dev.reknit.runtime;

import dev.reknit.Configured;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the annotations of a {@link Redundant} field under one state of the configuration, and <i>links</i> the
 * methods of its interface: creates a {@link PooledMethod} for each. Linked by one thread, and thread-safe afterwards.
 *
 * @hidden Internal; not part of the API.
 */
public final class GuardedField {
    /**
     * Counts the changes of all configurations. Changes are rare, so every change causes all fields to be linked again.
     */
    private static volatile int changes;

    /** The settings of a disabled pool, which calls its first member directly. */
    private static final Map<String, Object> DISABLED =
            Map.of("maxAttempts", 1, "ejectAfter", 0, "timeout", 0L, "strategy", Strategy.FAILOVER, "rethrow", true);

    private final MethodHandles.Lookup lookup;
    private final Field field;
    private final Site site;
    private final Environment environment;
    private final boolean configured;
    private final Overrides overrides;
    private final LaterWork laterWork = new LaterWork();

    /**
     * Reads the configuration of a field.
     *
     * @param configured false to use the annotations as written
     */
    public GuardedField(MethodHandles.Lookup lookup, Field field, Environment environment, boolean configured) {
        this.lookup = lookup;
        this.field = field;
        this.site = new Site(lookup.lookupClass(), field.getName());
        this.environment = environment;
        this.configured = configured;
        this.overrides = overrides(Target.ofField(site.owner(), site.member()), GuardedLambda.METHOD);
    }

    /** Returns a number that changes whenever fields must be linked again. */
    public static int configurationVersion() {
        return changes;
    }

    static synchronized void configurationChanged() {
        changes++;
    }

    private Overrides overrides(Target target, Method method) {
        return configured
                ? environment.configuration().overrides(target, method, site.owner())
                : Overrides.none(method, site.owner());
    }

    /** Returns the annotation as configured. Call it before {@link #method}. */
    public Redundant settings(Redundant written) {
        Configured onField = MetaAnnotations.by(field, Configured.class);
        Configured named = onField != null ? onField : MetaAnnotations.by(site.owner(), Configured.class);
        overrides
                .select(named == null ? "" : named.value(), onField != null)
                .ifPresent(problem -> environment
                        .configuration()
                        .withoutEffect(site, overrides, new UnreachedDurations.Found("Configured", "value", problem)));
        Redundant settings =
                overrides.apply(written, /* onMethod= */ true, () -> Declared.explicit(field, Redundant.class));
        return settings != null ? settings : SyntheticAnnotation.of(written, DISABLED);
    }

    /** Reports that the configuration is invalid. */
    public void reject(RuntimeException reason) {
        environment.configuration().rejected(site, overrides, reason);
    }

    /** Links a method of the field's interface. */
    public PooledMethod method(Method method) {
        return new PooledMethod(this, method, environment);
    }

    /** Returns the context for state that all methods of the pool share. */
    public PlanContext context() {
        return new PlanContext(
                new GuardedLambda(site, /* asynchronous= */ false, List.of(), /* ordered= */ false),
                site.owner(),
                environment);
    }

    /**
     * Reports, once, a result that is declared as {@code Object} and whose work runs after the method has returned,
     * where the policies cannot guard it.
     */
    public void look(@Nullable Object result) {
        if (result != null && laterWork.isNew(result)) {
            String fix = laterWork.fix(result, false);
            if (!fix.isEmpty()) {
                environment.publish(new Event.PolicyWithoutEffect(
                        site,
                        "Redundant",
                        RuntimeCode.DEFERRED_RESULT_UNGUARDED
                                .with(result.getClass().getName(), fix)
                                .text()));
            }
        }
    }

    Class<?> type() {
        return field.getType();
    }

    Site site() {
        return site;
    }

    /**
     * Finds {@code @Classify} or {@code @Idempotent} on the interface's method, the field, the interface or the field's
     * class, in that order, and applies the configuration.
     */
    <A extends Annotation> @Nullable A qualifier(Class<A> type, Method method) {
        Declared declared = Declared.of(method, field.getType());
        A found = declared.annotation(type);
        if (found == null || !declared.isOfMethod(type)) {
            // The method has none of its own, so the keys of the field apply.
            A onField = MetaAnnotations.by(field, type);
            A written = onField != null ? onField : found;
            if (written == null) {
                written = MetaAnnotations.by(site.owner(), type);
            }
            found = written == null ? overrides.unwritten(type) : overrides.apply(written, onField != null);
        }
        // Then apply the keys that name the interface or its method.
        Overrides ofMethod = overrides(Target.of(method, field.getType()), method);
        if (!ofMethod.isNamedFor(type)) {
            return found;
        }
        return found == null ? ofMethod.unwritten(type) : ofMethod.apply(found, declared.isOfMethod(type));
    }

    /**
     * Returns a probe as configured; null if it is disabled. The keys of the probe's method win over those of the field.
     */
    public @Nullable Probe probe(Probe written, Method method) {
        Probe ofField = overrides.apply(written, /* onMethod= */ false, () -> Declared.explicit(method, Probe.class));
        Class<?> owner = method.getDeclaringClass().isAssignableFrom(field.getType()) ? field.getType() : site.owner();
        Overrides ofMethod = overrides(Target.of(method, owner), method);
        return ofField == null ? null : ofMethod.applyNamed(ofField);
    }

    /** Finds predicates in the field's class, and static ones in the interface. */
    List<OutcomePredicate.Overload> predicates(String name, Method method) {
        List<Method> named = GuardedMethod.named(site.owner(), name);
        return named.isEmpty()
                ? OutcomePredicate.link(lookup, GuardedMethod.named(method.getDeclaringClass(), name), true)
                : OutcomePredicate.link(lookup, named, Modifier.isStatic(field.getModifiers()));
    }
}
