package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedField;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.config.GuardNames;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.time.SystemTime;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Redundant} field of a woven class: a constant of the class that creates the field's value. That value is a
 * proxy for the field's interface, with its own group of members for each object, or one group for a static field.
 *
 * <p>The members are not requested before the first call, since the object's fields are not yet set when the proxy is
 * created. An invalid attribute does not fail construction: each call fails with a message that names it. Thread-safe.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class RedundantField {
    private final MethodHandles.Lookup lookup;
    private final Site site;
    private volatile @Nullable Field field;
    private volatile @Nullable FieldPlan plan;

    /** Creates the proxies; null before the class was generated, or if that is impossible. */
    private ProxyWriter.@Nullable Factory factory;

    /** Whether the interface or the annotation declares a probe. Set together with {@link #factory}. */
    private boolean probed;

    private volatile boolean generated;
    private final AtomicInteger groups = new AtomicInteger();

    private final String fieldName;

    /** The annotations that replace those of the field, {@link Redundant} first; empty for a woven field. */
    private final List<Annotation> declared;

    private RedundantField(MethodHandles.Lookup lookup, String name) {
        this(lookup, name, new Site(lookup.lookupClass(), name), /* declared= */ List.of());
    }

    private RedundantField(MethodHandles.Lookup lookup, String fieldName, Site site, List<Annotation> declared) {
        this.lookup = lookup;
        this.fieldName = fieldName;
        this.site = site;
        this.declared = declared;
    }

    /**
     * Creates the constant for a pool of an integration, whose field has only the type. The application supplies the
     * annotations, {@link Redundant} first, and the site for keys, events and meters.
     *
     * @throws IllegalArgumentException if a setting is not allowed
     */
    public static RedundantField declare(
            MethodHandles.Lookup lookup, String fieldName, Site site, List<Annotation> annotations) {
        RedundantField pool = new RedundantField(lookup, fieldName, site, annotations);
        GuardNames.add(site.owner(), site.member(), List.of("Redundant", "Classify", "Idempotent"));
        var _ = pool.plan();
        return pool;
    }

    private @Nullable Redundant written() {
        return declared.isEmpty() ? field().getAnnotation(Redundant.class) : (Redundant) declared.getFirst();
    }

    /**
     * Creates the constant. The initializer of a woven class calls this method, so all work is deferred.
     *
     * @param lookup a lookup with the access rights of the woven class
     * @param fieldName the name of the field
     */
    public static RedundantField create(MethodHandles.Lookup lookup, String fieldName) {
        return new RedundantField(lookup, fieldName);
    }

    /**
     * Creates the value of the field. It is thread-safe if each member is. A member's exception reaches the caller
     * unchanged, except for a checked one that the interface does not declare, which is wrapped in an
     * {@link java.lang.reflect.UndeclaredThrowableException}, as by a JDK proxy.
     *
     * @param owner the object that has the field; null for a static field
     * @throws IllegalArgumentException if the field's type is not an interface that a proxy can implement
     */
    public Object instance(@Nullable Object owner) {
        Class<?> type = field().getType();
        if (!type.isInterface() || type.isSealed() || type.isAnnotation()) {
            throw new IllegalArgumentException("Redundant on " + site + ": the type of the field is " + type.getName()
                    + "; it must be an interface, and not a sealed one");
        }
        SystemTime.resume();
        Group group = new Group(this, owner);
        ProxyWriter.Factory known = factory();
        // Start probing early only in the system environment. Otherwise a test that makes no call would be left with a
        // pending timer.
        if (probed && Environment.current() == Environment.system()) {
            try {
                group.prober().start(plan());
            } catch (RuntimeException invalid) {
                // Ignored here, because each call reports the invalid plan.
            }
        }
        if (known != null) {
            try {
                return known.create(group);
            } catch (Throwable impossible) {
                // Fall back to a JDK proxy, which behaves the same but is slower.
            }
        }
        if (SourceProbe.IN_NATIVE_IMAGE) {
            NativeImage.require(lookup.lookupClass());
        }
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, group);
    }

    /** Creates a virtual field named "replicas" that represents the replicas of a class. */
    static RedundantField ofReplicas(MethodHandles.Lookup lookup, Redundant redundant) {
        RedundantField made = new RedundantField(lookup, "replicas");
        made.plan = FieldPlan.ofReplicas(lookup, made.site, redundant);
        return made;
    }

    private ProxyWriter.@Nullable Factory factory() {
        if (!generated) {
            synchronized (this) {
                if (!generated) {
                    factory = ProxyWriter.generate(lookup, field().getType());
                    Redundant written = written();
                    probed = PoolWarnings.hasProbe(field().getType())
                            || (written != null && !written.probe().isEmpty());
                    generated = true;
                }
            }
        }
        return factory;
    }

    /**
     * Returns the initial round-robin turn of a new group. Objects start with different instances, because each object
     * may make only one call. In tests the turn is always 0, so that results do not depend on the order of the tests.
     */
    int firstTurn() {
        return Environment.current() == Environment.system() ? groups.getAndIncrement() : 0;
    }

    /** Returns the plan for the current environment and configuration. */
    FieldPlan plan() {
        FieldPlan known = plan;
        return known != null && known.isCurrent() ? known : link();
    }

    /** Returns the plan of the current environment, and builds it if it is missing or outdated. */
    private FieldPlan link() {
        Environment environment = Environment.current();
        AtomicReference<@Nullable FieldPlan> latest = environment
                .states()
                .ofField(site, Linked.class, () -> new Linked(new AtomicReference<>()))
                .plan();
        FieldPlan known = latest.get();
        if (known == null || !known.isCurrent()) {
            known = build(environment, known);
            latest.set(known);
        }
        // Cache only the plan of the system environment, because the class would otherwise keep a test's environment
        // alive.
        plan = environment == Environment.system() ? known : null;
        return known;
    }

    /**
     * Builds and activates the plan for the current configuration. An invalid configuration is reported, and the
     * previous plan, or else the annotation as written, stays in effect.
     */
    private FieldPlan build(Environment environment, @Nullable FieldPlan previous) {
        Redundant written = written();
        if (written == null) {
            throw new IllegalStateException(site + " has no annotation @Redundant at run time; weave the class again");
        }
        int version = GuardedField.configurationVersion();
        GuardedField configured = new GuardedField(lookup, field(), site, declared, environment, true);
        FieldPlan result = previous;
        try {
            result = FieldPlan.of(lookup, site, field(), configured, written);
            result.activate(version);
            environment.configuration().accepted(site);
        } catch (IllegalArgumentException invalid) {
            if (result == null) {
                result = FieldPlan.of(
                        lookup,
                        site,
                        field(),
                        new GuardedField(lookup, field(), site, declared, environment, false),
                        written);
            }
            result.activate(version);
            configured.reject(invalid);
        }
        return result;
    }

    /** The plan of the field in one environment. */
    private record Linked(AtomicReference<@Nullable FieldPlan> plan) {}

    private Field field() {
        Field known = field;
        if (known == null) {
            try {
                known = lookup.lookupClass().getDeclaredField(fieldName);
            } catch (NoSuchFieldException impossible) {
                throw new IllegalStateException(site + " does not exist", impossible);
            }
            field = known;
        }
        return known;
    }

    /** Returns the class and name of the field, its strategy, and the source of its instances. */
    @Override
    public String toString() {
        Redundant annotation = written();
        return annotation == null
                ? site.toString()
                : site + ", " + annotation.strategy() + " over " + annotation.from();
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static RedundantField of(MethodHandles.Lookup lookup, String fieldName) {
        throw WeavingFormat.unnumbered();
    }
}
