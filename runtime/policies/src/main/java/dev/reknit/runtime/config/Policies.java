package dev.reknit.runtime.config;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The policies that can be configured, by the names of their annotations. An annotation is loaded only when it is
 * requested. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class Policies {
    /** The annotations that qualify the policies of a method. They can be configured where they are not written. */
    public static final List<Class<? extends Annotation>> QUALIFIERS = List.of(Classify.class, Idempotent.class);

    private final Collection<String> candidates;
    private final Function<String, @Nullable Class<? extends Annotation>> annotations;
    private final Holding holding;

    /** Finds where the annotation of a method's policy is declared. */
    @FunctionalInterface
    public interface Holding {
        /** Returns the place of the annotation; empty if it does not apply to the method. */
        Optional<On> on(Method method, Class<? extends Annotation> annotation);
    }

    /** The place of an annotation. */
    public enum On {
        /** The method. */
        METHOD,
        /** A class or an interface, whose annotation applies to its methods. */
        CLASS
    }

    private Policies(
            Collection<String> candidates,
            Function<String, @Nullable Class<? extends Annotation>> annotations,
            Holding holding) {
        this.candidates = candidates;
        this.annotations = annotations;
        this.holding = holding;
    }

    /** Returns the policies of the given annotations. */
    public static Policies of(Collection<? extends Class<? extends Annotation>> annotations) {
        return of(
                annotations,
                (method, annotation) ->
                        method.isAnnotationPresent(annotation) ? Optional.of(On.METHOD) : Optional.empty());
    }

    /** As the other {@code of}, with a lookup that also finds inherited annotations. */
    public static Policies of(Collection<? extends Class<? extends Annotation>> annotations, Holding holding) {
        Map<String, Class<? extends Annotation>> byName = new HashMap<>();
        for (Class<? extends Annotation> each : annotations) {
            byName.put(each.getSimpleName(), each);
        }
        return new Policies(byName.keySet(), byName::get, holding);
    }

    /**
     * Returns policies whose annotations are loaded on demand.
     *
     * @param candidates at least the simple names of all annotations
     * @param annotations loads the annotation of a candidate; returns null if its module is missing
     */
    public static Policies onDemand(
            Collection<String> candidates,
            Function<String, @Nullable Class<? extends Annotation>> annotations,
            Holding holding) {
        return new Policies(candidates, annotations, holding);
    }

    boolean isOn(On place, Method method, Class<? extends Annotation> annotation) {
        return holding.on(method, annotation).orElse(null) == place;
    }

    /** Returns the annotation with a simple name. */
    public Optional<Class<? extends Annotation>> named(String name) {
        return candidates.contains(name) ? Optional.ofNullable(annotations.apply(name)) : Optional.empty();
    }

    /** Returns all annotations by name, sorted. Unmodifiable. */
    public SortedMap<String, Class<? extends Annotation>> all() {
        SortedMap<String, Class<? extends Annotation>> byName = new TreeMap<>();
        for (String each : candidates) {
            named(each).ifPresent(annotation -> byName.put(each, annotation));
        }
        return Collections.unmodifiableSortedMap(byName);
    }

    /** Returns whether a name is that of one of the {@link #QUALIFIERS}, or of a probe, which qualifies a pool. */
    public static boolean isQualifier(String name) {
        return name.equals("Classify") || name.equals("Idempotent") || name.equals("Probe");
    }

    boolean has(String name) {
        return named(name).isPresent();
    }

    Collection<String> names() {
        return all().keySet();
    }

    /** Returns at least the {@link #names}, without loading an annotation. */
    Collection<String> candidates() {
        return candidates;
    }

    /** Returns the attribute that a key sets; empty if the key does not refer to an attribute. */
    public Optional<Method> attribute(Key key) {
        return named(key.policy()).flatMap(type -> attribute(type, key.attribute()));
    }

    static Optional<Method> attribute(Class<? extends Annotation> annotation, String name) {
        for (Method each : annotation.getDeclaredMethods()) {
            if (each.getName().equals(name)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
