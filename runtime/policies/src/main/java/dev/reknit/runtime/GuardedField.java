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
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The annotations of a {@link Redundant} field, a <i>pool</i>, under one state of the configuration. The pool calls
 * {@link #settings} first, because that selects the named configuration for all other methods. It then <i>links</i>
 * each {@link #method} of the field's interface. Linked by one thread, and thread-safe afterwards.
 *
 * <p>Two kinds of configuration key apply. Those of the field, such as {@code com.acme.Shop/gateway/Probe/interval},
 * have the field in the place of a method. Those of the interface, such as
 * {@code com.acme.Gateway/charge/Idempotent/value}, apply to all pools of that type, and take precedence.
 *
 * @hidden Internal; not part of the API.
 */
public final class GuardedField {
    /**
     * Counts the changes of all configurations. Changes are rare, so every change causes all fields to be linked again.
     */
    private static volatile int configurationVersion;

    /** The settings of a disabled pool, which calls its first member directly. */
    private static final Map<String, Object> DISABLED =
            Map.of("maxAttempts", 1, "ejectAfter", 0, "timeout", 0L, "strategy", Strategy.FAILOVER, "rethrow", true);

    private final MethodHandles.Lookup lookup;
    private final Field field;
    private final Site site;

    /** The annotations that an integration supplies in place of those of the field. */
    private final List<Annotation> declared;

    private final Environment environment;
    private final boolean appliesSettings;

    /** The settings for the keys of the field. */
    private final Overrides fieldKeys;

    /** The result of {@link #settings}; null before that call, and if the pool is disabled. */
    private volatile @Nullable Redundant effective;

    private final UnfinishedResults unfinishedResults = new UnfinishedResults();

    /**
     * Reads the configuration of a field.
     *
     * @param appliesSettings false to use the annotations as written
     */
    public GuardedField(
            MethodHandles.Lookup lookup,
            Field field,
            Site site,
            List<Annotation> declared,
            Environment environment,
            boolean appliesSettings) {
        this.declared = declared;
        this.lookup = lookup;
        this.field = field;
        this.site = site;
        this.environment = environment;
        this.appliesSettings = appliesSettings;
        // Overrides requires a method, but reads it only to locate an annotation. This class always passes the
        // location, so a placeholder will do.
        this.fieldKeys = keysOf(Target.ofField(site.owner(), site.member()), GuardedLambda.METHOD);
    }

    /** Returns a number that changes whenever fields must be linked again. */
    public static int configurationVersion() {
        return configurationVersion;
    }

    static synchronized void configurationChanged() {
        configurationVersion++;
    }

    /** Returns the settings whose keys address a target; none if the annotations are used as written. */
    private Overrides keysOf(Target target, Method method) {
        return appliesSettings
                ? environment.configuration().overrides(target, method, site.owner())
                : Overrides.none(method, site.owner());
    }

    /** Selects the field's named configuration, and returns its annotation as configured. */
    public Redundant settings(Redundant written) {
        Configured onField = onField(Configured.class);
        Configured named = onField != null ? onField : MetaAnnotations.by(site.owner(), Configured.class);
        fieldKeys
                .select(named == null ? "" : named.value(), /* onMethod= */ onField != null)
                .ifPresent(problem -> environment
                        .configuration()
                        .withoutEffect(site, fieldKeys, new UnreachedDurations.Found("Configured", "value", problem)));
        // The annotation is on the field itself, so the keys of the field's class do not apply.
        Redundant configured = fieldKeys.apply(written, /* onMethod= */ true, () -> explicit(written));
        effective = configured;
        return configured != null ? configured : SyntheticAnnotation.of(written, DISABLED);
    }

    private <A extends Annotation> @Nullable A onField(Class<A> type) {
        for (Annotation each : declared) {
            if (type.isInstance(each)) {
                return type.cast(each);
            }
        }
        return MetaAnnotations.by(field, type);
    }

    private Set<String> explicit(Redundant settings) {
        return declared.isEmpty()
                ? AnnotationLookup.explicit(field, Redundant.class)
                : SyntheticAnnotation.explicit(settings);
    }

    boolean isVote() {
        Redundant inForce = effective != null ? effective : field.getAnnotation(Redundant.class);
        return inForce != null && inForce.strategy() == Strategy.VOTE;
    }

    /** Returns the values of {@link #settings} with their origins. */
    public PolicyView view() {
        Redundant inForce = effective;
        return inForce != null
                ? fieldKeys.view(inForce, explicit(inForce))
                : fieldKeys.disabled().stream()
                        .filter(each -> each.name().equals("Redundant"))
                        .findAny()
                        .orElseThrow();
    }

    /** Reports that the configuration is invalid. */
    public void reject(RuntimeException reason) {
        environment.configuration().rejected(site, fieldKeys, reason);
    }

    /** Links a method of the field's interface. */
    public PooledMethod method(Method method) {
        return new PooledMethod(this, method, environment);
    }

    /** Returns the context for state that all methods of the pool share. */
    public PlanContext context() {
        // A context needs a target, and a field is none. A guard without policies supplies the field's site.
        return new PlanContext(
                new GuardedLambda(site, /* asynchronous= */ false, List.of(), /* ordered= */ false),
                site.owner(),
                environment);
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
        AnnotationLookup annotationLookup = AnnotationLookup.of(method, field.getType());
        A inInterface = annotationLookup.annotation(type);
        boolean isOnMethod = inInterface != null && annotationLookup.isOfMethod(type);
        A found = isOnMethod ? inInterface : qualifierOfField(type, inInterface);
        // Then apply the keys that name the interface or its method.
        Overrides methodKeys = keysOf(Target.of(method, field.getType()), method);
        if (!methodKeys.isNamedFor(type)) {
            return found;
        }
        return found == null ? methodKeys.unwritten(type) : methodKeys.apply(found, annotationLookup.isOfMethod(type));
    }

    /**
     * Finds a qualifier for the methods that have none of their own, and applies the keys of the field. These keys may
     * also supply a qualifier that is written nowhere.
     *
     * @param onInterface the annotation of the interface; null for none
     */
    private <A extends Annotation> @Nullable A qualifierOfField(Class<A> type, @Nullable A onInterface) {
        A onField = onField(type);
        if (onField != null) {
            return fieldKeys.apply(onField, /* onMethod= */ true);
        }
        A written = onInterface != null ? onInterface : MetaAnnotations.by(site.owner(), type);
        return written == null ? fieldKeys.unwritten(type) : fieldKeys.apply(written, /* onMethod= */ false);
    }

    /**
     * Returns a probe as configured; null if it is disabled. The keys of the probe's method win over those of the
     * field.
     */
    public @Nullable Probe probe(Probe written, Method method) {
        // The probe is not on the field, so the keys of the field's class apply too.
        Probe ofField =
                fieldKeys.apply(written, /* onMethod= */ false, () -> AnnotationLookup.explicit(method, Probe.class));
        // The probe's method belongs either to the interface or to the field's class.
        Class<?> owner = method.getDeclaringClass().isAssignableFrom(field.getType()) ? field.getType() : site.owner();
        Overrides methodKeys = keysOf(Target.of(method, owner), method);
        return ofField == null ? null : methodKeys.applyNamed(ofField);
    }

    /** Finds predicates in the field's class, and static ones in the interface. */
    List<OutcomePredicate.Overload> predicates(String name, Method method) {
        List<Method> named = GuardedMethod.named(site.owner(), name);
        return named.isEmpty()
                ? OutcomePredicate.link(
                        lookup, GuardedMethod.named(method.getDeclaringClass(), name), /* staticOnly= */ true)
                : OutcomePredicate.link(lookup, named, /* staticOnly= */ Modifier.isStatic(field.getModifiers()));
    }

    // ---- while the pool is in use

    /**
     * Reports, once, a result that is declared as {@code Object} and whose work runs after the method has returned,
     * where the policies cannot guard it.
     */
    public void checkResult(@Nullable Object result) {
        if (result != null && unfinishedResults.isNew(result)) {
            String fix = unfinishedResults.fix(result, /* ofGuard= */ false);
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
}
