package dev.reknit.runtime.config;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The policies that can be configured, by the names of their annotations. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class Policies {
    /** The annotations that qualify the policies of a method. They can be configured where they are not written. */
    public static final List<Class<? extends Annotation>> QUALIFIERS = List.of(Classify.class, Idempotent.class);

    private final SortedMap<String, Class<? extends Annotation>> byName = new TreeMap<>();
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

    private Policies(Collection<? extends Class<? extends Annotation>> annotations, Holding holding) {
        this.holding = holding;
        for (Class<? extends Annotation> each : annotations) {
            byName.put(each.getSimpleName(), each);
        }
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
        return new Policies(annotations, holding);
    }

    boolean isOn(On place, Method method, Class<? extends Annotation> annotation) {
        return holding.on(method, annotation).filter(place::equals).isPresent();
    }

    /** Returns the annotation with a simple name. */
    public Optional<Class<? extends Annotation>> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns all annotations by name, sorted. Unmodifiable. */
    public SortedMap<String, Class<? extends Annotation>> all() {
        return Collections.unmodifiableSortedMap(byName);
    }

    /** Returns whether a name is that of one of the {@link #QUALIFIERS}, or of a probe, which qualifies a pool. */
    public static boolean isQualifier(String name) {
        return name.equals("Classify") || name.equals("Idempotent") || name.equals("Probe");
    }

    boolean has(String name) {
        return byName.containsKey(name);
    }

    Collection<String> names() {
        return byName.keySet();
    }

    /** Returns the attribute that a key sets; empty if the key does not refer to an attribute. */
    public Optional<Method> attribute(Key key) {
        return named(key.policy()).flatMap(type -> attribute(type, key.attribute()));
    }

    static Optional<Method> attribute(Class<? extends Annotation> annotation, String name) {
        return Stream.of(annotation.getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst();
    }
}
